/** Builds chart data from prosumer_stats.csv and blockchain_stats.csv. */
import { parse } from 'csv-parse/sync';
import { unescapeFormula } from '../../../platform/files/csv-output.ts';
import { mean } from '../../../platform/util/statistics.ts';
import { sumBy } from '../../../platform/util/sums.ts';
import { DAY_MS, HOUR_MS } from '../../../platform/util/time.ts';
import {
  type ChartBlock,
  type ChartData,
  type ChartLink,
  type ChartMember,
  type ChartStep,
  damaged,
  describeStores,
  rankLinks,
} from './data.ts';

interface CsvFile {
  path: string;
  text: string;
}

type Row = Record<string, string>;

/** Rows keyed by column name. Throws REPORT_INPUT for malformed CSV or if one of `columns` is missing. */
export function parseCsv({ path, text }: CsvFile, columns: readonly string[]): Row[] {
  // Spreadsheets in some locales save with semicolons or tabs.
  const delimiter = /[,;\t]/.exec(text)?.[0] ?? ',';
  let records: string[][];
  try {
    records = parse(text, {
      record_delimiter: ['\r\n', '\n', '\r'],
      delimiter,
      trim: delimiter !== '\t',
      skip_empty_lines: true,
      skip_records_with_empty_values: true,
    });
  } catch (cause) {
    throw damaged(path, `malformed CSV: ${(cause as Error).message}`, cause);
  }
  const [header = [], ...rows] = records;
  const missing = columns.find((name) => !header.includes(name));
  if (missing !== undefined) throw damaged(path, `missing column ${missing}`);
  return rows.map((row) => Object.fromEntries(header.map((name, i) => [name, unescapeFormula(row[i]!)])));
}

/** Rejects cells that a spreadsheet has reformatted, which would otherwise give wrong figures. */
function checked(path: string, rows: Row[]): Row[] {
  for (const [i, row] of rows.entries()) {
    for (const [column, cell] of Object.entries(row)) {
      const format = FORMATS.find(({ columns }) => columns.test(column));
      if (format === undefined || format.accepts(cell)) continue;
      throw damaged(path, `row ${i + 2}, column ${column}: expected ${format.name}, found "${cell}"`);
    }
  }
  return rows;
}

interface CsvTrade {
  sender: string;
  receiver: string;
  amount: number;
  price_per_kWh: number;
  type: string;
}

const PROSUMER = [
  'id',
  'step',
  'step_start_utc',
  'neighbourhood',
  'transactions',
  'money_balance_nano_eur',
  'bonus_nano_eur',
  'penalty_nano_eur',
];
const BLOCKS = ['step', 'all_competitors', 'all_powers', 'winner_miner', 'num_pending_transactions'];
const FORMATS = [
  {
    name: 'a number',
    columns: /^(step|latitude|longitude)$|^num_|_(wh|wp|nano_eur|micro_eur_per_kwh|zeros_hex)$/,
    accepts: (cell: string) => Number.isFinite(Number(cell)),
  },
  {
    name: 'an ISO 8601 time with a zone',
    columns: /^step_start_utc$/,
    accepts: (cell: string) => /^\d{4}-.*(Z|[+-]\d\d:\d\d)$/.test(cell) && !Number.isNaN(Date.parse(cell)),
  },
];
const BETWEEN_MEMBERS = ['P2P', 'AUCTION'];

function json<T>(path: string, text: string): T {
  try {
    return JSON.parse(text) as T;
  } catch (cause) {
    throw damaged(path, `expected a JSON list, found ${text.slice(0, 60)}`, cause);
  }
}

const numberOf = (text: string | undefined): number => (text === undefined ? 0 : Number(text) || 0);
const maybe = (text: string | undefined): number | null =>
  text === undefined || text === '' ? null : Number(text);

const wattHours = (trades: readonly CsvTrade[]): number =>
  Math.round(sumBy(trades, ({ amount }) => amount * 1000));

interface Reading {
  row: Row;
  trades: CsvTrade[];
}

/** Every trade appears in both parties' rows, so only the buyer's counts. */
function findPurchases({ row, trades }: Reading, types = BETWEEN_MEMBERS): CsvTrade[] {
  return trades.filter(({ type, receiver }) => types.includes(type) && receiver === row.id);
}

function readingsOf({ path }: CsvFile, rows: readonly Row[]): Reading[] {
  return rows.map((row) => ({ row, trades: json<CsvTrade[]>(path, row.transactions!) }));
}

/** Summarises a behind-the-meter column; null if the run left it empty. */
function summariseColumn<T>(
  readings: readonly Reading[],
  column: string,
  summarise: (values: number[]) => T,
) {
  const values = readings.flatMap(({ row }) => maybe(row[column]) ?? []);
  return values.length === 0 ? null : summarise(values);
}

/** The aggregator's import or export price per kWh; null if the step has no such trade. */
function gridPrice(readings: readonly Reading[], type: 'GRID_buy' | 'GRID_sell'): number | null {
  const trade = readings.flatMap(({ trades }) => trades).find((candidate) => candidate.type === type);
  return trade === undefined ? null : Math.round(trade.price_per_kWh * 1e6);
}

function balanceOf(rows: readonly Row[]): NonNullable<ChartStep['balance']> {
  const netWh = (row: Row) => numberOf(row.import_wh) - numberOf(row.export_wh);
  const isExact = (row: Row) => row.reading_substituted !== '1' && row.metering !== 'catch-up';
  const sideWh = (sign: number) => sumBy(rows.filter(isExact), (row) => Math.max(0, sign * netWh(row)));
  const homes = rows.filter((row) => maybe(row.load_wh) !== null);
  const ofHomes = (of: (row: Row) => number) => (homes.length === 0 ? null : sumBy(homes, of));
  return {
    loadWh: ofHomes((row) => numberOf(row.load_wh)),
    pvWh: ofHomes((row) => numberOf(row.pv_generation_wh)),
    batteryWh: ofHomes((row) =>
      isExact(row) ? numberOf(row.load_wh) - numberOf(row.pv_generation_wh) - netWh(row) : 0,
    ),
    sharedWh: Math.min(sideWh(1), sideWh(-1)),
    gridWh: sumBy(rows, (row) => netWh(row) - numberOf(row.corrected_wh)),
  };
}

/** The load that a home covered without importing; 0 if its load is unknown. */
function ownUseWh({ row }: Reading): number {
  const importWh = Math.max(0, numberOf(row.import_wh) - numberOf(row.export_wh));
  return Math.max(0, numberOf(row.load_wh) - importWh);
}

function stepOf(step: number, readings: readonly Reading[]): ChartStep {
  const sum = (of: (reading: Reading) => number) => sumBy(readings, of);
  const bought = (types: string[]) => sum((reading) => wattHours(findPurchases(reading, types)));
  const [first] = readings;
  return {
    step,
    startMs: Date.parse(first!.row.step_start_utc!),
    localWh: bought(BETWEEN_MEMBERS),
    gridBoughtWh: bought(['GRID_buy']),
    gridSoldWh: sum(({ row, trades }) =>
      wattHours(trades.filter(({ type, sender }) => type === 'GRID_sell' && sender === row.id)),
    ),
    localValueNanoEur: sum((reading) =>
      sumBy(findPurchases(reading), ({ amount, price_per_kWh }) => amount * price_per_kWh * 1e9),
    ),
    wholesaleMicroEurPerKwh: maybe(first!.row.market_price_micro_eur_per_kwh),
    gridBuyMicroEurPerKwh: maybe(first!.row.grid_buy_micro_eur_per_kwh) ?? gridPrice(readings, 'GRID_buy'),
    gridSellMicroEurPerKwh: maybe(first!.row.grid_sell_micro_eur_per_kwh) ?? gridPrice(readings, 'GRID_sell'),
    bonusNanoEur: sum(({ row }) => numberOf(row.bonus_nano_eur)),
    penaltyNanoEur: sum(({ row }) => numberOf(row.penalty_nano_eur)),
    refundNanoEur: sum(({ row }) => numberOf(row.refund_nano_eur)),
    nettedWh: sum(({ row }) => numberOf(row.netted_bought_wh)),
    poolMicroEurPerKwh: maybe(first!.row.pool_price_micro_eur_per_kwh),
    tiers: { ownWh: sum(ownUseWh), p2pWh: bought(['P2P']) },
    balance: balanceOf(readings.map(({ row }) => row)),
    storedWh: summariseColumn(readings, 'battery_level_wh', describeStores),
    capacityWh: sum(({ row }) => (row.battery_level_wh ? numberOf(row.battery_capacity_wh) : 0)),
    pvMeanWh: summariseColumn(readings, 'pv_generation_wh', mean),
    loadMeanWh: summariseColumn(readings, 'load_wh', mean),
  };
}

function membersOf(readings: readonly Reading[]): ChartMember[] {
  const members = new Map<string, ChartMember>();
  for (const { row, trades } of readings) {
    const id = row.id!;
    const member: ChartMember = members.get(id) ?? {
      id,
      neighbourhood: row.neighbourhood!,
      ...(row.latitude &&
        row.longitude && { place: { latitude: Number(row.latitude), longitude: Number(row.longitude) } }),
      pvWp: numberOf(row.pv_capacity_wp),
      batteryWh: numberOf(row.battery_capacity_wh),
      balanceNanoEur: 0,
      gridOnlyNanoEur: null,
      localBoughtWh: 0,
      gridBoughtWh: 0,
      gridSoldWh: 0,
    };
    members.set(id, member);
    member.balanceNanoEur = numberOf(row.money_balance_nano_eur);
    const saving = maybe(row.saving_nano_eur);
    if (saving !== null) member.savingNanoEur = (member.savingNanoEur ?? 0) + saving;
    member.nettedBoughtWh = (member.nettedBoughtWh ?? 0) + numberOf(row.netted_bought_wh);
    member.localBoughtWh += wattHours(findPurchases({ row, trades }));
    member.gridBoughtWh += wattHours(trades.filter(({ type }) => type === 'GRID_buy'));
    member.gridSoldWh += wattHours(trades.filter(({ type }) => type === 'GRID_sell'));
  }
  return [...members.values()].sort((a, b) => (a.id < b.id ? -1 : 1));
}

function between(readings: readonly Reading[], members: readonly ChartMember[], names: readonly string[]) {
  const rowOf = new Map(members.map(({ id, neighbourhood }) => [id, names.indexOf(neighbourhood)]));
  const matrix = names.map(() => names.map(() => 0));
  for (const { members: parties, energyWh } of readings.flatMap(listPurchases)) {
    const [from, to] = parties.map((id) => rowOf.get(id));
    if (from !== undefined && to !== undefined) matrix[from]![to]! += energyWh;
  }
  return matrix;
}

function listPurchases(reading: Reading): ChartLink[] {
  return findPurchases(reading).map(({ sender, receiver, amount }) => ({
    members: [sender, receiver],
    energyWh: Math.round(1000 * amount),
  }));
}

function blockOf(path: string, row: Row): ChartBlock {
  const miners = json<string[]>(path, row.all_competitors!);
  const powers = json<(number | null)[]>(path, row.all_powers!);
  return {
    step: numberOf(row.step),
    powers: Object.fromEntries(miners.map((miner, i) => [miner, powers[i] ?? 0])),
    winner: row.winner_miner!,
    pending: numberOf(row.num_pending_transactions),
    leadingZerosHex: numberOf(row.leading_zeros_hex),
  };
}

/** Throws REPORT_INPUT if a file lacks a required column. */
export function parseChartData(given: { title: string; prosumers: CsvFile; blocks: CsvFile }): ChartData {
  const { title, prosumers, blocks } = given;
  const readings = readingsOf(prosumers, checked(prosumers.path, parseCsv(prosumers, PROSUMER)));
  const bySteps = Map.groupBy(readings, ({ row }) => numberOf(row.step));

  const steps = [...bySteps].sort(([a], [b]) => a - b).map(([step, held]) => stepOf(step, held));
  const members = membersOf(readings);
  const neighbourhoods = [...new Set(members.map(({ neighbourhood }) => neighbourhood))].sort();
  const [first, second] = steps;
  const firstDay = readings.filter(({ row }) => Date.parse(row.step_start_utc!) < first!.startMs + DAY_MS);
  return {
    title,
    stepMs: first !== undefined && second !== undefined ? second.startMs - first.startMs : HOUR_MS,
    steps,
    members,
    neighbourhoods,
    links: rankLinks(firstDay.flatMap(listPurchases)),
    betweenWh: between(readings, members, neighbourhoods),
    blocks: checked(blocks.path, parseCsv(blocks, BLOCKS)).map((row) => blockOf(blocks.path, row)),
    areBlocksRaced: false,
  };
}
