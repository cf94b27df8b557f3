/** Deletes the readings folder with its lock and recovery copies, also behind a symbolic link. */
import { existsSync, lstatSync, readdirSync, rmdirSync, rmSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { followLinks } from '../../platform/files/atomic-write.ts';
import { WattmeshError } from '../../platform/util/errors.ts';

const STORE_FILE = /^(?:CURRENT|LOCK|LOG(?:\.old)?|MANIFEST-\d+|\d{6,}\.(?:log|ldb|sst|dbtmp))$/;

function siblingsOf(dir: string): string[] {
  const parent = dirname(dir);
  const base = basename(dir);
  return (existsSync(parent) ? readdirSync(parent) : [])
    .filter(
      (name) => name.startsWith(base) && /^\.(lock|rebuilt|damaged(-\d+)?)$/.test(name.slice(base.length)),
    )
    .map((name) => join(parent, name));
}

/** A folder outside the data folder may hold the user's own files too. LevelDB's repair moves files to `lost`. */
function emptyStore(dir: string): void {
  for (const name of readdirSync(dir)) {
    if (STORE_FILE.test(name)) rmSync(join(dir, name));
    else if (name === 'lost') removeStore(join(dir, name));
  }
}

function removeStore(dir: string): void {
  if (!lstatSync(dir).isDirectory()) return;
  emptyStore(dir);
  if (readdirSync(dir).length === 0) rmdirSync(dir);
}

/** A link's target folder stays, as it may be a mount point. Throws DATA_NOT_FOUND if the target is missing. */
export function deleteReadings(dir: string): void {
  if (lstatSync(dir, { throwIfNoEntry: false })?.isSymbolicLink()) {
    const target = followLinks(dir);
    const copies = siblingsOf(target);
    if (existsSync(target)) emptyStore(target);
    else if (copies.length === 0) {
      throw new WattmeshError({
        code: 'DATA_NOT_FOUND',
        message: `${dir} links to ${target}, which does not exist; nothing was deleted`,
        remedy: 'mount the disk that holds the readings, or remove the link',
      });
    }

    for (const copy of copies) removeStore(copy);
  }

  for (const path of [...siblingsOf(dir), dir]) rmSync(path, { recursive: true, force: true });
}
