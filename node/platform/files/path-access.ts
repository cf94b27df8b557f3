/** Tests what the effective user may do with a path, without changing it. */
import { accessSync, closeSync, constants, mkdtempSync, openSync, rmdirSync, type Stats } from 'node:fs';
import { join } from 'node:path';

export const { R_OK: READ, W_OK: WRITE, X_OK: ENTER } = constants;

let judged: number | null = null;

/** The user whose rights `findRefusal` tests. */
export const readJudgedUser = (): number | undefined => judged ?? process.geteuid?.();

/** For root who cannot take a user's ids: during a synchronous action, `findRefusal` goes by the modes for that user. */
export function judgeByModes<T>(uid: number, action: () => T): T {
  const outer = judged;
  judged = uid;
  try {
    return action();
  } finally {
    judged = outer;
  }
}

/** The user's groups are unknown, and the group's bits also show an access control list, so they count as granted. */
function mayAllow({ mode, uid }: Stats, rights: number): boolean {
  return (uid === judged ? [6] : [3, 0]).some((shift) => ((mode >> shift) & rights) === rights);
}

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
  if (judged !== null && !mayAllow(stats, rights)) return 'EACCES';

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
