/** A file beside the community file that says where the books are and how far they reach. It reveals lost entries. */
import { existsSync } from 'node:fs';
import { dirname, relative, resolve } from 'node:path';
import * as z from 'zod';
import { writeFileAtomic } from '../../../platform/files/atomic-write.ts';
import { MAX_BYTES, readTextFile } from '../../../platform/files/read-file.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';

/** By the folder of the books, relative to the file. */
const Bookmarks = z.record(z.string(), z.object({ entries: z.int(), lastNumber: z.string().optional() }));

interface Marked {
  readonly dir: string;
  readonly entries: readonly unknown[];
  readonly bookmarkPath?: string;
}

export const locateBookmark = (communityPath: string): string => `${communityPath}.bookmark`;

const folderKey = (path: string, dir: string): string => relative(dirname(path), dir);

function readBookmarks(path: string): z.infer<typeof Bookmarks> {
  try {
    return existsSync(path) ? Bookmarks.parse(JSON.parse(readTextFile(path, MAX_BYTES.records))) : {};
  } catch (cause) {
    throw new WattmeshError({
      code: 'BILLING_FILE',
      message: `${path} is damaged`,
      remedy: 'delete it; the next booking writes it again',
      cause,
    });
  }
}

export const listMarkedFolders = (path: string): string[] =>
  Object.keys(readBookmarks(path)).map((key) => resolve(dirname(path), key));

/** The entry is already in the journal, so a failure here must not fail the command. */
export function writeBookmark({ dir, entries, bookmarkPath: path }: Marked, lastNumber?: string): void {
  if (path === undefined) return;

  const marks = { ...readBookmarks(path), [folderKey(path, dir)]: { entries: entries.length, lastNumber } };
  try {
    writeFileAtomic(path, `${JSON.stringify(marks, null, 2)}\n`);
  } catch (error) {
    process.stderr.write(
      `warning: ${path} cannot be written (${(error as NodeJS.ErrnoException).code}), so an outdated backup of the books would go unnoticed\n`,
    );
  }
}

/** Refuses books that once had more entries. Throws BILLING_MISMATCH. */
export function checkBookmark({ dir, entries, bookmarkPath: path }: Required<Marked>): void {
  const mark = readBookmarks(path)[folderKey(path, dir)];
  if (mark === undefined || mark.entries <= entries.length) return;

  const state = entries.length === 0 ? 'missing' : 'out of date';
  throw new WattmeshError({
    code: 'BILLING_MISMATCH',
    message: `the books in ${dir} are ${state}: they have ${entries.length} of ${mark.entries} journal entries, which reached invoice ${mark.lastNumber}`,
    remedy: [
      'Restore their latest copy, or name its folder with --books.',
      `If there is none, delete ${path} and repeat the lost commands in their order. Add --rebuild to each "billing close" whose files the bank already has.`,
    ].join('\n'),
  });
}
