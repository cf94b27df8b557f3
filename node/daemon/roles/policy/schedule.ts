/** The policy in force and those that follow it. */

import { calendarMs } from '../../../chain/market/windows.ts';
import type { PendingPolicy } from '../../../chain/protocol/state.ts';
import type { Genesis, Policy } from '../../../chain/protocol/types.ts';

export interface PolicySchedule {
  readonly current: Policy;
  /** Ascending, one per step. */
  readonly entries: readonly PendingPolicy[];
}

/** Of several entries for one step, the last in `pending` applies. */
export function latestPerStep<T extends { fromStep: number }>(pending: readonly T[]): T[] {
  const byStep = new Map(pending.map((entry) => [entry.fromStep, entry]));
  return [...byStep.values()].sort((a, b) => a.fromStep - b.fromStep);
}

/** `pending` is in the order of inclusion. */
export const scheduleOf = (current: Policy, pending: readonly PendingPolicy[]): PolicySchedule => ({
  current,
  entries: latestPerStep(pending),
});

const MAX_DATE_MS = 8.64e15;

/** A policy may name a step beyond the range of dates. */
export const policyStartMs = (genesis: Genesis, fromStep: number): number =>
  Math.min(calendarMs(genesis, fromStep), MAX_DATE_MS);
