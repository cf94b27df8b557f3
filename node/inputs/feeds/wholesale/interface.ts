/** Format-independent types and checks for wholesale price files. */

import { DAY_MS, HOUR_MS, QUARTER_MS } from '../../../platform/util/time.ts';
import { TableError } from '../../tables/table.ts';
import { optionName } from './options.ts';

/** One traded period. Times in UTC milliseconds; the price is an integer, rounded to the nearest, halves up. */
export interface WholesalePrice {
  readonly startUtcMs: number;
  /** 900 000, 1 800 000 or 3 600 000. */
  readonly lengthMs: number;
  /** May be negative. EUR/MWh x 1000. */
  readonly priceMicroEurPerKwh: number;
}

/** The prices of a file and what was detected in it. */
export interface PriceFileContent {
  readonly format: string;
  readonly column: string | null;
  readonly zone: string | null;
  /** The file's unit; `prices` are converted. */
  readonly unit: string;
  /** Set if the unit is assumed and another fits too. No invoice may rest on such prices. */
  readonly unitDoubt?: string;
  /** The zone of its local times; null if every timestamp has a UTC offset. */
  readonly timeZone: string | null;
  /** Assumptions made and content skipped. */
  readonly notes: readonly string[];
  /** At least one, sorted, without overlaps. */
  readonly prices: WholesalePrice[];
}

/** Receives a doubt about a file's reading. */
export type Warn = (message: string) => void;

const LENGTHS_MS = [QUARTER_MS, HOUR_MS / 2, HOUR_MS];
/** A longer file has a mistyped year, and forecasts allocate every day between its ends. */
const MAX_YEARS = 50;
/** Far beyond the harmonised limits of the European auctions; a larger value indicates a unit error. */
const MAX_EUR_PER_MWH = 20_000;

/** Converts EUR/MWh to integer microEUR/kWh. Throws TableError for an implausible wholesale price. */
export function priceOf(eurPerMwh: number, line: number): number {
  if (Number.isNaN(eurPerMwh)) throw new TableError(line, 'the price is not a number', 'correct the price');
  if (Math.abs(eurPerMwh) > MAX_EUR_PER_MWH) {
    throw new TableError(
      line,
      `${eurPerMwh} EUR/MWh is not a plausible wholesale price`,
      `correct the price, or set its unit with ${optionName('priceUnit')}`,
    );
  }
  // `|| 0` removes negative zero.
  return Math.round(eurPerMwh * 1000) || 0;
}

/** The starts of a period's quarter-hours. */
export const listQuarters = ({ startUtcMs, lengthMs }: WholesalePrice): number[] =>
  Array.from({ length: lengthMs / QUARTER_MS }, (_, i) => startUtcMs + i * QUARTER_MS);

/** Sorts by time; throws TableError unless there are periods, all of a traded length and without overlaps. */
export function ordered(prices: readonly (WholesalePrice & { readonly line?: number })[]): WholesalePrice[] {
  if (prices.length === 0)
    throw new TableError(0, 'the file holds no prices', 'give a file with at least one price');
  const sorted = prices.toSorted((a, b) => a.startUtcMs - b.startUtcMs);
  return sorted.map(({ line = 0, startUtcMs, lengthMs, priceMicroEurPerKwh }, i) => {
    const invalid = (problem: string, remedy = 'give prices for periods of 15, 30 or 60 minutes') =>
      new TableError(line, `the period at ${new Date(startUtcMs).toISOString()} ${problem}`, remedy);
    if (startUtcMs % QUARTER_MS !== 0)
      throw invalid(
        'does not start on a quarter hour',
        'correct its time to :00, :15, :30 or :45, or remove the row',
      );
    if (!LENGTHS_MS.includes(lengthMs))
      throw invalid(lengthMs > 0 ? `lasts ${lengthMs / 60_000} minutes` : 'has no valid end');
    const before = sorted[i - 1];
    if (before !== undefined && startUtcMs < before.startUtcMs + before.lengthMs) {
      throw invalid(
        `has two prices${before.line ? `; the other is in line ${before.line}` : ''}`,
        'remove one of them',
      );
    }
    if (startUtcMs - sorted[0]!.startUtcMs > MAX_YEARS * 366 * DAY_MS) {
      throw invalid(`is more than ${MAX_YEARS} years after the first`, 'correct the year');
    }
    return { startUtcMs, lengthMs, priceMicroEurPerKwh };
  });
}
