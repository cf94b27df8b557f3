/** Progress of a long simulation on stderr: one updating line on a terminal, an occasional line in a log. */
import type { StudyProgress } from '../../../lab/studies/savings/types.ts';

const CLEAR_LINE = '\r\u001b[K';

export async function withProgress<T>(
  run: (onProgress: (progress: StudyProgress) => void) => Promise<T>,
  unit = 'step',
): Promise<T> {
  const { stderr } = process;
  const intervalMs = stderr.isTTY ? 500 : 5000;
  let shownMs = performance.now();
  let first: { atMs: number; completedSteps: number } | undefined;
  try {
    return await run(({ completedSteps, steps }) => {
      const nowMs = performance.now();
      // The pace counts from the first report: the warm-up before it takes as long as many steps.
      first ??= { atMs: nowMs, completedSteps };
      const timedSteps = completedSteps - first.completedSteps;
      if (timedSteps <= 0 || completedSteps === steps || nowMs - shownMs < intervalMs) return;

      shownMs = nowMs;
      const seconds = Math.ceil(((nowMs - first.atMs) / 1000 / timedSteps) * (steps - completedSteps));
      const left = seconds < 120 ? `${seconds} s` : `${Math.round(seconds / 60)} min`;
      const text = `${unit} ${completedSteps} of ${steps} (${Math.floor((100 * completedSteps) / steps)} %), about ${left} left`;
      stderr.write(stderr.isTTY ? `${CLEAR_LINE}${text}` : `${text}\n`);
    });
  } finally {
    if (stderr.isTTY) stderr.write(CLEAR_LINE);
  }
}

/** The real and CPU time of a finished run. `startedMs` is from `performance.now()`. */
export function describeDuration(startedMs: number): string {
  const { user, system } = process.cpuUsage();
  return `${((performance.now() - startedMs) / 1000).toFixed(1)} s, ${((user + system) / 1e6).toFixed(1)} s of CPU`;
}
