/** Day-ahead prices in the XML of the ENTSO-E transparency platform (publication document, type A44). */

import { DAY_MS, HOUR_MS, QUARTER_MS } from '../../../platform/util/time.ts';
import { parseNumber } from '../../tables/numbers.ts';
import { MAX_ROWS, TableError, tooLarge } from '../../tables/table.ts';
import { narrow } from '../../tables/time-columns.ts';
import { parseTimeCell } from '../../tables/timestamps.ts';
import { listQuarters, ordered, type PriceFileContent, priceOf, type WholesalePrice } from './interface.ts';
import { type PriceReadOptions, type PriceUnit, wantedZone } from './options.ts';
import { checkCurrency, EUR_PER_MWH, statedUnit } from './units.ts';
import { children, textOf, type XmlNode } from './xml.ts';
import { chooseZone, zoneNamedIn } from './zones.ts';

const RESOLUTIONS = new Map(
  Object.entries({ PT15M: QUARTER_MS, PT30M: HOUR_MS / 2, PT60M: HOUR_MS, PT1H: HOUR_MS }),
);
const LONGEST_DAY_MS = 25 * HOUR_MS;
const OTHER_AUCTION = 'the file lacks the coupled day-ahead auction, so another auction is used';
const UNNAMED = 'an unnamed zone';

const invalid = (problem: string): TableError =>
  new TableError(0, problem, 'download the day-ahead prices (document type A44) again');

function utcOf(text: string | undefined): number {
  const { date, timeMs = Number.NaN, offsetMs = Number.NaN } = parseTimeCell(text)?.start ?? {};
  return (date?.ymd ?? Number.NaN) + timeMs - offsetMs;
}

/** Position and price of each point, in order. */
function pointsOf(period: XmlNode, count: number, unit: PriceUnit): [number, number][] {
  const points = new Map<number, number>();
  for (const point of children(period, 'Point')) {
    const position = Number(textOf(point, 'position'));
    if (!Number.isInteger(position) || position < 1 || position > count) {
      throw invalid(`the position ${textOf(point, 'position')} does not lie in its period of ${count}`);
    }
    if (points.has(position)) throw invalid(`the position ${position} is given twice`);
    const amount = textOf(point, 'price.amount') ?? '';
    const value = parseNumber(amount, /,\d+$/.test(amount) ? 'comma' : 'point');
    points.set(position, priceOf(value * EUR_PER_MWH[unit], 0));
  }
  return [...points].sort(([a], [b]) => a - b);
}

/** With `repeats` (curve type A03) a point holds until the next; otherwise (A01) an omitted position is a gap. */
function* periodPrices(period: XmlNode, unit: PriceUnit, repeats: boolean): Generator<WholesalePrice> {
  const resolution = textOf(period, 'resolution') ?? '';
  const lengthMs = RESOLUTIONS.get(resolution);
  if (lengthMs === undefined) throw invalid(`the resolution "${resolution}" is not 15, 30 or 60 minutes`);
  const [start, end] = ['start', 'end'].map((name) => textOf(period, 'timeInterval', name));
  const startMs = utcOf(start);
  const count = (utcOf(end) - startMs) / lengthMs;
  const name = `the period from ${start} to ${end}`;
  if (!Number.isInteger(count) || count < 1) throw invalid(`${name} is not a valid time interval`);
  const points = pointsOf(period, count, unit);
  if (repeats && points[0]?.[0] !== 1) throw invalid(`${name} does not begin with position 1`);
  for (const [i, [position, priceMicroEurPerKwh]] of points.entries()) {
    const span = (points[i + 1]?.[0] ?? count + 1) - position;
    if (span * lengthMs > DAY_MS && count * lengthMs > LONGEST_DAY_MS) {
      throw new TableError(
        0,
        `${name} has no point for more than a day after position ${position}`,
        'correct the dates of the period, or download the file again',
      );
    }
    for (let k = 0; k < (repeats ? span : 1); k++) {
      yield { startUtcMs: startMs + (position - 1 + k) * lengthMs, lengthMs, priceMicroEurPerKwh };
    }
  }
}

/** If resolutions overlap, the finer one is used. Repeated series must agree. */
function mergeSeries(prices: WholesalePrice[]): WholesalePrice[] {
  const byQuarter = new Map<number, WholesalePrice>();
  return prices
    .sort((a, b) => a.lengthMs - b.lengthMs)
    .flatMap((price) => {
      const rival = byQuarter.get(price.startUtcMs);
      if (rival?.lengthMs === price.lengthMs && rival.priceMicroEurPerKwh !== price.priceMicroEurPerKwh) {
        throw invalid(`two series give different prices at ${new Date(price.startUtcMs).toISOString()}`);
      }
      const quarters = listQuarters(price);
      if (quarters.some((ms) => byQuarter.has(ms))) return [];
      for (const ms of quarters) byQuarter.set(ms, price);
      return [price];
    });
}

const zoneOf = (series: XmlNode): string =>
  textOf(series, 'in_Domain.mRID') ?? textOf(series, 'out_Domain.mRID') ?? UNNAMED;
const currencyOf = (series: XmlNode): string => textOf(series, 'currency_Unit.name') ?? 'EUR';
const isDayAhead = (series: XmlNode): boolean =>
  (textOf(series, 'contract_MarketAgreement.type') ?? 'A01') === 'A01';
/** Sequence 1 is the coupled auction; others are local auctions for the same day. */
const isCoupled = (series: XmlNode): boolean =>
  Number(textOf(series, 'classificationSequence_AttributeInstanceComponent.position') ?? 1) === 1;

function zoneLabel(series: XmlNode): string {
  const code = zoneOf(series);
  const name = zoneNamedIn(code);
  return name === undefined ? code : `${name} (${code})`;
}

function unitOf(series: XmlNode, given: PriceUnit | undefined): PriceUnit {
  checkCurrency(currencyOf(series), 0);
  const label = `EUR/${textOf(series, 'price_Measure_Unit.name') ?? 'MWH'}`;
  const unit = statedUnit([label], given, 0);
  if (unit === undefined) throw invalid(`the unit ${label} is not supported`);
  return unit;
}

/** The prices of one zone. Throws TableError, with the platform's reason for a response without data. */
export function entsoePrices(
  document: XmlNode,
  options: PriceReadOptions,
): PriceFileContent & { isOtherAuction?: true } {
  const [refusal] = children(document, 'Acknowledgement_MarketDocument');
  if (refusal !== undefined)
    throw invalid(`the platform answered: ${textOf(refusal, 'Reason', 'text') ?? 'no data'}`);
  const publications = children(document, 'Publication_MarketDocument');
  if (publications.length === 0) throw invalid('this is neither an ENTSO-E publication document nor GME XML');
  const type = publications.map((node) => textOf(node, 'type') ?? 'A44').find((found) => found !== 'A44');
  if (type !== undefined) throw invalid(`a document of type ${type} holds no prices`);
  const all = publications.flatMap((node) => children(node, 'TimeSeries'));
  if (all.length === 0) throw invalid('the file holds no prices');
  const zone = chooseZone([...new Set(all.map(zoneLabel))], wantedZone(options));
  const chosen = narrow(
    all.filter((series) => zoneLabel(series) === zone),
    isDayAhead,
    isCoupled,
    (series) => currencyOf(series) === 'EUR',
  );
  const prices: WholesalePrice[] = [];
  for (const series of chosen) {
    const unit = unitOf(series, options.priceUnit);
    for (const period of children(series, 'Period')) {
      for (const price of periodPrices(period, unit, textOf(series, 'curveType') !== 'A01')) {
        if (prices.push(price) > MAX_ROWS) throw tooLarge(`${MAX_ROWS} periods`);
      }
    }
  }
  const first = chosen[0]!;
  const notes: string[] = [];
  if (chosen.length < all.length)
    notes.push(`skipped ${all.length - chosen.length} series of other zones, auctions or currencies`);
  const isOtherAuction = !isDayAhead(first) || !isCoupled(first);
  if (isOtherAuction) notes.push(OTHER_AUCTION);
  return {
    format: 'ENTSO-E A44 (XML)',
    column: null,
    zone: zone === UNNAMED ? null : zone,
    unit: unitOf(first, options.priceUnit),
    timeZone: null,
    notes,
    ...(isOtherAuction && { isOtherAuction }),
    prices: ordered(mergeSeries(prices)),
  };
}
