/** Naive baselines that a price model must beat. */
import { type LocalPeriod, type PriceTable, SLOTS, weekdayOf } from './market-days.ts';

/** Mean price over the period's wall-clock quarter hours, `daysBack` days before `row`. */
export function priceBack(table: PriceTable, row: number, period: LocalPeriod, daysBack: number): number {
  const at = Math.max(0, row - daysBack) * SLOTS;
  const end = Math.min(period.slot + period.slots, SLOTS);
  let sum = 0;
  for (let slot = period.slot; slot < end; slot++) sum += table.slots[at + slot]!;
  return sum / (end - period.slot);
}

/** Inputs of a naive forecast, including the last price known at forecast time. */
export interface NaiveContext {
  readonly table: PriceTable;
  readonly row: number;
  readonly period: LocalPeriod;
  readonly lastPrice: number;
  /** The period to which `lastPrice` belongs, and its row. */
  readonly last: { readonly row: number; readonly period: LocalPeriod };
}

export type NaiveModel = (context: NaiveContext) => number;

const yesterday: NaiveModel = ({ table, row, period }) => priceBack(table, row, period, 1);
const lastWeek: NaiveModel = ({ table, row, period }) => priceBack(table, row, period, 7);

/** The standard benchmark: yesterday's price for Tuesday to Friday, last week's for Saturday to Monday. */
const weekdayRule: NaiveModel = (context) => {
  const weekday = weekdayOf(context.table.firstDay + context.row);
  return weekday >= 1 && weekday <= 4 ? yesterday(context) : lastWeek(context);
};

/** The last price plus the mean step, over the last seven days, from its time of day to the period's. */
const sevenDayStep: NaiveModel = ({ table, row, period, lastPrice, last }) => {
  let steps = 0;
  for (let back = 1; back <= 7; back++) {
    steps += priceBack(table, row, period, back) - priceBack(table, last.row, last.period, back);
  }
  return lastPrice + steps / 7;
};

/** Baselines by horizon. The last known price is uninformative a day ahead, so only horizon 1 uses it. */
export const NAIVE_MODELS: { readonly [horizon in 1 | 24]: Readonly<Record<string, NaiveModel>> } = {
  1: {
    persistence: ({ lastPrice }) => lastPrice,
    sevenDayStep,
    sameHourYesterday: yesterday,
    sameHourLastWeek: lastWeek,
  },
  24: {
    sameHourYesterday: yesterday,
    sameHourLastWeek: lastWeek,
    tueFriYesterdayElseLastWeek: weekdayRule,
  },
};
