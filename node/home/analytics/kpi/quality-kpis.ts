/** KPIs of market quality: bonus coverage, manipulability, price forecast errors and tamper detection. */
import { assert } from '../../../platform/util/errors.ts';
import { mean } from '../../../platform/util/statistics.ts';
import { ratioOf } from './community-step.ts';

/**
 * Bonus coverage, alpha: bonuses paid / bonuses that the factors promised. 1 where the fund was never short; null where
 * nothing was promised.
 */
export function bonusCoverage(bonuses: { paidNanoEur: bigint; promisedNanoEur: bigint }): number | null {
  return ratioOf(bonuses.paidNanoEur, bonuses.promisedNanoEur);
}

/**
 * Manipulation gain: the greatest extra surplus of a tested misreport over the honest surplus of the same member, over
 * all members and markets (`market/manipulation`); members without an honest surplus do not count, null where none had
 * one.
 */
export function manipulationGain(
  responses: readonly { honestNanoEur: bigint; bestNanoEur: bigint }[],
): number | null {
  let greatest: number | null = null;
  for (const { honestNanoEur, bestNanoEur } of responses) {
    if (honestNanoEur <= 0n) continue;
    greatest = Math.max(greatest ?? 0, Number(bestNanoEur - honestNanoEur) / Number(honestNanoEur));
  }
  return greatest;
}

/** A step's price forecast and the actual price, microEUR/kWh. */
export interface PricePair {
  step?: number;
  realisedMicroEurPerKwh: number;
  forecastMicroEurPerKwh: number;
  /** The naive forecast: the previous day's price at the same hour; null on the first day. */
  naiveMicroEurPerKwh: number | null;
  /** Forecast quantiles by level in 0..1, ascending; may be empty. */
  quantiles: readonly { level: number; priceMicroEurPerKwh: number }[];
}

/** Errors of price forecasts; null where a figure is undefined. */
export interface PriceErrors {
  /** Mean absolute error, and root of the mean squared error, microEUR/kWh. */
  mae: number | null;
  rmse: number | null;
  /**
   * MAE / MAE of the naive forecast (Hyndman and Koehler 2006; Lago et al. 2021) over the steps that have one: below 1 is
   * better than naive.
   */
  rMae: number | null;
  /** Mean pinball loss over all steps and levels, microEUR/kWh (Koenker and Bassett 1978). */
  pinball: number | null;
}

export function priceErrors(pairs: readonly PricePair[]): PriceErrors {
  if (pairs.length === 0) return { mae: null, rmse: null, rMae: null, pinball: null };

  const misses = pairs.map((pair) => pair.realisedMicroEurPerKwh - pair.forecastMicroEurPerKwh);
  const mae = mean(misses.map(Math.abs));

  const both = pairs.flatMap((pair, i) => {
    const { naiveMicroEurPerKwh: naive, realisedMicroEurPerKwh: realised } = pair;
    return naive === null ? [] : [{ model: Math.abs(misses[i]!), naive: Math.abs(realised - naive) }];
  });
  const naive = both.reduce((sum, pair) => sum + pair.naive, 0);

  const losses = pairs.flatMap(({ realisedMicroEurPerKwh, quantiles }) =>
    quantiles.map(({ level, priceMicroEurPerKwh }) => {
      const miss = realisedMicroEurPerKwh - priceMicroEurPerKwh;
      return miss >= 0 ? level * miss : (level - 1) * miss;
    }),
  );

  return {
    mae,
    rmse: Math.sqrt(mean(misses.map((miss) => miss * miss))),
    rMae: naive === 0 ? null : both.reduce((sum, pair) => sum + pair.model, 0) / naive,
    pinball: losses.length === 0 ? null : mean(losses),
  };
}

/** An audit's detection of planted damage, and the cost of its proofs. */
export interface AuditOutcome {
  planted: number;
  /** At most `planted`. */
  detected: number;
  /** Size of the largest proof, excluding headers; `checkMs` is the slowest verification. */
  proofBytes: number;
  /** Null where it was not measured. */
  checkMs: number | null;
}

/** Tamper detection rate: changes detected / changes made; the target is 1. Null if none was made. */
export function tamperDetection({ planted, detected }: AuditOutcome): number | null {
  assert(detected >= 0 && detected <= planted, 'what is found was planted');
  return ratioOf(BigInt(detected), BigInt(planted));
}
