/** Statistics for comparing simulated and measured homes. */

import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { mean } from '../../../../platform/util/statistics.ts';

export const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0);
export const deviation = (values: readonly number[]): number => {
  const centre = mean(values);
  return Math.sqrt(mean(values.map((value) => (value - centre) ** 2)));
};

export function correlation(a: readonly number[], b: readonly number[]): number {
  const ma = mean(a);
  const mb = mean(b);
  return mean(a.map((value, i) => (value - ma) * (b[i]! - mb))) / (deviation(a) * deviation(b));
}

const autocorrelation = (values: readonly number[], lag: number): number =>
  correlation(values.slice(lag), values.slice(0, -lag));

/** Mean of each hour of the day; `hourly` begins at local midnight. */
export function dayShape(hourly: readonly number[]): number[] {
  return Array.from({ length: 24 }, (_, h) => mean(hourly.filter((_, i) => i % 24 === h)));
}

/** Sums of consecutive groups of `per` values. */
export function grouped(values: readonly number[], per: number): number[] {
  return Array.from({ length: Math.floor(values.length / per) }, (_, i) =>
    sum(values.slice(i * per, (i + 1) * per)),
  );
}

export interface Figures {
  /** Mean over all pairs of the correlation of two homes, hour by hour. */
  pairwise: number;
  /** Coefficient of variation, averaged over homes: of hours, of days and of the finer intervals. */
  hourly: number;
  daily: number;
  fine: number;
  /** Coincidence factor of hourly values: peak of the sum divided by the sum of the peaks. */
  peak: number;
  /** Autocorrelation at lags of 1 and 24 hours. */
  after1h: number;
  after24h: number;
  /** Share of hourly variance explained by the home's mean day; correlation between two homes' mean days. */
  habits: number;
  habitsPairwise: number;
}

const pairsOf = (homes: readonly (readonly number[])[]): number[] =>
  homes.flatMap((a, i) => homes.slice(0, i).map((b) => correlation(a, b)));

const spread = (values: readonly number[]): number => deviation(values) / mean(values);

/** Figures of homes, each a row of equally long intervals from local midnight, `perHour` of them in an hour. */
export function figuresOf(homes: readonly (readonly number[])[], perHour: number): Figures {
  const hourly = homes.map((home) => grouped(home, perHour));
  const total = hourly[0]!.map((_, i) => sum(hourly.map((home) => home[i]!)));
  const shapes = hourly.map(dayShape);
  return {
    pairwise: mean(pairsOf(hourly)),
    hourly: mean(hourly.map(spread)),
    daily: mean(hourly.map((home) => spread(grouped(home, 24)))),
    fine: mean(homes.map(spread)),
    peak: Math.max(...total) / sum(hourly.map((home) => Math.max(...home))),
    after1h: mean(hourly.map((home) => autocorrelation(home, 1))),
    after24h: mean(hourly.map((home) => autocorrelation(home, 24))),
    habits: mean(shapes.map((shape, i) => (deviation(shape) / deviation(hourly[i]!)) ** 2)),
    habitsPairwise: mean(pairsOf(shapes)),
  };
}

/** Columns of a gzip'd CSV whose names match, each as a row of numbers. */
export function readColumns(path: string, name: RegExp): number[][] {
  const [header, ...lines] = gunzipSync(readFileSync(path)).toString('utf8').trim().split('\n');
  const wanted = header!.split(',').flatMap((column, i) => (name.test(column) ? [i] : []));
  const rows = lines.map((line) => line.split(','));
  return wanted.map((i) => rows.map((row) => Number(row[i])));
}
