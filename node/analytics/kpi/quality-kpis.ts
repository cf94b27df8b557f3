/** KPIs of what stands behind a market: how far bonuses were covered, rules can be bent, prices foretold, damage found. */
import { assert } from '../../util/errors.ts';
import { mean } from '../../util/statistics.ts';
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

/** A forecast of one step's price beside what it came to, microEUR/kWh. */
export interface PricePair {
  realisedMicroEurPerKwh: number;
  forecastMicroEurPerKwh: number;
  /** Of the same hour before, the naive forecast; null on the first day. */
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

/** What an audit found of damage that was planted, and what its proofs took. */
export interface AuditOutcome {
  planted: number;
  /** At most `planted`. */
  detected: number;
  /** Of the largest proof beyond its headers, and of the one whose check takes longest. */
  proofBytes: number;
  /** Null where it was not measured. */
  checkMs: number | null;
}

/** Tampering detection rate: changes that were found / changes that were made; the target is 1. Null where none was. */
export function tamperDetection({ planted, detected }: AuditOutcome): number | null {
  assert(detected >= 0 && detected <= planted, 'what is found was planted');
  return ratioOf(BigInt(detected), BigInt(planted));
}
