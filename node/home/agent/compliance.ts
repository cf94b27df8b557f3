/** Detects a battery that ignores set-points, and pauses its trading. */

/** Trading pauses at this miss count. Each followed set-point decrements the count. */
const MAX_MISSES = 3;
/** The first pause lasts an hour and each further one twice as long, so a short fault costs little. */
const MAX_PAUSE_HOURS = 24;
/** Probation lapses this long after a pause, if nothing has tested the battery. */
const PROBATION_HOURS = 7 * 24;

export interface Compliance {
  /** The charge after a step: as measured, with the set-point followed, and without it. */
  check(step: number, chargeWh: { measured: number; followed: number; ignored: number }): void;
  /** The first step in which the battery may trade again. */
  pausedUntil(): number;
  /** True from the start of a pause until a set-point is followed. */
  isOnProbation(step: number): boolean;
}

/** Steps are accumulated until their set-points amount to `resolutionWh`, which the charge sensor must resolve. */
export function createCompliance(stepsPerHour: number, resolutionWh: number): Compliance {
  let askedWh = 0;
  let movedWh = 0;
  let misses = 0;
  let pauseHours = 0;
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
        if (misses === 0) pauseHours = 0;
        return;
      }

      misses = Math.min(MAX_MISSES, misses + 1);
      if (misses < MAX_MISSES) return;
      pauseHours = Math.min(MAX_PAUSE_HOURS, Math.max(1, 2 * pauseHours));
      pausedUntil = step + 1 + Math.ceil(pauseHours * stepsPerHour);
    },
    pausedUntil: () => pausedUntil,
    isOnProbation: (step) => misses === MAX_MISSES && step < pausedUntil + PROBATION_HOURS * stepsPerHour,
  };
}
