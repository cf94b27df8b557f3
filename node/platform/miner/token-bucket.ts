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
  /** The time whose allowance has not been spent; 0 without a cap. */
  unspentMs(nowMs: number): number;
  /** Keeps only the allowance that late timers explain. Call it after idling, for which no hashes are owed. */
  dropBacklog(nowMs: number): void;
  /** Changes the cap from now on. Another cap begins with an empty bucket. */
  setRate(hashesPerSecond: number | null, nowMs: number): void;
}

/**
 * Starts empty, so the hashes allowed between creation and t never exceed `rate x (t - start)`.
 * The allowance accumulates for three slices, `MAX_SLICE_MS` or one hash, whichever is most. That compensates for late
 * timers, but not for a system sleep. `backlogMs` extends it. A clock that runs backwards adds nothing.
 */
export function createTokenBucket(
  startRate: number | null,
  startMs: number,
  sliceMs = SLICE_MS,
  backlogMs = 0,
): TokenBucket {
  const lateMs = Math.max(MAX_SLICE_MS, 3 * sliceMs);
  let hashesPerSecond = startRate;
  let tokens = 0;
  let lastMs = startMs;

  const refill = (nowMs: number, keptMs = lateMs + backlogMs): void => {
    const passedMs = Math.max(0, nowMs - lastMs);
    lastMs = Math.max(lastMs, nowMs);
    if (hashesPerSecond === null) return;

    const capacity = Math.max(1, (hashesPerSecond * keptMs) / 1000);
    tokens = Math.min(capacity, tokens + (hashesPerSecond * passedMs) / 1000);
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
    unspentMs(nowMs) {
      refill(nowMs);
      return hashesPerSecond === null ? 0 : (1000 * tokens) / hashesPerSecond;
    },
    dropBacklog: (nowMs) => refill(nowMs, lateMs),
    setRate(rate, nowMs) {
      if (rate === hashesPerSecond) return;
      refill(nowMs);
      hashesPerSecond = rate;
      tokens = 0;
    },
  };
}
