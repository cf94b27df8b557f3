/** Folders that only their owner can enter. */
import { chmodSync, type Stats, statSync } from 'node:fs';
import { readAccount, statIfReachable } from './folder-owner.ts';
import { createFolder } from './folder-watch.ts';

const STICKY = 0o1000;

/** Creates or restricts a folder. One of another user, such as the root of a mounted volume, keeps its mode. */
export function makePrivateFolder(path: string): void {
  createFolder(path);
  if (statSync(path).uid === process.geteuid?.()) chmodSync(path, 0o700);
}

/** Whether the mode gives other users any access. Windows reports the same mode for every user. */
export function isOpenToOthers(path: string): boolean {
  return process.platform !== 'win32' && ((statIfReachable(path)?.mode ?? 0) & 0o077) !== 0;
}

/** The user database and the environment may name different folders, and a container's user may be in neither. */
function listHomeFolders(): string[] {
  return [process.env.HOME, readAccount()?.homedir].filter((path) => path !== undefined);
}

/** Other programs rely on the mode of a home folder, of the root, and of a sticky folder such as /tmp. */
function isSharedFolder({ dev, ino, mode }: Stats): boolean {
  const known = ['/', ...listHomeFolders()].map(statIfReachable);
  return (mode & STICKY) !== 0 || known.some((folder) => folder?.dev === dev && folder.ino === ino);
}

/**
 * Takes other users' access to a file or folder away, if this user owns it and it is no shared folder. It never fails
 * for a path that stays open; `isOpenToOthers` tells of that.
 */
export function restrictToOwner(path: string): void {
  const stats = statIfReachable(path);
  if (stats === null || stats.uid !== process.geteuid?.()) return;
  if (!isOpenToOthers(path) || isSharedFolder(stats)) return;

  try {
    chmodSync(path, stats.mode & 0o700);
  } catch (error) {
    // FAT, some container mounts and read-only file systems refuse it.
    if ((error as NodeJS.ErrnoException).syscall === undefined) throw error;
  }
}
