import { execFileSync } from 'node:child_process';

/** Fills or frees the disk for one process, with a file size limit. It needs Linux, but no privilege. */
export function setDiskFull(isFull: boolean, pid = process.pid): void {
  execFileSync('prlimit', [`--pid=${pid}`, `--fsize=${isFull ? 0 : 'unlimited'}:`]);
}
