/**
 * Lets root act for the user who owns a folder. The effective ids change for the length of one synchronous action, so
 * the system checks every path, links included, as it would for that user. A `chown` afterwards would instead give away
 * whatever a link leads to.
 */
import { realpathSync, statSync } from 'node:fs';
import { userInfo } from 'node:os';
import { shellWord } from '../util/shell-word.ts';

/** The group "nogroup". */
const NO_GROUP = 65_534;

/** The system refuses in a container without capabilities. */
const FIXED_IDS = ['EPERM', 'EINVAL', 'ERR_WORKER_UNSUPPORTED_OPERATION'];

export interface Owner {
  readonly uid: number;
  readonly gid: number;
  /** Null: the user database has no entry, as for a container's user. */
  readonly login: string | null;
  /** False where root may not change its ids. `login` is then unknown. */
  readonly canAct: boolean;
}

const codeOf = (error: unknown): string => (error as NodeJS.ErrnoException).code ?? '';

export const isDenied = (error: unknown): boolean => ['EACCES', 'EPERM'].includes(codeOf(error));

/** The effective user's entry in the user database; null if there is none. */
export function readAccount(): { username: string; gid: number; homedir: string } | null {
  try {
    return userInfo();
  } catch (error) {
    if (codeOf(error) !== 'ERR_SYSTEM_ERROR') throw error;
    return null;
  }
}

/** Null if the system refuses a path: it is missing, loops or is out of this user's reach. */
export function statIfReachable(path: string) {
  try {
    return statSync(path);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).syscall === undefined) throw error;
    return null;
  }
}

/** The folder's owner, if this process is root and the folder belongs to another user. */
export function findOtherOwner(dir: string): Owner | null {
  if (process.geteuid?.() !== 0) return null;

  const stats = statIfReachable(dir);
  if (stats === null || stats.uid === 0 || !stats.isDirectory()) return null;

  // `install -d -o USER` leaves a folder in root's group, whose rights that user lacks.
  const unlisted = { uid: stats.uid, gid: stats.gid || NO_GROUP, login: null };
  try {
    // Changing the groups takes another capability than changing the user, so both are tried.
    const account = actAs({ ...unlisted, canAct: true }, readAccount);
    return { ...unlisted, ...(account && { gid: account.gid, login: account.username }), canAct: true };
  } catch (error) {
    if (!FIXED_IDS.includes(codeOf(error))) throw error;
    return { ...unlisted, canAct: false };
  }
}

/** The action must be synchronous, because the ids are those of the whole process. */
export function actAs<T>({ uid, gid, login }: Owner, action: () => T): T {
  const ownGid = process.getegid!();
  const ownGroups = process.getgroups!();
  // Node's type declarations lack `initgroups`.
  const { initgroups } = process as unknown as { initgroups(user: string, gid: number): void };

  if (login === null) process.setgroups!([gid]);
  else initgroups(login, gid);
  try {
    process.setegid!(gid);
    process.seteuid!(uid);
    return action();
  } finally {
    process.seteuid!(0);
    process.setegid!(ownGid);
    process.setgroups!(ownGroups);
  }
}

/** Whether the folders above `dir` let the owner pass. Those of a container's volume, seen from the host, do not. */
export function canReach(owner: Owner, dir: string): boolean {
  return owner.canAct && actAs(owner, () => statIfReachable(dir) !== null);
}

/** A user as `chown` takes it: the name of root or of the effective user, and otherwise the number. */
export function nameUser(uid: number): string {
  if (uid === 0) return 'root';
  return (uid === process.geteuid?.() ? readAccount()?.username : undefined) ?? String(uid);
}

export const nameOwner = ({ login, uid }: Owner): string => login ?? String(uid);

/** The command that gives an existing folder to a user. `chown -R` would not enter a link to the folder. */
export function formatChown(user: string, dir: string): string {
  return `chown -R ${shellWord(user)} ${shellWord(realpathSync(dir))}`;
}
