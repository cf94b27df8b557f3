/** A file beside the community file that says where the books are and how far they reach. It reveals lost entries. */
import { existsSync } from 'node:fs';
import { dirname, relative, resolve } from 'node:path';
import * as z from 'zod';
import { writeFileAtomic } from '../../../platform/files/atomic-write.ts';
import { escapeControls } from '../../../platform/util/terminal-text.ts';
import { billingError } from '../errors.ts';
import { readStoredJson } from '../stored-files.ts';

const Mark = z.object({
  entries: z.int(),
  lastNumber: z.string().optional(),
  /** The entries after this many only close `month`, and nothing of it was mailed or paid. */
  trial: z.object({ month: z.string(), after: z.int() }).optional(),
});

/** By the folder of the books, relative to the file. */
const Bookmarks = z.record(z.string(), Mark);

/** The books cannot know of a bank file that was uploaded, or of invoices that were handed out. */
export const TRIAL_ADVICE = 'give your bank and the members the files of only one close';

interface Marked {
  readonly dir: string;
  readonly entries: readonly unknown[];
  readonly bookmarkPath?: string;
}

export const locateBookmark = (communityPath: string): string => `${communityPath}.bookmark`;

const folderKey = (path: string, dir: string): string => relative(dirname(path), dir);

function readBookmarks(path: string): z.infer<typeof Bookmarks> {
  if (!existsSync(path)) return {};
  return readStoredJson(path, 'damaged', 'delete it; the next booking writes it again', Bookmarks.parse);
}

export const listMarkedFolders = (path: string): string[] =>
  Object.keys(readBookmarks(path)).map((key) => resolve(dirname(path), key));

/** The entry is already in the journal, so a failure here must not fail the command. */
export function writeBookmark(
  { dir, entries, bookmarkPath: path }: Marked,
  mark: Omit<z.infer<typeof Mark>, 'entries'>,
): void {
  if (path === undefined) return;

  const marks = { ...readBookmarks(path), [folderKey(path, dir)]: { entries: entries.length, ...mark } };
  try {
    writeFileAtomic(path, `${JSON.stringify(marks, null, 2)}\n`);
  } catch (error) {
    process.stderr.write(
      `warning: ${escapeControls(path)} cannot be written (${(error as NodeJS.ErrnoException).code}), so an outdated backup of the books would go unnoticed\n`,
    );
  }
}

/** Refuses books that once had more entries, but only warns of a trial close of `month`. Throws BILLING_MISMATCH. */
export function checkBookmark(
  { dir, entries, bookmarkPath: path }: Required<Marked>,
  month?: string,
): string[] {
  const mark = readBookmarks(path)[folderKey(path, dir)];
  if (mark === undefined || mark.entries <= entries.length) return [];

  // A trial is deleted whole. If its invoices are still there, the journal has lost an entry.
  const { trial } = mark;
  const isOrphaned = trial?.after === entries.length && existsSync(resolve(dir, trial.month));
  if (trial && trial.month === month && trial.after <= entries.length && !isOrphaned)
    return [
      `${dir} no longer holds an earlier close of ${month}, which counts as a trial because nothing was mailed or paid: ${TRIAL_ADVICE}`,
    ];

  const state = entries.length === 0 ? 'missing' : 'out of date';
  throw billingError(
    'BILLING_MISMATCH',
    `the books in ${dir} are ${state}: they have ${entries.length} of ${mark.entries} journal entries, which reached invoice ${mark.lastNumber}`,
    [
      'Restore their latest copy, or name its folder with --books.',
      `If there is none, delete ${path} and repeat the lost commands in their order. Add --rebuild to each "billing close" whose files the bank already has.`,
    ].join('\n'),
  );
}
