/** Windows of a step and the bounds of its energy in the reference model: docs/protocol.md, section 9.1. */
import type { Genesis } from '../../../chain/protocol/types.ts';
import { least } from './numbers.ts';
import type { Progress } from './state.ts';

/** A rule's code and whether the transaction breaks it. */
export type Check = readonly [code: string, broken: boolean];

/** Market clock at which a step begins to deliver. */
export function startMs(genesis: Genesis, step: number): number {
  return genesis.timeMs + genesis.params.firstStepDelayMs + step * genesis.params.stepMs;
}

/** Maximum register change, and maximum correction, per reading in a community of this size. */
export function meterLimitWh(members: number): bigint {
  return least(1_000_000_000n, 50_000_000_000n / BigInt(members));
}

/** Maximum energy through a connection in one step. */
export function connectionWh(genesis: Genesis, connectionW: number): bigint {
  return (BigInt(connectionW) * BigInt(genesis.params.stepNominalMs)) / 3_600_000n;
}

function timing(progress: Progress, step: number, fromMs: number, untilMs: number): Check[] {
  return [
    ['TX_WINDOW_CLOSED', !(fromMs <= progress.clockMs && progress.clockMs < untilMs)],
    ['TX_STEP_TOO_FAR', !(step < progress.state.nextToSettle + 64)],
  ];
}

export function orderTiming(progress: Progress, step: number): Check[] {
  const start = startMs(progress.genesis, step);
  return timing(progress, step, start - progress.genesis.params.orderWindowMs, start);
}

export function sealTiming(progress: Progress, step: number): Check[] {
  const { orderWindowMs, revealWindowMs } = progress.genesis.params;
  const start = startMs(progress.genesis, step);
  return timing(progress, step, start - orderWindowMs, start - revealWindowMs);
}

export function revealTiming(progress: Progress, step: number): Check[] {
  const { revealWindowMs } = progress.genesis.params;
  const start = startMs(progress.genesis, step);
  return timing(progress, step, start - revealWindowMs, start + revealWindowMs);
}

export function readingTiming(progress: Progress, step: number): Check[] {
  const end = startMs(progress.genesis, step) + progress.genesis.params.stepMs;
  return timing(progress, step, end, end + progress.genesis.params.readingWindowMs);
}

export function decreeTiming(progress: Progress, step: number): Check[] {
  const { genesis, state } = progress;
  const first = state.extension === null ? step : step - 672;
  return timing(
    progress,
    first,
    startMs(genesis, first) - genesis.params.orderWindowMs,
    startMs(genesis, step),
  );
}
