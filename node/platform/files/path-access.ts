/** Tests what the effective user may do with a path, without changing it. */
import { accessSync, closeSync, constants, mkdtempSync, openSync, rmdirSync, type Stats } from 'node:fs';
import { join } from 'node:path';

export const { R_OK: READ, W_OK: WRITE, X_OK: ENTER } = constants;

function allowsByMode({ mode, uid, gid }: Stats, rights: number): boolean {
  const shift = uid === process.geteuid!() ? 6 : process.getgroups!().includes(gid) ? 3 : 0;
  return ((mode >> shift) & rights) === rights;
}

/** Throws if the system refuses. An access control list may allow more than the mode shows. */
function tryAccess(path: string, stats: Stats, rights: number): void {
  const isWritten = (rights & WRITE) !== 0;
  if (!stats.isDirectory()) {
    closeSync(openSync(path, (isWritten ? constants.O_RDWR : constants.O_RDONLY) | constants.O_NONBLOCK));
    return;
  }

  if (!isWritten || (rights & READ) !== 0) closeSync(openSync(`${path}/.`, 'r'));
  if (isWritten) rmdirSync(mkdtempSync(join(path, '.probe-')));
}

/** The system's code for a refusal, such as EACCES or EROFS; null if the rights are granted. */
export function findRefusal(path: string, stats: Stats, rights: number): string | null {
  try {
    accessSync(path, rights);
    // `access` has tested the real user, who is root while root acts for a folder's owner.
    if (process.geteuid?.() !== process.getuid?.() && !allowsByMode(stats, rights))
      tryAccess(path, stats, rights);
    return null;
  } catch (error) {
    const { code, syscall } = error as NodeJS.ErrnoException;
    if (code === undefined || syscall === undefined) throw error;
    return code;
  }
}
