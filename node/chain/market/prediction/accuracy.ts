/** Prediction errors against realised prices, in basis points of the price. */
import { BPS_ONE } from '../../protocol/units.ts';
import { scaled } from './factors.ts';

/** Minimum price magnitude (one cent) used as the divisor: relative errors near 0 are meaningless. */
export const LEAST_PRICE_MICRO_EUR_PER_KWH = 10_000;

/** |predicted - realised| as a share of the realised price, rounded down, at most 10 000. */
export function errorBps(predictedMicroEurPerKwh: number, realisedMicroEurPerKwh: number): number {
  const apart = Math.abs(predictedMicroEurPerKwh - realisedMicroEurPerKwh);
  const price = Math.max(Math.abs(realisedMicroEurPerKwh), LEAST_PRICE_MICRO_EUR_PER_KWH);
  return Math.min(BPS_ONE, Math.floor((apart * BPS_ONE) / price));
}

/** Exponential smoothing: moves `before` towards `now` by the given weight, rounded down. */
export function smoothed(before: number, now: number, weightBps: number): number {
  return before + scaled(now - before, weightBps);
}
