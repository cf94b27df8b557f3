/** The home's cumulative solar output by quarter-hour, from its own reports. It is not on the chain. */
import { appendFileSync, existsSync } from 'node:fs';
import type { HomeFigures } from '../../../home/metering/home-link.ts';
import { writeFileAtomic } from '../../../platform/files/atomic-write.ts';
import { requireFolder } from '../../../platform/files/folder-watch.ts';
import { MAX_BYTES, readTextFile } from '../../../platform/files/read-file.ts';
import { DAY_MS, QUARTER_MS } from '../../../platform/util/time.ts';

/** `atMs` is UTC ms of the calendar. */
interface SolarSample {
  readonly atMs: number;
  readonly pvWh: number;
}

/** Covers the current month, plus a margin. */
const KEEP_MS = 40 * DAY_MS;
/** How far a device's clock may run ahead of the node's. */
const MAX_AHEAD_MS = 5 * 60_000;

const lineOf = ({ atMs, pvWh }: SolarSample): string => `[${atMs},${pvWh}]\n`;

/** Oldest first. A line that a crash cut short is skipped: the counter is cumulative, so no energy is lost. */
export function readSolarLog(path: string): SolarSample[] {
  if (!existsSync(path)) return [];
  const lines = readTextFile(path, MAX_BYTES.records).matchAll(/\[(\d+),(\d+)\]/g);

  const samples: SolarSample[] = [];
  for (const [, time, energy] of lines) {
    const sample = { atMs: Number(time), pvWh: Number(energy) };

    // If the clock was corrected backwards, the samples ahead of it would look like a reset of the counter: drop them.
    // If time jumps back by over 40 days, the clock lost its date instead: keep them.
    const fallMs = (samples.at(-1)?.atMs ?? 0) - sample.atMs;
    while (fallMs < KEEP_MS && (samples.at(-1)?.atMs ?? 0) > sample.atMs) samples.pop();
    samples.push(sample);
  }

  return samples.sort((a, b) => a.atMs - b.atMs);
}

/**
 * Returns a listener that appends the first report of each quarter-hour, and prunes the file daily. It ignores reports
 * from the future and those older than the newest sample. A report without `pvWh`, from a sleeping inverter, repeats
 * the last value. `nowMs` is the node's clock on the calendar.
 */
export function createSolarLog(
  path: string,
  nowMs: () => number,
): (report: Pick<HomeFigures, 'atMs' | 'pvWh'>) => void {
  let last: SolarSample | undefined;
  let shownWh: number | undefined;

  return ({ atMs, pvWh }) => {
    const limitMs = nowMs() + MAX_AHEAD_MS;
    if (atMs > limitMs) return;

    // Samples ahead of the clock are kept, since the clock itself may be wrong, but they do not block new reports.
    if (last === undefined || last.atMs > limitMs || atMs - last.atMs > DAY_MS)
      last = readSolarLog(path).findLast((sample) => sample.atMs <= limitMs);
    shownWh = pvWh ?? shownWh ?? last?.pvWh;
    if (shownWh === undefined) return;

    const report = { atMs, pvWh: shownWh };
    const startsNew = (periodMs: number): boolean =>
      last === undefined || Math.floor(atMs / periodMs) > Math.floor(last.atMs / periodMs);
    if (!startsNew(QUARTER_MS)) return;

    const isNewDay = startsNew(DAY_MS);
    last = report;
    requireFolder(path);
    if (!isNewDay) return appendFileSync(path, lineOf(report), { mode: 0o600 });

    const oldestMs = Math.min(nowMs(), report.atMs) - KEEP_MS;
    const kept = readSolarLog(path).filter((sample) => sample.atMs > oldestMs);
    writeFileAtomic(path, [...kept, report].map(lineOf).join(''), { mode: 0o600 });
  };
}

/** Null without a report in the quarter-hour after each end, or if the counter was reset in between. */
export function solarWh(samples: readonly SolarSample[], fromMs: number, untilMs: number): number | null {
  const [first, last] = [fromMs, untilMs].map((ms) =>
    samples.findIndex(({ atMs }) => atMs >= ms && atMs < ms + QUARTER_MS),
  ) as [number, number];
  if (first < 0 || last < 0) return null;

  const counters = samples.slice(first, last + 1).map(({ pvWh }) => pvWh);
  const wasReset = counters.some((wh, i) => i > 0 && wh < counters[i - 1]!);
  return wasReset ? null : counters.at(-1)! - counters[0]!;
}
