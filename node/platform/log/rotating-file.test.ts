import { mkdirSync, mkdtempSync, readdirSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { openRotatingFile } from './rotating-file.ts';

function openLog(maxBytes?: number) {
  const dir = mkdtempSync(join(tmpdir(), 'wattmesh-log-'));
  onTestFinished(() => rmSync(dir, { recursive: true }));

  const path = join(dir, 'node.log');
  const readFiles = () =>
    Object.fromEntries(readdirSync(dir).map((name) => [name, readFileSync(join(dir, name), 'utf8')]));
  return { path, readFiles, file: openRotatingFile(path, (message) => `${message}\n`, maxBytes) };
}

it('keeps the newest lines in two files', () => {
  const { file, readFiles } = openLog(6);
  for (let line = 1; line <= 8; line++) file.write(`${line}\n`);
  expect(readFiles()).toEqual({ 'node.log': '7\n8\n', 'node.log.1': '4\n5\n6\n' });
});

it('begins again after the file was moved', () => {
  const { file, path, readFiles } = openLog();
  file.write('1\n');
  renameSync(path, `${path}.old`);
  file.write('2\n');
  expect(readFiles()).toEqual({ 'node.log': '2\n', 'node.log.old': '1\n' });
});

it('drops the lines that it cannot write, and later says how many, once', () => {
  const { file, path, readFiles } = openLog();
  rmSync(path);
  mkdirSync(path);
  for (const line of [1, 2, 3]) file.write(`${line}\n`);

  rmSync(path, { recursive: true });
  for (const line of [4, 5]) file.write(`${line}\n`);
  expect(readFiles()['node.log']).toMatch(/^3 log lines were dropped: E[A-Z]+: .*\n4\n5\n$/);
});
