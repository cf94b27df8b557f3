import { readdirSync } from 'node:fs';
import { expect, it } from 'vitest';
import { scratchFile } from '../../platform/files/testing/scratch.ts';
import { markSaved, takeSaveMark } from './stop-marks.ts';

it.each([
  ['the first start of a copy', undefined, true],
  ['a start by the saving process', process.ppid, true],
  ['a start after the saving process was killed', process.ppid + 1, false],
])('tells whether %s follows a save, and only once', (_, saverPid, isAfterSave) => {
  const { dir } = scratchFile();
  markSaved(dir, saverPid);

  expect(takeSaveMark(dir)).toBe(isAfterSave);
  expect(readdirSync(dir)).toEqual([]);
  expect(takeSaveMark(dir)).toBe(false);
});
