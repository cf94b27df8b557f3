/** A log file of bounded size. */
import { lstatSync, renameSync } from 'node:fs';
import { type DestinationStream, pino } from 'pino';

const MAX_LOG_BYTES = 32 * 1024 * 1024;
const CHECKS_PER_FILE = 64;

/** A full file is renamed to `<path>.1`. Links and devices are not rotated. Writes are synchronous. */
export function openRotatingFile(path: string, maxBytes = MAX_LOG_BYTES): DestinationStream {
  const file = pino.destination({ dest: path, sync: true, mkdir: true });
  let uncheckedBytes = maxBytes;
  function rotateIfFull(): void {
    // The size is read, not counted: logrotate may truncate the file too.
    const stats = lstatSync(path, { throwIfNoEntry: false });
    if (!stats?.isFile() || stats.size < maxBytes) return;
    renameSync(path, `${path}.1`);
    file.reopen();
  }
  return {
    write(line) {
      if (uncheckedBytes >= maxBytes / CHECKS_PER_FILE) {
        uncheckedBytes = 0;
        try {
          rotateIfFull();
        } catch (error) {
          process.emitWarning(`cannot rotate ${path}: ${(error as Error).message}`);
        }
      }
      uncheckedBytes += line.length;
      file.write(line);
    },
  };
}
