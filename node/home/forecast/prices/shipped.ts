/** A small model with shipped weights, for the weeks in which a node has too little history to train on. */
import { type Frame, frameOf, fromModel, toModel } from './features.ts';
import type { Holidays } from './holidays.ts';
import { HOURS, type PriceTable, weekdayOf } from './market-days.ts';
import { SHIPPED_WEIGHTS_MILLI } from './shipped-weights.ts';

/** Days of history that its inputs need. */
export const SHIPPED_MIN_DAYS = 7;

/**
 * Inputs of an hour's forecast in its row's frame: a constant; the same hour 1, 2 and 7 days earlier; yesterday's mean,
 * minimum, maximum and last hour; flags for Monday, Saturday, and Sunday or holiday. Reads rows before `row`, which
 * must be >= 7.
 */
export function shippedInputs(
  { table, holidays }: { readonly table: PriceTable; readonly holidays: Holidays },
  row: number,
  hour: number,
  frame: Frame,
): number[] {
  const at = (day: number, of: number) => toModel(frame, table.hourly[(row - day) * HOURS + of]!);
  const yesterday = Array.from({ length: HOURS }, (_, of) => at(1, of));

  const day = table.firstDay + row;
  const weekday = weekdayOf(day);
  const isFree = weekday === 6 || holidays(day);

  return [
    1,
    at(1, hour),
    at(2, hour),
    at(7, hour),
    yesterday.reduce((sum, value) => sum + value, 0) / HOURS,
    Math.min(...yesterday),
    Math.max(...yesterday),
    yesterday[HOURS - 1]!,
    weekday === 0 && !isFree ? 1 : 0,
    weekday === 5 && !isFree ? 1 : 0,
    isFree ? 1 : 0,
  ];
}

/** Forecasts of a row's 24 hours, EUR/MWh, by the shipped weights; null with less than 7 days before it. */
export function shippedForecast(table: PriceTable, row: number, holidays: Holidays): number[] | null {
  if (row < SHIPPED_MIN_DAYS) return null;
  const frame = frameOf(table, row);
  return SHIPPED_WEIGHTS_MILLI.map((weights, hour) => {
    const inputs = shippedInputs({ table, holidays }, row, hour, frame);
    return fromModel(frame, inputs.reduce((sum, input, i) => sum + input * weights[i]!, 0) / 1000);
  });
}
