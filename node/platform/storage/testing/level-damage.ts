/** Helpers that corrupt the files of a closed LevelDB. */
import { readdir, readFile, rm, stat, truncate, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { assert } from '../../util/errors.ts';
import { repairDb } from '../level-walk.ts';

export const TABLE = /\.ldb$/;
export const LOG = /\.log$/;
export const MANIFEST = /^MANIFEST-/;

/** The path of the matching file with the highest number. */
export async function newestFile(data: string, pattern: RegExp): Promise<string> {
  const name = (await readdir(data)).sort().findLast((entry) => pattern.test(entry));
  assert(name !== undefined, `${data} holds a file that matches ${pattern}`);
  return join(data, name);
}

export async function flipMiddleBit(path: string): Promise<void> {
  const bytes = await readFile(path);
  bytes[bytes.length >> 1]! ^= 4;
  await writeFile(path, bytes);
}

/** Salvages as earlier versions did, which turns the log into a table with a Snappy-compressed index. */
export async function repairInPlace(data: string): Promise<void> {
  await rm(join(data, 'CURRENT'));
  await repairDb(data);
  await rm(join(data, 'lost'), { recursive: true });
  const table = await readFile(await newestFile(data, TABLE));
  // The type byte of the index precedes its checksum and the footer.
  assert(table.at(-48 - 5) === 1, 'the store is large enough for a compressed index');
}

/** Damage that leaves every record in the folder. */
export const METADATA_DAMAGE: Record<string, (data: string) => Promise<void>> = {
  'CURRENT is missing': (data) => rm(join(data, 'CURRENT')),
  'CURRENT is empty': (data) => truncate(join(data, 'CURRENT')),
  'CURRENT is garbage': (data) => writeFile(join(data, 'CURRENT'), 'nonsense\n'),
  'the manifest is missing': async (data) => rm(await newestFile(data, MANIFEST)),
  'the manifest has a flipped bit': async (data) => flipMiddleBit(await newestFile(data, MANIFEST)),
  'the manifest is truncated': async (data) => {
    const path = await newestFile(data, MANIFEST);
    await truncate(path, (await stat(path)).size - 3);
  },
};
