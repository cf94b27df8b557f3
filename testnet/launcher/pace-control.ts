/** Chooses the rate of a paced clock, so that the real delays which its processes report stay short in chain time. */
import type { PaceReport, TipTime } from '../../node/platform/time/launcher-link.ts';
import { createLru } from '../../node/platform/util/lru.ts';

/** Tolerated delays in chain ms. An agent waits 1,500 ms for a partner, and blocks are at least 2,000 ms apart. */
const BUDGET_MS = { response: 1000, block: 320, negotiation: 700, meter: 3500, hashes: 1000 };
/** Stale blocks follow from the delay as a share of the block spacing; this share keeps them below a tenth. */
const BLOCK_DELAY_SHARE = 0.11;
/** Weight of a new block in the mean propagation time. */
const BLOCK_WEIGHT = 0.15;
/** A node that connects a block later than this, in real ms, was cut off and is catching up. */
const CATCH_UP_MS = 3000;
/** The rate rises by at most this factor per round, and falls at once. */
const MAX_RISE = 1.6;
const MIN_RATE = 0.05;
/** Blocks whose first sighting is remembered. A fast clock makes hundreds while a late one is on its way. */
const KEPT_BLOCKS = 2048;
/** Light nodes that report no tip for this many blocks count as down. */
const SILENT_BLOCKS = 32;
/**
 * Homes negotiate in a burst at each step. Up to this rate, it is enough to slow down once the burst has begun. A faster
 * clock would outrun its first messages, so it keeps to the delay of earlier bursts.
 */
const REACTIVE_RATE = 8;
const SLOWEST_BURST_MS = BUDGET_MS.negotiation / REACTIVE_RATE;
/** The share of that delay which is remembered after a round. Two thirds of it last through a step of the demo. */
const NEGOTIATION_MEMORY = 0.95;

export interface Round {
  /** Real ms until the slowest process responded. */
  readonly responseMs: number;
  readonly reports: readonly PaceReport[];
  readonly maxRate: number;
  /** Links may be slow on purpose, so late messages do not slow the clock below real time. */
  readonly hasFaults: boolean;
}

function averageMs(delaysMs: readonly number[]): number {
  return delaysMs.reduce((sum, ms) => sum + ms, 0) / Math.max(1, delaysMs.length);
}

/** Returns a function that takes each round in turn, and gives the rate of the next. */
export function createPaceControl(
  fullNodes: number,
  spacingMs = Number.POSITIVE_INFINITY,
): (round: Round) => number {
  const blockBudgetMs = Math.min(BUDGET_MS.block, BLOCK_DELAY_SHARE * spacingMs);
  const firstSeenMs = createLru<string, number>(KEPT_BLOCKS);
  let propagationMs = 0;
  let delays = 0;
  let lightDelayMs = 0;
  let blocksSinceLightTip = 0;
  let burstMs = SLOWEST_BURST_MS;
  let rate = 1;

  const recordTip = ({ hash, realMs }: TipTime): void => {
    const firstMs = firstSeenMs.get(hash);
    if (firstMs === undefined) {
      // Light nodes that are down or cut off must not hold the clock.
      if (++blocksSinceLightTip > SILENT_BLOCKS) lightDelayMs = 0;
      return void firstSeenMs.set(hash, realMs);
    }

    const delayMs = Math.abs(realMs - firstMs);
    if (delayMs >= CATCH_UP_MS) return;

    // The first delays count in full. A mean that crept up from zero would let the clock race while the nodes are cold.
    propagationMs += (delayMs - propagationMs) * Math.max(1 / ++delays, BLOCK_WEIGHT / fullNodes);
  };

  const recordLightTip = ({ hash, realMs }: TipTime): void => {
    const firstMs = firstSeenMs.get(hash);
    blocksSinceLightTip = 0;
    if (firstMs === undefined) return;

    const delayMs = Math.min(Math.max(0, realMs - firstMs), CATCH_UP_MS);
    lightDelayMs += (delayMs - lightDelayMs) * BLOCK_WEIGHT;
  };

  return ({ responseMs, reports, maxRate, hasFaults }) => {
    const tips = reports.flatMap((report) => report.tips).sort((a, b) => a.realMs - b.realMs);
    for (const tip of tips) recordTip(tip);
    for (const tip of reports.flatMap((report) => report.lightTips ?? [])) recordLightTip(tip);

    // A clock that has stood continues at its former rate.
    if (maxRate === 0) return 0;

    const negotiationMs = averageMs(reports.flatMap((report) => report.negotiationsMs));
    const byMessages = Math.min(blockBudgetMs / propagationMs, BUDGET_MS.negotiation / negotiationMs);

    burstMs = Math.min(Math.max(negotiationMs, NEGOTIATION_MEMORY * burstMs), SLOWEST_BURST_MS);
    const byBursts = BUDGET_MS.negotiation / burstMs;

    // A light node that lags trades late. It forks nothing, so it only keeps the clock of a small network from racing.
    const byLightNodes = Math.max(REACTIVE_RATE, BUDGET_MS.block / lightDelayMs);

    // Old readings also arrive after a restart, so they do not slow the clock below real time.
    const meterDelayMs = Math.max(0, ...reports.map((report) => report.meterDelayMs ?? 0));
    const byMeters = Math.max(1, (rate * BUDGET_MS.meter) / meterDelayMs);

    const hashLagMs = Math.max(0, ...reports.map((report) => report.hashLagMs ?? 0));
    const byMiners = (rate * BUDGET_MS.hashes) / hashLagMs;

    const allowed = Math.min(
      BUDGET_MS.response / responseMs,
      byBursts,
      byLightNodes,
      byMeters,
      byMiners,
      Math.max(byMessages, hasFaults ? 1 : 0),
    );

    rate = Math.max(MIN_RATE, Math.min(allowed, MAX_RISE * rate, Math.max(1, maxRate)));
    return Math.min(rate, maxRate);
  };
}
