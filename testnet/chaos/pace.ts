/** How fast a scenario's clock may run during its faults, and how long the whole run should take. */
import type { Figures, Scenario } from './scenario.ts';
import type { Setup } from './setup.ts';

/** An outage of 30 s then still lasts until the seeds are redialled at their longest interval. */
const OUTAGE_RATE = 4;
/** These faults test transport timeouts and bandwidth, which no clock speeds up. */
export const REAL_TIME_FAULTS = ['pause', 'black-hole', 'one-way', 'slow', 'throttle'];

/** Typical figures of the default testnet on two idle cores. */
const RATES = { 'real-time': 1, paced: 2.5, 'single-process': 8 };
const CHAIN_SECONDS = { firstTransaction: 20, firstTrade: 60, recovery: 85 };
const REAL_SECONDS_PER_NODE = { start: 1.5, verification: 0.5 };

/**
 * The clock's highest rate after the faults so far. A dead connection outlasts the fault that caused it, so real speed
 * holds until the scenario's end.
 */
export function limitRate({ faults }: Figures): number {
  return REAL_TIME_FAULTS.some((fault) => fault in faults) ? 1 : OUTAGE_RATE;
}

export function describeDuration(scenario: Scenario, { testnet, opened, pacing, options }: Setup): string {
  const { nodes } = testnet.manifest;
  const faults = scenario.estimate?.({ ...options, nodes });

  let chainSeconds = (faults?.chainSeconds ?? 0) + CHAIN_SECONDS.recovery;
  let realSeconds = (faults?.realSeconds ?? 0) + REAL_SECONDS_PER_NODE.verification * nodes.length;
  if (opened !== null) {
    chainSeconds += pacing ? CHAIN_SECONDS.firstTrade : CHAIN_SECONDS.firstTransaction;
    realSeconds += REAL_SECONDS_PER_NODE.start * (pacing?.singleProcess ? 1 : nodes.length);
  }

  const seconds = realSeconds + chainSeconds / RATES[options.clock ?? 'real-time'];
  const length = seconds < 105 ? `${10 * Math.round(seconds / 10)} s` : `${Math.round(seconds / 60)} minutes`;
  const clock = pacing ? 'with the clock sped up' : 'in real time';
  return `Expected duration: about ${length} ${clock}${faults ? '' : ", plus your scenario's own"}`;
}
