/** Decides which end of its interval a timestamp marks when neither a heading nor the layout says so. */
import { formatTimeOfDay } from '../../platform/time/local-time.ts';
import { offsetMsAt } from '../../platform/time/time-zone.ts';
import { DAY_MS, HOUR_MS } from '../../platform/util/time.ts';
import { timeOfDay } from './daylight.ts';
import type { Column, ProfileFile, Stamp } from './file.ts';
import { formOf, stampByRegister } from './relations.ts';
import { usualDistance } from './timeline.ts';

const MAX_COMPARED = 12;

function byRegister(file: ProfileFile, columns: readonly Column[]): Stamp | undefined {
  const some = columns.slice(0, MAX_COMPARED);
  for (const register of some.filter((column) => formOf(file, column) === 'register')) {
    for (const values of some) {
      if (values.timeline !== register.timeline || formOf(file, values) === 'register') continue;
      const marks = stampByRegister(register, values);
      if (marks === undefined) continue;
      const when = marks === 'end' ? 'up to' : 'after';
      return {
        marks,
        reason: `"${values.name}" is the increase of "${register.name}" ${when} each timestamp`,
      };
    }
  }
  return undefined;
}

const clockText = (ms: number): string => formatTimeOfDay(ms, 'UTC');

/** Downloads cover whole days: starts run from 00:00 to 23:45, and ends from 00:15 to 00:00. */
function byEdges(firstMs: number, lastMs: number, stepMs: number): Stamp & { votes: number } {
  const reason = `the rows run from ${clockText(firstMs)} to ${clockText(lastMs)}`;
  const starts = Number(firstMs === 0) + Number(lastMs === DAY_MS - stepMs);
  const ends = Number(firstMs === stepMs) + Number(lastMs === 0);
  if (starts > 0 && ends === 0) return { marks: 'start', reason, votes: starts };
  // Both midnights are present, so one row is extra. This outweighs a single matching edge in another time zone.
  if (firstMs === 0 && lastMs === 0) return { marks: 'unknown', reason, votes: 1.5 };
  // One edge alone may be chance: one hour in twelve fits, and a cut at midnight often includes it.
  const isEnd = starts === 0 && (ends === 2 || (ends === 1 && stepMs < HOUR_MS && firstMs < HOUR_MS));
  if (isEnd) return { marks: 'end', reason, votes: ends };
  const marks = starts === 0 ? byFullHours(firstMs, lastMs, stepMs) : 'unknown';
  return { marks, reason, votes: marks === 'unknown' ? 0 : 1 };
}

/** In UTC, the whole days of another zone start on some full hour. A clock change adds or removes one. */
function byFullHours(firstMs: number, lastMs: number, stepMs: number): Stamp['marks'] {
  const spareMs = timeOfDay(lastMs + stepMs - firstMs + HOUR_MS);
  if (stepMs >= HOUR_MS || spareMs % HOUR_MS !== 0 || spareMs > 2 * HOUR_MS) return 'unknown';
  if (firstMs % HOUR_MS === 0) return 'start';
  return lastMs % HOUR_MS === 0 ? 'end' : 'unknown';
}

/** The first and last time with a row, and with a value, each on the file's own clock and on the local one. */
function edgeVerdicts(file: ProfileFile, columns: readonly Column[]) {
  const { timeline } = columns.reduce((a, b) =>
    b.timeline.startMs.length > a.timeline.startMs.length ? b : a,
  );
  const stepMs = usualDistance([...timeline.startMs]);
  return [false, true].flatMap((needsValue) => {
    const edges = columns
      .flatMap(({ timeline: { startMs, offsetsMs }, values }) => {
        const counts = (_: number, i: number) =>
          !needsValue || (values instanceof Float64Array && !Number.isNaN(values[i]));
        const indexes = [startMs.findIndex(counts), startMs.findLastIndex(counts)];
        return indexes.flatMap((i, k) => (i < 0 ? [] : { utcMs: startMs[i]!, offsetMs: offsetsMs[k]! }));
      })
      .sort((a, b) => a.utcMs - b.utcMs);
    if (edges.length === 0) return [];
    const ends = [edges[0]!, edges.at(-1)!];
    return [
      ends.map(({ utcMs, offsetMs }) => timeOfDay(utcMs + offsetMs)),
      ends.map(({ utcMs }) => timeOfDay(utcMs + offsetMsAt(utcMs, file.localZone))),
    ].map(([firstMs, lastMs]) => byEdges(firstMs!, lastMs!, stepMs));
  });
}

/** The timelines of `file` must take the stamps as starts. */
export function inferStamp(file: ProfileFile, timeHeading: string): Stamp {
  const energy = file.columns.filter(({ role }) => role !== 'other');
  const columns = energy.length > 0 ? energy : file.columns;
  const proven = byRegister(file, columns);
  if (proven !== undefined) return proven;
  const verdicts = edgeVerdicts(file, columns);
  const { marks, reason } = verdicts.reduce(
    (best, next) => (next.votes > best.votes ? next : best),
    verdicts[0] ?? byEdges(1, 1, 0),
  );
  // An hour is labelled by its start time.
  const namesHour = /(?<![a-z])hour(?![a-z])/i.test(timeHeading);
  return marks === 'unknown' && namesHour
    ? { marks: 'start', reason: `"${timeHeading}" names the hours themselves` }
    : { marks, reason };
}
