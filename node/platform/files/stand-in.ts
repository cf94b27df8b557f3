/**
 * Lets root write for a folder's owner without taking that user's ids. Root enters a folder, checks that it is the
 * owner's, and then uses only single names in it. The working directory stays the checked folder even if the owner swaps
 * a part of its path for a link. What root creates there, it gives to the owner before anything can replace it.
 */
import {
  chownSync,
  existsSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  realpathSync,
  rmSync,
  statSync,
} from 'node:fs';
import { basename, dirname, join, resolve, sep } from 'node:path';

export interface Ids {
  readonly uid: number;
  readonly gid: number;
}

/** Like the process's ids, this holds for the length of one synchronous action. */
let current: { readonly owner: Ids; readonly realRoot: string } | null = null;

/** Runs writes that use `atEntry`, as `writeFileAtomic` does. They fail with EACCES where a link could mislead root. */
export function standIn<T>(owner: Ids, root: string, action: () => T): T {
  const outer = current;
  current = { owner, realRoot: realpathSync(root) };
  try {
    return action();
  } finally {
    current = outer;
  }
}

const refuse = (): Error =>
  Object.assign(new Error('it is a link, or lies in a folder of another user'), { code: 'EACCES' });

/** Usually passes `path` on. While root stands in, it passes a name in the working directory, and the owner. */
export function atEntry<T>(path: string, action: (entry: string, owner: Ids | null) => T): T {
  if (current === null) return action(path, null);

  const { owner, realRoot } = current;
  const startDir = process.cwd();
  const name = basename(resolve(path));
  try {
    process.chdir(dirname(resolve(path)));
    const isOwners = (process.cwd() + sep).startsWith(realRoot + sep) && statSync('.').uid === owner.uid;
    if (!isOwners || lstatSync(name, { throwIfNoEntry: false })?.isSymbolicLink()) throw refuse();

    return action(name, owner);
  } catch (error) {
    throw Object.assign(error as Error, { path });
  } finally {
    process.chdir(startDir);
  }
}

/** Runs a change of a file's owner or mode. FAT and some container mounts have neither. */
export function changeIfSupported(change: () => void): void {
  try {
    change();
  } catch (error) {
    if (!['EPERM', 'EINVAL', 'ENOTSUP', 'ENOSYS'].includes((error as NodeJS.ErrnoException).code ?? ''))
      throw error;
  }
}

/** Creates a folder with its parents. */
export function makeFolders(path: string, mode = 0o777): void {
  if (current === null) return void mkdirSync(path, { recursive: true, mode });
  if (existsSync(path)) return;

  makeFolders(dirname(path), mode);
  atEntry(path, (name, owner) => {
    const expected = join(process.cwd(), name);
    mkdirSync(name, { mode });
    process.chdir(name);

    // The owner may have put a link, or another folder of root's, in its place.
    if (process.cwd() !== expected || readdirSync('.').length > 0) throw refuse();
    changeIfSupported(() => chownSync('.', owner!.uid, owner!.gid));
  });
}

export const removeFile = (path: string): void => atEntry(path, (entry) => rmSync(entry));
