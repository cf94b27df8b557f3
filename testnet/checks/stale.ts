/** Compares a run's stale block rate with the rate that its propagation delay predicts. */

import { type Check, concludeCheck } from '../../node/outputs/reports/chain/check.ts';
import { staleRateAt } from '../../node/outputs/reports/chain/stale-rate.ts';

/** Allowed deviation from the rate that the delay predicts. */
const TOLERANCE = 0.03;
/** Sampling tolerance in standard errors: a run exactly at the limit fails once in several hundred. */
const STANDARD_ERRORS = 3;

export interface StaleFigures {
  mined: number;
  stale: number;
  /** Mean time to the other full nodes, and between blocks; null: not measured. */
  propagationMs: number | null;
  meanBlockMs: number | null;
  /** The timestamps of the final blocks, in order. Without them, the pace counts as steady. */
  blockTimesMs?: readonly number[];
}

const FIRST_STRETCH_BLOCKS = 10;

/**
 * Predicts the rate of stale blocks for each stretch of blocks by its own pace; each stretch is twice as long as the
 * last. Miners begin at the lowest difficulty, so the first blocks come several times faster and fork more often. The
 * mean spacing hides that in a short run.
 */
function predictByPace(propagationMs: number, timesMs: readonly number[]): number {
  const spans = timesMs.length - 1;
  let rate = 0;

  for (let from = 0; from < spans; from = 2 * from + FIRST_STRETCH_BLOCKS) {
    const to = Math.min(2 * from + FIRST_STRETCH_BLOCKS, spans);
    const spacingMs = Math.max(1, (timesMs[to]! - timesMs[from]!) / (to - from));
    rate += (staleRateAt(propagationMs, spacingMs) * (to - from)) / spans;
  }
  return rate;
}

/**
 * Whether the true rate p may be within [low, high]: `high` is the smaller of the limit and the explained rate plus 3
 * points, `low` the explained rate less 3 points. Over n blocks the observed rate varies around p with standard
 * error sqrt(p (1 - p) / n), so three of them are added on either side.
 *
 * Without a limit there is no lower bound either: the prediction is too high once the delay is a large part of the spacing.
 * `exemption` says why the prediction may not apply to this run.
 */
export function staleCheck(
  { mined, stale, propagationMs, meanBlockMs, blockTimesMs = [] }: StaleFigures,
  maxRate: number | null,
  exemption?: string,
): Check {
  const name = 'no more stale blocks than their delay explains';
  if (propagationMs === null || meanBlockMs === null || mined === 0) {
    return concludeCheck(
      name,
      exemption ? { skip: exemption } : { unread: 'no block was seen on two nodes' },
    );
  }

  const explained = staleRateAt(propagationMs, meanBlockMs);
  const chance = (rate: number) => STANDARD_ERRORS * Math.sqrt((rate * (1 - rate)) / mined);
  const withStart = Math.max(explained, predictByPace(propagationMs, blockTimesMs));
  const high = Math.min(maxRate ?? 1, withStart + TOLERANCE);
  const low = maxRate === null ? 0 : Math.max(0, explained - TOLERANCE);

  const seen = stale / mined;
  const percent = (rate: number) => (100 * rate).toFixed(1);
  const [least, most] = [Math.max(0, low - chance(low)), high + chance(high)];

  const detail = `${percent(seen)} % of ${mined}; ${Math.round(propagationMs)} ms propagation predicts ${percent(explained)} %, accepted range ${percent(least)} to ${percent(most)} %`;
  if (seen >= least && seen <= most) return concludeCheck(name, { observed: mined, evidence: detail });
  return concludeCheck(name, exemption ? { skip: `${exemption}: ${detail}` } : { failure: detail });
}
