/** A log file of bounded size, whose failures never stop its writer. */
import { closeSync, fstatSync, lstatSync, openSync, renameSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import type { DestinationStream } from 'pino';
import { appendFileAtomic } from '../files/atomic-write.ts';
import { checkFolder, createFolder } from '../files/folder-watch.ts';

const MAX_LOG_BYTES = 32 * 1024 * 1024;
const CHECKS_PER_FILE = 64;

/** Builds the line that stands in for dropped ones. */
type FormatGap = (message: string, droppedLines: number) => string;

/** Throws if the path cannot be opened. */
function openAppender(path: string): (text: string) => void {
  createFolder(dirname(path));
  const fd = openSync(path, 'a');

  // A pipe stays open, because its reader ends when it is closed.
  if (!fstatSync(fd).isFile()) return (text) => writeFileSync(fd, text);

  // A file is opened for each line, so that a moved one begins again and a deleted one frees its space.
  closeSync(fd);
  return (text) => appendFileAtomic(path, text);
}

function rotateIfFull(path: string, maxBytes: number): void {
  try {
    // The size is read, not counted: logrotate may truncate the file too.
    const stats = lstatSync(path, { throwIfNoEntry: false });
    if (stats?.isFile() && stats.size >= maxBytes) renameSync(path, `${path}.1`);
  } catch (error) {
    process.emitWarning(`cannot rotate ${path}: ${(error as Error).message}`);
  }
}

/**
 * A full file is renamed to `<path>.1`. Links and devices are not rotated. Writes are synchronous. Lines that cannot be
 * written are dropped, and their number precedes the next one that can.
 */
export function openRotatingFile(
  path: string,
  formatGap: FormatGap,
  maxBytes = MAX_LOG_BYTES,
): DestinationStream {
  const append = openAppender(path);
  let uncheckedBytes = maxBytes;
  let dropped = 0;
  let cause = '';

  function describeGap(): string {
    if (dropped === 0) return '';
    return formatGap(
      `${dropped} log ${dropped === 1 ? 'line was' : 'lines were'} dropped: ${cause}`,
      dropped,
    );
  }

  return {
    write(line) {
      if (uncheckedBytes >= maxBytes / CHECKS_PER_FILE && checkFolder(path) === null) {
        uncheckedBytes = 0;
        rotateIfFull(path, maxBytes);
      }
      uncheckedBytes += line.length;

      try {
        append(describeGap() + line);
        dropped = 0;
      } catch (error) {
        dropped += 1;
        cause = (error as Error).message;
      }
    },
  };
}
