/** Clearness (output divided by clear-sky output) of hours and days, computed without look-ahead. */
import type { PvHistory } from './history.ts';

/** Prior clearness, near the mean of the reference data. */
export const USUAL_CLEARNESS = 0.7;
/** Shrinkage in clear-sky output, kW per kW peak, that keeps the ratio stable at dusk. */
const SHRINKAGE = 0.06;
const MOST_INDEX = 1.3;
/** Weight of the usual clearness in the running means, in hours of full sun. */
const PRIOR_WEIGHT = 0.5;

/** Running clearness of a roof: energy over clear-sky energy, with older hours decaying by `decay` per hour of sun. */
export function runningClearness(values: Float64Array, clear: Float64Array, decay: number): Float64Array {
  const out = new Float64Array(values.length);
  let energy = PRIOR_WEIGHT * USUAL_CLEARNESS;
  let cloudless = PRIOR_WEIGHT;

  for (let i = 0; i < values.length; i++) {
    // Each hour's value uses only earlier hours.
    out[i] = energy / cloudless;
    if (clear[i]! <= 0 || Number.isNaN(values[i]!)) continue;
    energy = energy * decay + values[i]!;
    cloudless = cloudless * decay + clear[i]!;
  }
  return out;
}

/** Fills gaps in the history using the running clearness, so that daily sums are defined. */
export function withoutGaps(history: PvHistory, clear: readonly Float64Array[]): Float64Array[] {
  return history.roofs.map((values, roof) => {
    if (!values.some(Number.isNaN)) return values;
    const running = runningClearness(values, clear[roof]!, 0.9);
    return values.map((value, i) => (Number.isNaN(value) ? running[i]! * clear[roof]![i]! : value));
  });
}

/** Clearness of each hour, shrunk towards the prior when the sun is low; the prior at night. */
export function hourlyClearness(values: Float64Array, clear: Float64Array): Float64Array {
  return values.map((value, i) => {
    return Math.min(MOST_INDEX, (value + SHRINKAGE * USUAL_CLEARNESS) / (clear[i]! + SHRINKAGE));
  });
}
