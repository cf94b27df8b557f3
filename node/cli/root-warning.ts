/** Warns root of files that would lock a data folder's own user out. */
import { lstatSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { findDataFolder } from '../daemon/setup/as-owner.ts';
import { findOtherOwner, formatChown, nameOwner } from '../platform/files/folder-owner.ts';
import { printCommand, printWarning } from './output.ts';
import { defaultDataDir } from './paths.ts';
import { findSelectedFolder } from './selection.ts';

/** Linux stamps files with the time of its last tick, and ticks at least 100 times a second. */
const FILE_CLOCK_LAG_MS = 20;

/** Prints nothing unless this is root in another user's folder. */
export function warnOfRoot(dataDir: string): void {
  const owner = findOtherOwner(dataDir);
  if (owner === null) return;

  const user = nameOwner(owner);
  printWarning(
    `${dataDir} belongs to user ${user}, who may be unable to open what root writes there. Before that user starts the node, run:`,
  );
  printCommand(formatChown(user, dataDir));
}

/** Follows no link. */
function hasNewRootFile(path: string, sinceMs: number): boolean {
  try {
    const stats = lstatSync(path);
    if (stats.uid === 0 && stats.ctimeMs >= sinceMs) return true;
    return stats.isDirectory() && readdirSync(path).some((name) => hasNewRootFile(join(path, name), sinceMs));
  } catch (error) {
    // A running node deletes files meanwhile, and a network share may refuse root. Neither is this command's work.
    if ((error as NodeJS.ErrnoException).syscall === undefined) throw error;
    return false;
  }
}

/** The data folders with new files of root's, of those that a command selected or that hold a path among its words. */
function listChangedFolders(argv: readonly string[], startMs: number): string[] {
  const words = argv.map((word) => word.replace(/^--[\w-]+=/, ''));
  const paths = [findSelectedFolder() ?? defaultDataDir(), ...words];
  return [...new Set(paths.flatMap((path) => findDataFolder(path) ?? []))].filter(
    (dir) => findOtherOwner(dir) !== null && hasNewRootFile(`${dir}/`, startMs),
  );
}

/** Never throws: the command has ended, and its exit code must stay true. */
export function warnOfRootFiles(argv: readonly string[], startMs: number): void {
  try {
    for (const dir of listChangedFolders(argv, startMs - FILE_CLOCK_LAG_MS)) warnOfRoot(dir);
  } catch (error) {
    printWarning(
      `cannot tell whether root has left files in another user's folder: ${(error as Error).message}`,
    );
  }
}
