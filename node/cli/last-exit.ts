/** Finds in a stopped node's log the error that ended it. */

import { createLineReader, describeBugHeight, parseLogLine } from '../../testnet/launcher/log-lines.ts';
import { dataFolder } from '../inputs/config/data-folder.ts';
import { readLastStart } from '../inputs/config/last-start.ts';
import { statIfReachable } from '../platform/files/folder-owner.ts';
import { findRefusal, READ } from '../platform/files/path-access.ts';
import { formatLocalTime } from '../platform/time/local-time.ts';

const TAIL_BYTES = 262_144;

/** Two lines: the error, and its remedy. Null if the node has logged none since its last successful start. */
export function describeLastExit(dataDir: string): string | null {
  const folder = dataFolder(dataDir);
  const stats = statIfReachable(folder.log);
  if (!stats?.isFile() || findRefusal(folder.log, stats, READ) !== null) return null;

  // An older release has left no record of its start, except in the log.
  const lines = createLineReader(folder.log, TAIL_BYTES)
    .read()
    .map((text) => parseLogLine('', text));
  const sinceMs = readLastStart(folder)?.startedMs ?? 0;
  const errors = lines
    .slice(lines.findLastIndex(({ message }) => message === 'node is up') + 1)
    .filter(({ level, timeMs }) => level === 'fatal' && timeMs >= sinceMs)
    .map(({ timeMs, message, fields }) => ({
      timeMs,
      isOfStart: message === 'the node cannot start',
      place: describeBugHeight(fields),
      err: (fields.err ?? { message }) as Partial<Record<'message' | 'code' | 'remedy', string>>,
    }))
    // A refused second start says nothing about the node that ran.
    .filter(({ err }) => err.code !== 'STORE_LOCKED');

  // The first error of a run causes any later ones.
  const fatal = errors.findLast(({ isOfStart }) => isOfStart) ?? errors[0];
  if (fatal === undefined) return null;

  const { message, code, remedy = 'read its log: wattmesh logs' } = fatal.err;
  const time = `${formatLocalTime(fatal.timeMs, 'UTC', 'second')} UTC`;
  return `its last error, at ${time}: ${message}${code ? ` (${code})` : ''}${fatal.place}\n${remedy}`;
}
