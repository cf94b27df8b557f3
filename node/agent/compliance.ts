/** Detects a battery that ignores set-points, and pauses its trading. */

/** Trading pauses at this miss count. Each followed set-point decrements the count. */
const MAX_MISSES = 3;
const MAX_PAUSE_DAYS = 32;

export interface Compliance {
  /** The charge after a step: as measured, with the set-point followed, and without it. */
  check(step: number, chargeWh: { measured: number; followed: number; ignored: number }): void;
  /** The first step in which the battery may trade again. */
  pausedUntil(): number;
  /** True after a pause, until a set-point is followed. */
  isOnProbation(): boolean;
}

/** Steps are accumulated until their set-points amount to `resolutionWh`, which the charge sensor must resolve. */
export function createCompliance(stepsPerDay: number, resolutionWh: number): Compliance {
  let askedWh = 0;
  let movedWh = 0;
  let misses = 0;
  let pauseDays = 0;
  let pausedUntil = 0;
  return {
    check(step, { measured, followed, ignored }) {
      if (step < pausedUntil) return;
      askedWh += Math.abs(followed - ignored);
      movedWh += Math.sign(followed - ignored) * (measured - ignored);
      if (askedWh < resolutionWh) return;
      const isFollowed = 2 * movedWh >= askedWh;
      askedWh = 0;
      movedWh = 0;
      if (isFollowed) {
        misses = Math.max(0, misses - 1);
        if (misses === 0) pauseDays = 0;
        return;
      }
      misses = Math.min(MAX_MISSES, misses + 1);
      if (misses < MAX_MISSES) return;
      pauseDays = Math.min(MAX_PAUSE_DAYS, Math.max(1, 2 * pauseDays));
      pausedUntil = step + 1 + pauseDays * stepsPerDay;
    },
    pausedUntil: () => pausedUntil,
    isOnProbation: () => misses === MAX_MISSES,
  };
}
