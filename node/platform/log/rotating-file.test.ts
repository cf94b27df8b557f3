import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, it, onTestFinished } from 'vitest';
import { openRotatingFile } from './rotating-file.ts';

it('keeps the newest lines in two files', async () => {
  const dir = mkdtempSync(join(tmpdir(), 'wattmesh-log-'));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  const file = openRotatingFile(join(dir, 'node.log'), 6);
  for (let line = 1; line <= 8; line++) {
    file.write(`${line}\n`);
    await nextTurn();
  }
  const files = readdirSync(dir).map((name) => [name, readFileSync(join(dir, name), 'utf8')]);
  expect(Object.fromEntries(files)).toEqual({ 'node.log': '7\n8\n', 'node.log.1': '4\n5\n6\n' });
});
