/**
 * A published run of the Prosumers project as a file: per hour the market price, the orders after self-balancing, the
 * trades and settlements it led to, and every member's counters and factors after the hour.
 */
import { BPS_ONE } from '../../../chain/protocol/units.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';

const MAX_UINT32 = 2 ** 32 - 1;
const MAX_INT32 = 2 ** 31 - 1;
/** Largest factor that a policy's 16 bits hold. */
const MAX_FACTOR = 65_535 / BPS_ONE;
/** Larger published values indicate a unit error: 4 GWh, or 2 million EUR/MWh. */
const MAX_KWH = MAX_UINT32 / 1000;
const MAX_EUR_PER_MWH = MAX_INT32 / 1000;

const SIDES = ['buy', 'sell', 'none'] as const;
/** The file's names of grid transactions and ours. */
const GRID_KINDS = { GRID_buy: 'GRID_BUY', GRID_sell: 'GRID_SELL' } as const;

/** A member's counters (hours with any trade between members, hours with any grid purchase) and factors. */
export interface Standing {
  readonly p2pHours: number;
  readonly gridBuyHours: number;
  readonly bonusBps: number;
  readonly penaltyBps: number;
}

/** A member's residual need of one hour. `none`, or no energy: no order. */
export interface RunOrder {
  readonly member: number;
  readonly side: (typeof SIDES)[number];
  readonly energyWh: number;
  readonly limitMicroEurPerKwh: number;
  /** As published, after the hour. */
  readonly after: Standing;
}

export interface ReplayTrade {
  readonly seller: number;
  readonly buyer: number;
  readonly energyWh: number;
  readonly priceMicroEurPerKwh: number;
}

export type GridKind = 'GRID_BUY' | 'GRID_SELL';

/** A published trade with the aggregator; floats of the file rounded to mWh and microEUR/kWh, halves up. */
export interface PublishedSettlement {
  readonly member: number;
  readonly kind: GridKind;
  readonly energyMilliWh: number;
  readonly priceMicroEurPerKwh: number;
}

export interface RunHour {
  readonly hour: number;
  readonly marketPriceMicroEurPerKwh: number;
  /** One per member at most. */
  readonly orders: readonly RunOrder[];
  /** Parties of the published trades, which determine the counters. */
  readonly publishedTrades: readonly Pick<ReplayTrade, 'seller' | 'buyer'>[];
  readonly expectedTrades: readonly ReplayTrade[];
  /** One per member at most. */
  readonly gridSettlements: readonly PublishedSettlement[];
}

/** Consecutive hours, at least one; 23 may be followed by 0 (the next day) or 24. */
export interface ParsedRun {
  readonly hours: readonly RunHour[];
}

type Fields = Readonly<Record<string, unknown>>;

function fail(place: string, problem: string): never {
  throw new WattmeshError({
    code: 'RUN_FILE_INVALID',
    message: `${place}: ${problem}`,
    remedy: 'fix this field; "wattmesh market replay --help" describes the format',
    details: { place },
  });
}

/** Formats a value for an error message: truncated, or `nothing` if the field is missing. */
function shown(value: unknown): string {
  const text = JSON.stringify(value) ?? 'nothing';
  return text.length > 40 ? `${text.slice(0, 37)}...` : text;
}

function fieldsOf(value: unknown, place: string): Fields {
  const isObject = typeof value === 'object' && value !== null && !Array.isArray(value);
  return isObject ? (value as Fields) : fail(place, `expected an object, found ${shown(value)}`);
}

function listOf(fields: Fields, key: string, place: string): readonly unknown[] {
  const value = fields[key];
  return Array.isArray(value) ? value : fail(`${place}${key}`, `expected a list, found ${shown(value)}`);
}

/** One object in an hour's list, with its location for error messages. */
interface Entry {
  readonly fields: Fields;
  readonly place: string;
}

function entriesOf(hour: Fields, key: string, place: string): Entry[] {
  return listOf(hour, key, place).map((value, index) => {
    const entry = `${place}${key}[${index}]`;
    return { fields: fieldsOf(value, entry), place: `${entry}.` };
  });
}

function integer({ fields, place }: Entry, key: string, min: number, max: number): number {
  const value = fields[key];
  if (Number.isSafeInteger(value) && (value as number) >= min && (value as number) <= max) {
    return value as number;
  }
  return fail(`${place}${key}`, `expected an integer from ${min} to ${max}, found ${shown(value)}`);
}

function decimal({ fields, place }: Entry, key: string, min: number, max: number): number {
  const value = fields[key];
  if (typeof value === 'number' && value >= min && value <= max) return value;
  return fail(`${place}${key}`, `expected a number from ${min} to ${max}, found ${shown(value)}`);
}

function oneOf<T extends string>({ fields, place }: Entry, key: string, words: readonly T[]): T {
  const found = words.find((word) => word === fields[key]);
  return found ?? fail(`${place}${key}`, `expected one of ${words.join(', ')}, found ${shown(fields[key])}`);
}

function factorBps(entry: Entry, key: string): number {
  const scaled = decimal(entry, key, 0, MAX_FACTOR) * BPS_ONE;
  const bps = Math.round(scaled);
  if (Math.abs(scaled - bps) > 1e-6) {
    fail(`${entry.place}${key}`, `expected at most four decimals, found ${shown(entry.fields[key])}`);
  }
  return bps;
}

function readOrder(entry: Entry): RunOrder {
  const side = oneOf(entry, 'side', SIDES);
  const energyWh = integer(entry, 'energyWh', 0, MAX_UINT32);
  if (side === 'none' && energyWh > 0) fail(`${entry.place}energyWh`, `side "none" with ${energyWh} Wh`);
  return {
    member: integer(entry, 'member', 0, MAX_UINT32),
    side,
    energyWh,
    limitMicroEurPerKwh: integer(entry, 'limitMicroEurPerKwh', -MAX_INT32, MAX_INT32),
    after: {
      p2pHours: integer(entry, 'p2pHoursAfter', 0, MAX_UINT32),
      gridBuyHours: integer(entry, 'gridBuyHoursAfter', 0, MAX_UINT32),
      bonusBps: factorBps(entry, 'bonusAfter'),
      penaltyBps: factorBps(entry, 'penaltyAfter'),
    },
  };
}

/** A member number that has an order row in the same hour. */
function memberOf(entry: Entry, key: string, known: ReadonlySet<number>): number {
  const member = integer(entry, key, 0, MAX_UINT32);
  return known.has(member) ? member : fail(`${entry.place}${key}`, `member ${member} is not in orders`);
}

function readParties(entry: Entry, known: ReadonlySet<number>): { seller: number; buyer: number } {
  const seller = memberOf(entry, 'seller', known);
  const buyer = memberOf(entry, 'buyer', known);
  return seller === buyer
    ? fail(`${entry.place}buyer`, `member ${buyer} trades with itself`)
    : { seller, buyer };
}

function readExpectedTrade(entry: Entry, known: ReadonlySet<number>): ReplayTrade {
  return {
    ...readParties(entry, known),
    energyWh: integer(entry, 'energyWh', 1, MAX_UINT32),
    priceMicroEurPerKwh: integer(entry, 'priceMicroEurPerKwh', -MAX_INT32, MAX_INT32),
  };
}

function readPublishedTrade(entry: Entry, known: ReadonlySet<number>): { seller: number; buyer: number } {
  decimal(entry, 'kWh', 0, MAX_KWH);
  decimal(entry, 'priceEurPerMWh', -MAX_EUR_PER_MWH, MAX_EUR_PER_MWH);
  return readParties(entry, known);
}

function readSettlement(entry: Entry, known: ReadonlySet<number>): PublishedSettlement {
  const type = oneOf(entry, 'type', Object.keys(GRID_KINDS) as (keyof typeof GRID_KINDS)[]);
  return {
    member: memberOf(entry, 'member', known),
    kind: GRID_KINDS[type],
    energyMilliWh: Math.round(decimal(entry, 'kWh', 0, MAX_KWH) * 1_000_000),
    priceMicroEurPerKwh: Math.round(
      decimal(entry, 'priceEurPerMWh', -MAX_EUR_PER_MWH, MAX_EUR_PER_MWH) * 1000,
    ),
  };
}

function rejectRepeats(list: readonly { member: number }[], key: string, place: string): void {
  const seen = new Set<number>();
  for (const [index, { member }] of list.entries()) {
    if (seen.has(member)) fail(`${place}${key}[${index}].member`, `member ${member} appears twice`);
    seen.add(member);
  }
}

function readHour(value: unknown, index: number): RunHour {
  const unnamed = `hours[${index}]`;
  const fields = fieldsOf(value, unnamed);
  const hour = integer({ fields, place: `${unnamed}.` }, 'hour', 0, MAX_UINT32);
  const place = `hour ${hour}, `;

  const orders = entriesOf(fields, 'orders', place).map(readOrder);
  rejectRepeats(orders, 'orders', place);
  const known = new Set(orders.map(({ member }) => member));

  const gridSettlements = entriesOf(fields, 'gridSettlements', place).map((entry) =>
    readSettlement(entry, known),
  );
  rejectRepeats(gridSettlements, 'gridSettlements', place);

  return {
    hour,
    marketPriceMicroEurPerKwh: integer({ fields, place }, 'marketPriceMicroEurPerKwh', -MAX_INT32, MAX_INT32),
    orders,
    publishedTrades: entriesOf(fields, 'publishedTrades', place).map((entry) =>
      readPublishedTrade(entry, known),
    ),
    expectedTrades: entriesOf(fields, 'expectedTrades', place).map((entry) =>
      readExpectedTrade(entry, known),
    ),
    gridSettlements,
  };
}

function jsonOf(text: string): unknown {
  try {
    return JSON.parse(text.replace(/^\uFEFF/, ''));
  } catch (cause) {
    return fail('file', `not JSON (${(cause as Error).message})`);
  }
}

function readRun(text: string): ParsedRun {
  const hours = listOf(fieldsOf(jsonOf(text), 'file'), 'hours', '').map(readHour);
  if (hours.length === 0) fail('hours', 'expected at least one hour');
  for (const [index, { hour }] of hours.entries()) {
    const before = hours[index - 1]?.hour;
    const follows = before === undefined || hour === before + 1 || (before === 23 && hour === 0);
    // Counters are cumulative, so a missing hour would leave them unknown.
    if (!follows) fail(`hours[${index}].hour`, `hour ${hour} does not follow hour ${before}`);
  }
  return { hours };
}

/**
 * Parses a run file, or returns a RUN_FILE_INVALID error that names the hour and the field. Fields that the replay does
 * not need (notes, neighbourhoods) are ignored.
 */
export function parseHours(text: string): ParsedRun | WattmeshError {
  try {
    return readRun(text);
  } catch (error) {
    if (error instanceof WattmeshError) return error;
    throw error;
  }
}
