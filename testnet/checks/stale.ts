/** Compares a run's stale block rate with the rate that its propagation delay predicts. */

import { type Check, concludeCheck } from '../../node/outputs/reports/chain/check.ts';
import { staleRateAt } from '../../node/outputs/reports/chain/stale-rate.ts';

/** Allowed deviation from the rate that the delay predicts. */
const TOLERANCE = 0.03;
/** A run whose true rate is at a limit passes that limit by chance less often than this. There are two limits. */
const FALSE_ALARM_CHANCE = 1 / 2000;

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

/** The most hits that chance explains, by the binomial distribution. Logarithms keep a long run from underflowing. */
function findMostHits(trials: number, rate: number): number {
  if (rate >= 1) return trials;

  let logChance = trials * Math.log1p(-rate);
  let chanceOfMore = 1;
  for (let hits = 0; hits < trials; hits++) {
    chanceOfMore -= Math.exp(logChance);
    if (chanceOfMore < FALSE_ALARM_CHANCE) return hits;
    logChance += Math.log(((trials - hits) * rate) / ((hits + 1) * (1 - rate)));
  }
  return trials;
}

/**
 * Whether the true rate may be within [low, high]: `high` is the smaller of the limit and the explained rate plus 3
 * points, `low` the explained rate less 3 points. A run with such a rate fails less than once in a thousand.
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
  const withStart = Math.max(explained, predictByPace(propagationMs, blockTimesMs));
  const high = Math.min(maxRate ?? 1, withStart + TOLERANCE);
  const low = maxRate === null ? 0 : Math.max(0, explained - TOLERANCE);

  const least = mined - findMostHits(mined, 1 - low);
  const most = findMostHits(mined, high);
  const percent = (blocks: number) => ((100 * blocks) / mined).toFixed(1);

  const detail = `${percent(stale)} % of ${mined}; ${Math.round(propagationMs)} ms propagation predicts ${percent(explained * mined)} %, accepted range ${percent(least)} to ${percent(most)} %`;
  if (stale >= least && stale <= most) return concludeCheck(name, { observed: mined, evidence: detail });
  return concludeCheck(name, exemption ? { skip: `${exemption}: ${detail}` } : { failure: detail });
}
