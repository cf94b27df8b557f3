/** Infers period lengths from start times alone, distinguishing a change of resolution from missing rows. */
import { HOUR_MS, QUARTER_MS } from '../../platform/util/time.ts';

/** A resolution holds for whole days, the shortest of which has 23 hours. */
const MIN_RUN_HOURS = 23;

/** The length of the period at each start: 15, 30 or 60 minutes. The starts may be in any order. */
export function inferLengths(starts: readonly number[]): (startMs: number) => number {
  if (starts.every((startMs) => (startMs - starts[0]!) % HOUR_MS === 0)) return () => HOUR_MS;
  const hourOf = (startMs: number) => Math.floor(startMs / HOUR_MS);
  const lengths = new Map<number, number>();
  for (const startMs of starts.toSorted((a, b) => a - b)) {
    const longest = [HOUR_MS, HOUR_MS / 2].find((lengthMs) => startMs % lengthMs === 0) ?? QUARTER_MS;
    lengths.set(hourOf(startMs), Math.min(longest, lengths.get(hourOf(startMs)) ?? HOUR_MS));
  }
  const runs: { lengthMs: number; hours: number[] }[] = [];
  for (const [hour, lengthMs] of lengths) {
    if (runs.at(-1)?.lengthMs === lengthMs) runs.at(-1)!.hours.push(hour);
    else runs.push({ lengthMs, hours: [hour] });
  }
  for (const [i, run] of runs.entries()) {
    const isAtEdge = i === 0 || i === runs.length - 1;
    const isOwnResolution =
      run.hours.length >= (isAtEdge ? 2 : MIN_RUN_HOURS) || (i === 0 && run.lengthMs === HOUR_MS);
    if (isOwnResolution) continue;
    run.lengthMs = Math.min(run.lengthMs, (runs[i - 1] ?? runs[i + 1] ?? run).lengthMs);
    for (const hour of run.hours) lengths.set(hour, run.lengthMs);
  }
  return (startMs) => lengths.get(hourOf(startMs))!;
}
