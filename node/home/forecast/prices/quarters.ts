import { HOURS, type LocalPeriod, type PriceTable, SLOTS } from './market-days.ts';

/** Days used to estimate the intra-hour shape. */
const SHAPE_DAYS = 28;
/** Weight of the flat prior, in days. */
const PRIOR_DAYS = 4;

/**
 * Offset of a sub-hourly period from its hour's mean, EUR/MWh: averaged over those of the last 28 days that have such
 * periods, and shrunk towards 0 when they are few. Reads only rows before `row`.
 */
export function quarterShape(table: PriceTable, row: number): (period: LocalPeriod) => number {
  const sums = new Float64Array(SLOTS);
  let days = 0;

  for (let back = 1; back <= SHAPE_DAYS && row - back >= 0; back++) {
    const day = row - back;
    if (table.isFine[day] === 0) continue;
    days += 1;
    for (let slot = 0; slot < SLOTS; slot++) {
      sums[slot]! += table.slots[day * SLOTS + slot]! - table.hourly[day * HOURS + Math.floor(slot / 4)]!;
    }
  }

  return ({ slot, slots }) => {
    let sum = 0;
    for (let i = slot; i < slot + slots; i++) sum += sums[i]!;
    return sum / slots / (days + PRIOR_DAYS);
  };
}
