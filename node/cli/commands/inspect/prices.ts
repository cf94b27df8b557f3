/** `wattmesh inspect prices`: shows how the oracle's loader parses a price file. */
import type { WholesalePrice } from '../../../inputs/feeds/wholesale/interface.ts';
import { readPriceFile } from '../../../inputs/feeds/wholesale/load.ts';
import type { PriceReadOptions } from '../../../inputs/feeds/wholesale/options.ts';
import { isoTime } from '../../../inputs/meter-exports/series.ts';
import { fieldLines } from '../../../outputs/reports/terminal/table.ts';
import { printResult, printWarning } from '../../output.ts';

const MAX_GAPS_SHOWN = 10;

const endOf = ({ startUtcMs, lengthMs }: WholesalePrice): number => startUtcMs + lengthMs;
const periodOf = (price: WholesalePrice) => ({
  start: isoTime(price.startUtcMs),
  eurPerMwh: price.priceMicroEurPerKwh / 1000,
});

function summarize(prices: readonly WholesalePrice[]) {
  const values = prices.map((price) => price.priceMicroEurPerKwh);
  const resolutions = [...new Set(prices.map((price) => price.lengthMs))].map((lengthMs) => ({
    minutes: lengthMs / 60_000,
    count: prices.filter((price) => price.lengthMs === lengthMs).length,
  }));
  return {
    resolutionMinutes: Math.min(...resolutions.map(({ minutes }) => minutes)),
    resolutions,
    count: prices.length,
    first: periodOf(prices[0]!),
    last: periodOf(prices.at(-1)!),
    sumEurPerMwh: values.reduce((a, b) => a + b) / 1000,
    minEurPerMwh: values.reduce((a, b) => Math.min(a, b)) / 1000,
    maxEurPerMwh: values.reduce((a, b) => Math.max(a, b)) / 1000,
    gaps: prices.slice(1).flatMap(({ startUtcMs }, i) => {
      const fromMs = endOf(prices[i]!);
      return fromMs < startUtcMs ? [{ start: isoTime(fromMs), end: isoTime(startUtcMs) }] : [];
    }),
  };
}

function summaryFields(summary: ReturnType<typeof summarize>): [string, string][] {
  const { first, last, gaps, resolutions } = summary;
  const more = gaps.length > MAX_GAPS_SHOWN ? ' (--json lists all)' : '';
  return [
    ['periods', resolutions.map(({ count, minutes }) => `${count} x ${minutes} min`).join(', ')],
    ['first', `${first.start}  ${first.eurPerMwh} EUR/MWh`],
    ['last', `${last.start}  ${last.eurPerMwh} EUR/MWh`],
    ['range', `${summary.minEurPerMwh} to ${summary.maxEurPerMwh} EUR/MWh`],
    ['sum', `${summary.sumEurPerMwh} EUR/MWh`],
    ['gaps', gaps.length === 0 ? 'none' : `${gaps.length}${more}`],
    ...gaps.slice(0, MAX_GAPS_SHOWN).map(({ start, end }): [string, string] => ['', `${start} to ${end}`]),
  ];
}

/** Throws PRICE_FILE_MISSING, PRICE_FILE_FORMAT. */
export async function inspectPrices(path: string, options: PriceReadOptions, json: boolean): Promise<void> {
  const { prices, ...detected } = readPriceFile(path, options, (text) => printWarning(`${path}: ${text}`));
  const summary = summarize(prices);
  printResult(json, { ...detected, ...summary }, () =>
    fieldLines([
      ['format', detected.format],
      ['column', detected.column],
      ['zone', detected.zone],
      ['unit', detected.unit],
      ['time zone', detected.timeZone ?? 'UTC offset of each timestamp'],
      ...summaryFields(summary),
      ...detected.notes.map((note) => ['note', note] as const),
    ]),
  );
}
