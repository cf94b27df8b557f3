/** A table that is missing from the folder is a loss only while the database still uses it. */
import { writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { scratchFile } from '../files/testing/scratch.ts';
import { requireTables, watchTables } from './level-tables.ts';

it.each([
  ['a compaction has replaced', [5, 6], [6, 7], 0],
  ['belongs to a database that has closed', [5, 6], [], 0],
  ['the database still uses', [5, 6], [5, 6], 1],
])('judges a missing table that %s', async (_, liveBefore, liveAfter, losses) => {
  const { dir } = scratchFile();
  writeFileSync(join(dir, '000006.ldb'), '');
  const listLive = vi.fn(() => new Set(liveAfter)).mockReturnValueOnce(new Set(liveBefore));
  const onLost = vi.fn();
  onTestFinished(watchTables(dir, listLive, onLost));

  await requireTables(dirname(dir));
  expect(onLost).toHaveBeenCalledTimes(losses);
});
