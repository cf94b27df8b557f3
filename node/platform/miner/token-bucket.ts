/** The shortest slice of work: the worker wakes once per slice. */
export const SLICE_MS = 25;

export const MAX_SLICE_MS = 250;

/** A tenth of the block spacing, within those bounds: waking costs more than the hashes of a short slice. */
export function chooseSliceMs(spacingMs = 0): number {
  return Math.min(MAX_SLICE_MS, Math.max(SLICE_MS, spacingMs / 10));
}

/** An allowance of hashes that grows with time: a pure function of the times and amounts given to it. */
export interface TokenBucket {
  /** Whole hashes allowed now; `Infinity` without a cap. */
  available(nowMs: number): number;
  /** Deducts the hashes actually performed. */
  spend(hashes: number): void;
  /** Milliseconds until a regular slice is allowed (at least one hash); 0 when it is allowed already. */
  waitMs(nowMs: number): number;
  /** Changes the cap from now on. Another cap begins with an empty bucket. */
  setRate(hashesPerSecond: number | null, nowMs: number): void;
}

/**
 * Starts empty, so the hashes allowed between creation and t never exceed `rate x (t - start)`.
 * The allowance accumulates for three slices, `MAX_SLICE_MS` or one hash, whichever is most. That compensates for late
 * timers, but not for a system sleep. A clock that runs backwards adds nothing.
 */
export function createTokenBucket(
  startRate: number | null,
  startMs: number,
  sliceMs = SLICE_MS,
): TokenBucket {
  const capacity = (perSecond: number) =>
    Math.max(1, (perSecond * Math.max(MAX_SLICE_MS, 3 * sliceMs)) / 1000);
  let hashesPerSecond = startRate;
  let tokens = 0;
  let lastMs = startMs;

  const refill = (nowMs: number): void => {
    if (nowMs <= lastMs) return;
    if (hashesPerSecond !== null)
      tokens = Math.min(capacity(hashesPerSecond), tokens + (hashesPerSecond * (nowMs - lastMs)) / 1000);
    lastMs = nowMs;
  };
  return {
    available(nowMs) {
      refill(nowMs);
      return hashesPerSecond === null ? Infinity : Math.floor(tokens);
    },
    spend(hashes) {
      if (hashesPerSecond !== null) tokens -= hashes;
    },
    waitMs(nowMs) {
      refill(nowMs);
      if (hashesPerSecond === null) return 0;
      const slice = Math.max(1, (hashesPerSecond * sliceMs) / 1000);
      return Math.max(0, ((slice - tokens) * 1000) / hashesPerSecond);
    },
    setRate(rate, nowMs) {
      if (rate === hashesPerSecond) return;
      refill(nowMs);
      hashesPerSecond = rate;
      tokens = 0;
    },
  };
}
