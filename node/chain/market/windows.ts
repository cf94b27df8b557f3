/** A step's order, delivery, reading and settlement times on the market clock (docs/protocol.md, section 9). */

import { DAY_MS } from '../../platform/util/time.ts';
import type { Genesis } from '../protocol/types.ts';

/** Number of steps in a calendar day. */
export function stepsPerDay({ params }: Genesis): number {
  return DAY_MS / params.stepNominalMs;
}

/** Market clock at which `step` begins to deliver. */
export function deliveryStartMs(genesis: Genesis, step: number): number {
  return genesis.timeMs + genesis.params.firstStepDelayMs + step * genesis.params.stepMs;
}

/** Gate closure: orders lie in [start - order window, start), clearing is due at the start. */
export function orderWindow(genesis: Genesis, step: number): { fromMs: number; untilMs: number } {
  const start = deliveryStartMs(genesis, step);
  return { fromMs: start - genesis.params.orderWindowMs, untilMs: start };
}

/** Window for commitments: the order window without its final reveal period. */
export function commitWindow(genesis: Genesis, step: number): { fromMs: number; untilMs: number } {
  const { fromMs, untilMs } = orderWindow(genesis, step);
  return { fromMs, untilMs: untilMs - genesis.params.revealWindowMs };
}

/** The window for sending a step's order, or the commitment to it. */
export function sendWindow(genesis: Genesis, step: number): { fromMs: number; untilMs: number } {
  return genesis.params.sealedOrders ? commitWindow(genesis, step) : orderWindow(genesis, step);
}

/** Window for reveals: the end of the order window, extended by the same length while the step has not cleared. */
export function revealWindow(genesis: Genesis, step: number): { fromMs: number; untilMs: number } {
  const start = deliveryStartMs(genesis, step);
  const { revealWindowMs } = genesis.params;
  return { fromMs: start - revealWindowMs, untilMs: start + revealWindowMs };
}

/** Readings lie in [end of delivery, + reading window); settlement is due at its end. */
export function readingWindow(genesis: Genesis, step: number): { fromMs: number; untilMs: number } {
  const end = deliveryStartMs(genesis, step) + genesis.params.stepMs;
  return { fromMs: end, untilMs: end + genesis.params.readingWindowMs };
}

/** Market clock up to which a later reading still corrects the substitution of a step. */
export function trueUpEndMs(genesis: Genesis, step: number): number {
  return readingWindow(genesis, step).fromMs + genesis.params.trueUpMs;
}

/** The step that delivers at a clock; negative before step 0. */
export function stepAt(genesis: Genesis, clockMs: number): number {
  return Math.floor((clockMs - genesis.timeMs - genesis.params.firstStepDelayMs) / genesis.params.stepMs);
}

/** Steps whose order window contains a clock, as [first, end); empty before the first window. */
export function openSteps(genesis: Genesis, clockMs: number): { first: number; end: number } {
  const first = Math.max(0, stepAt(genesis, clockMs) + 1);
  const end = Math.max(first, stepAt(genesis, clockMs + genesis.params.orderWindowMs) + 1);
  return { first, end };
}

/** The part of a genesis that places steps in the calendar. */
export interface StepCalendar {
  readonly params: Pick<Genesis['params'], 'calendarStartMs' | 'stepNominalMs'>;
}

/** Calendar instant (UTC) at which a step begins; drives loads, weather and prices. */
export function calendarMs(genesis: StepCalendar, step: number): number {
  return genesis.params.calendarStartMs + step * genesis.params.stepNominalMs;
}

/** The step that contains a calendar instant; negative before step 0. */
export function calendarStepAt({ params }: StepCalendar, utcMs: number): number {
  return Math.floor((utcMs - params.calendarStartMs) / params.stepNominalMs);
}

/** The most energy a connection can carry in one step, rounded down. */
export function connectionLimitWh(genesis: Genesis, connectionW: number): number {
  return Math.floor((connectionW * genesis.params.stepNominalMs) / 3_600_000);
}
