/** Folders and files of studies. */
import { mkdirSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { openAtomicFile, writeFileAtomic } from '../../files/atomic-write.ts';
import { WattmeshError } from '../../util/errors.ts';

function outFolderError(path: string, cause: unknown): WattmeshError {
  return new WattmeshError({
    code: 'OUT_FOLDER',
    message: `${path} cannot be written: ${(cause as Error).message}`,
    remedy: 'specify a writable directory, for example --out ./books',
    details: { path },
    cause,
  });
}

/** Makes the folder before any work is done; throws OUT_FOLDER. */
export function makeOutFolder(path: string): string {
  const folder = resolve(path);
  try {
    mkdirSync(folder, { recursive: true });
  } catch (cause) {
    throw outFolderError(folder, cause);
  }
  return folder;
}

/** Replaces files of the same names, sub-folders included; returns their paths. Throws OUT_FOLDER. */
export function writeOutFiles(folder: string, files: Readonly<Record<string, string>>): string[] {
  return Object.entries(files).map(([name, content]) => {
    const path = join(folder, name);
    try {
      mkdirSync(dirname(path), { recursive: true });
      writeFileAtomic(path, content);
    } catch (cause) {
      throw outFolderError(path, cause);
    }
    return path;
  });
}

/** Writes a file piece by piece; it replaces the old one only if `produce` succeeds. Throws OUT_FOLDER. */
export async function streamOutFile<T>(
  path: string,
  produce: (write: (text: string) => void) => Promise<T>,
): Promise<T> {
  const guarded = <R>(action: () => R): R => {
    try {
      return action();
    } catch (cause) {
      throw outFolderError(path, cause);
    }
  };
  const file = guarded(() => openAtomicFile(path));
  try {
    const result = await produce((text) => guarded(() => file.write(text)));
    guarded(file.commit);
    return result;
  } finally {
    file.close();
  }
}

/** JSON with exact integers as decimal text. */
export function jsonText(value: unknown): string {
  const plain = (_: string, entry: unknown) => (typeof entry === 'bigint' ? String(entry) : entry);
  return `${JSON.stringify(value, plain, 2)}\n`;
}
