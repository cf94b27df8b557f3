import { closeSync, ftruncateSync, openSync, utimesSync, writeFileSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { AppendedFile } from './appended-file.ts';
import { scratchFile } from './testing/scratch.ts';

const FIRST = 'a'.repeat(2000);

/** The writer keeps its own offset, as LevelDB does. */
function openWritten() {
  const path = join(scratchFile().dir, 'log');
  const writer = openSync(path, 'w+');
  onTestFinished(() => closeSync(writer));
  writeSync(writer, FIRST);

  const file = new AppendedFile(writer);
  writeSync(writer, 'second');
  expect([file.verify(), file.size]).toEqual([true, 2006]);
  return { path, writer, file };
}

it('accepts a new time, and the same content written again', () => {
  const { path, file } = openWritten();
  writeFileSync(path, `${FIRST}second`);
  utimesSync(path, 1, 1);
  expect(file.verify()).toBe(true);
});

it.each([
  ['an earlier copy', FIRST],
  ['another first byte', `b${FIRST.slice(1)}second`],
  ['a longer file', 'b'.repeat(3000)],
])('notices that it was overwritten with %s', (_, content) => {
  const { path, file } = openWritten();
  writeFileSync(path, content);
  utimesSync(path, 1, 1);
  expect([file.verify(), file.verify()]).toEqual([false, false]);
});

it('notices the hole that a write leaves in a shortened file', () => {
  const { writer, file } = openWritten();
  ftruncateSync(writer, 2000);
  writeSync(writer, 'third');
  expect(file.verify()).toBe(false);
});
