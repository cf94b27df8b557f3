/** Estimates how far a sync has come, and how long it will still take. */
import { MINUTE_MS, spanText } from '../../platform/util/time.ts';
import type { SyncProgress } from '../rpc/schema/node.ts';

/** Blocks grow with the community and lines vary, so only the recent speed counts. */
const WINDOW_MS = MINUTE_MS;
const MIN_WINDOW_MS = 4000;
const MIN_WINDOW_OF_LONG_SYNC_MS = 30_000;
const LONG_SYNC_MS = 10 * MINUTE_MS;

interface Sample {
  /** Monotonic real time. */
  readonly atMs: number;
  readonly height: number;
  readonly targetHeight: number;
}

/** Null while the speed is unknown, or the chain grows as fast as the node follows. */
function estimateRemainingMs(from: Sample, to: Sample, spacingMs: number): number | null {
  const elapsedMs = to.atMs - from.atMs;
  const gainedBlocks = to.height - from.height - elapsedMs / spacingMs;
  if (elapsedMs < MIN_WINDOW_MS || gainedBlocks < 1) return null;

  const remainingMs = Math.ceil(((to.targetHeight - to.height) * elapsedMs) / gainedBlocks);

  // The first seconds are several times slower, and would send a short sync to a checkpoint.
  return remainingMs > LONG_SYNC_MS && elapsedMs < MIN_WINDOW_OF_LONG_SYNC_MS ? null : remainingMs;
}

export interface ProgressMeter {
  /** Null if the node is not below its target, as on a fork with more work and fewer blocks. */
  measure(sample: Sample): SyncProgress | null;
  /** Forgets the speed, so that an outage does not count as a slow sync. */
  pause(): void;
}

/** Measures one sync, which began at `startHeight`. */
export function createProgressMeter(startHeight: number, spacingMs: number): ProgressMeter {
  let samples: Sample[] = [];
  let lowestHeight = startHeight;

  return {
    measure(sample) {
      const { atMs, height, targetHeight } = sample;
      // A switch to another branch takes the node back.
      lowestHeight = Math.min(lowestHeight, height);
      samples = [...samples.filter((old) => atMs - old.atMs <= WINDOW_MS && old.height <= height), sample];
      if (targetHeight <= height) return null;

      return {
        doneBps: Math.floor((10_000 * (height - lowestHeight)) / (targetHeight - lowestHeight)),
        remainingMs: estimateRemainingMs(samples[0]!, sample, spacingMs),
      };
    },
    pause() {
      samples = [];
    },
  };
}

/** Whether a start from a checkpoint is worth suggesting. */
export function isLongSync({ remainingMs }: SyncProgress): boolean {
  return remainingMs !== null && remainingMs > LONG_SYNC_MS;
}

export function describeProgress({ doneBps, remainingMs }: SyncProgress): string {
  const done = `${Math.floor(doneBps / 100)} % done`;
  if (remainingMs === null) return `${done}, time left not known yet`;
  if (remainingMs < MINUTE_MS) return `${done}, less than a minute left`;

  return `${done}, about ${spanText(Math.round(remainingMs / MINUTE_MS) * MINUTE_MS)} left`;
}
