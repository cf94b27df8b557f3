/** Backtests a model and the naive baselines on the same periods, without look-ahead. */
import { createIntervals, type Intervals } from './intervals.ts';
import { HOURS, type LocalPeriod, type PriceTable } from './market-days.ts';
import { type Metrics, metricsOf, type Scored } from './metrics.ts';
import { FIRST_FORECAST_ROW, type PriceModel } from './model.ts';
import { NAIVE_MODELS, type NaiveContext, priceBack } from './naive.ts';
import { quarterShape } from './quarters.ts';

/** Days before the first scored day whose errors initialise the quantiles. */
export const WARM_UP_DAYS = 91;

export interface Evaluation {
  /** Periods scored. */
  readonly n: number;
  readonly model: Metrics;
  readonly naive: Readonly<Record<string, Metrics>>;
  /** CPU seconds of a day's recalibration and its forecasts, mean over the days. */
  readonly secondsPerRefit: number;
}

export interface EvaluationInput {
  readonly table: PriceTable;
  readonly model: PriceModel;
  readonly horizon: 1 | 24;
  /** Rows of the first and the last day scored. */
  readonly fromRow: number;
  readonly toRow: number;
  /** CPU seconds used so far. */
  readonly cpuSeconds: () => number;
}

/** Point forecasts for the periods of one day. */
interface DayForecasts {
  readonly row: number;
  /** By forecaster: one number per traded period. */
  readonly points: ReadonlyMap<string, readonly number[]>;
}

const MODEL = 'model';
const hourOf = ({ slot }: LocalPeriod): number => Math.min(HOURS - 1, Math.floor(slot / 4));

/** The last known period when each period is forecast: yesterday's last, or the last before the period's hour. */
function lastKnown(table: PriceTable, row: number, horizon: 1 | 24): { row: number; period: LocalPeriod }[] {
  const today = table.periods[row]!;
  let before = row - 1;
  while (before > 0 && table.periods[before]!.length === 0) before--;
  const yesterday = { row: before, period: table.periods[before]!.at(-1)! };

  return today.map((period, i) => {
    if (horizon === 24) return yesterday;

    let k = i - 1;
    // The repeated hour at the end of DST counts as two hours: the second may use the first.
    const startsHour = period.startUtcMs - (period.slot % 4) * 900_000;
    while (k >= 0 && today[k]!.startUtcMs >= startsHour) k--;
    return k < 0 ? yesterday : { row, period: today[k]! };
  });
}

/** The model's forecasts of a day's periods; quarter hours follow the recent shape within the hour. */
export function modelPoints(
  table: PriceTable,
  row: number,
  hourly: readonly number[],
  horizon: 1 | 24,
): number[] {
  const shape = quarterShape(table, row);
  const firstShown = new Map<number, LocalPeriod>();
  return table.periods[row]!.map((period) => {
    const earlier = firstShown.get(period.slot);
    firstShown.set(period.slot, period);
    if (earlier !== undefined && horizon === 1) return earlier.eurPerMwh;
    return hourly[hourOf(period)]! + (period.slots < 4 ? shape(period) : 0);
  });
}

function forecastDay(input: EvaluationInput, row: number): DayForecasts | null {
  const { table, model, horizon } = input;
  const hourly = model.forecast(row);
  if (hourly === null) return null;

  const last = lastKnown(table, row, horizon);
  const contexts = table.periods[row]!.map(
    (period, i): NaiveContext => ({
      table,
      row,
      period,
      last: last[i]!,
      lastPrice: last[i]!.period.eurPerMwh,
    }),
  );

  const naive = Object.entries(NAIVE_MODELS[horizon]).map(
    ([name, forecast]) => [name, contexts.map(forecast)] as const,
  );
  return { row, points: new Map([[MODEL, modelPoints(table, row, hourly, horizon)], ...naive]) };
}

/** Mean error per wall-clock hour; NaN for hours that were not traded. */
function hourErrors(periods: readonly LocalPeriod[], points: readonly number[]): number[] {
  const sums = new Float64Array(HOURS);
  const counts = new Float64Array(HOURS);
  periods.forEach((period, i) => {
    sums[hourOf(period)]! += period.eurPerMwh - points[i]!;
    counts[hourOf(period)]! += 1;
  });
  return Array.from(sums, (sum, hour) => (counts[hour]! === 0 ? Number.NaN : sum / counts[hour]!));
}

function scoreDay(table: PriceTable, day: DayForecasts, name: string, intervals: Intervals): Scored[] {
  const points = day.points.get(name)!;
  return table.periods[day.row]!.map((period, i) => ({
    price: period.eurPerMwh,
    point: points[i]!,
    quantiles: intervals.quantiles(hourOf(period), points[i]!),
    lastWeek: priceBack(table, day.row, period, 7),
  }));
}

/**
 * Forecasts every traded period of the days `fromRow`..`toRow` and scores model and naive forecasts alike; quantiles of
 * each come from its own errors of the 91 days before and since. Null where no day could be forecast.
 */
export function evaluate(input: EvaluationInput): Evaluation | null {
  const { table, fromRow, toRow } = input;
  const names = [MODEL, ...Object.keys(NAIVE_MODELS[input.horizon])];
  const intervals = new Map(names.map((name) => [name, createIntervals()]));
  const scored = new Map<string, Scored[]>(names.map((name) => [name, []]));
  let seconds = 0;
  let days = 0;

  for (let row = Math.max(FIRST_FORECAST_ROW, fromRow - WARM_UP_DAYS); row <= toRow; row++) {
    if (table.periods[row]!.length === 0) continue;

    const startedAt = input.cpuSeconds();
    const day = forecastDay(input, row);
    seconds += input.cpuSeconds() - startedAt;
    days += 1;

    if (day === null) continue;
    for (const name of names) {
      const own = intervals.get(name)!;
      if (row >= fromRow) scored.get(name)!.push(...scoreDay(table, day, name, own));
      own.observe(hourErrors(table.periods[row]!, day.points.get(name)!));
    }
  }

  const n = scored.get(MODEL)!.length;
  if (n === 0) return null;

  const figures = names.map((name) => [name, metricsOf(scored.get(name)!)] as const);
  const naive = Object.fromEntries(figures.slice(1));
  return { n, model: figures[0]![1], naive, secondsPerRefit: seconds / days };
}
