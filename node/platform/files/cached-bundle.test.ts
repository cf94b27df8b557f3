import { mkdtempSync, readFileSync, rmSync, statSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { cachedDataVersionTag } from 'node:v8';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { loadBundle } from './cached-bundle.ts';

let folder: string;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'wattmesh-università-'));
});
afterEach(() => rmSync(folder, { recursive: true }));

function runBundle(answer: number): number {
  const path = join(folder, 'bundle.cjs');
  writeFileSync(path, `(function (module) { module.exports = () => ${answer}; });`);

  const bundle = loadBundle<() => number>(pathToFileURL(path), 'test');
  const result = bundle.exports();
  bundle.saveCache();
  return result;
}

const findCache = (name = 'test') => join(folder, 'compile-cache', `${name}-${cachedDataVersionTag()}`);

it('keeps a valid cache', () => {
  runBundle(1);
  utimesSync(findCache(), 0, 0);

  expect(runBundle(1)).toBe(1);
  expect(statSync(findCache()).mtimeMs).toBe(0);
});

it("uses the bundle's own cache when the named one is missing", () => {
  runBundle(1);
  rmSync(findCache());
  utimesSync(findCache('bundle.cjs'), 0, 0);

  expect(runBundle(1)).toBe(1);
  expect(statSync(findCache('bundle.cjs')).mtimeMs).toBe(0);
  expect(statSync(findCache()).size).toBeGreaterThan(0);
});

it('does not run the cached code of an earlier bundle of the same length', () => {
  expect([runBundle(1), runBundle(2)]).toEqual([1, 2]);
});

it.each([
  ['empty', () => Buffer.alloc(0)],
  ['truncated', (bytes: Buffer) => bytes.subarray(0, -16)],
  ['partly zeroed', (bytes: Buffer) => bytes.fill(0, 100)],
])('replaces a cache that is %s', (_, damage) => {
  runBundle(1);
  const damaged = damage(readFileSync(findCache()));
  writeFileSync(findCache(), damaged);

  expect(runBundle(1)).toBe(1);
  expect(readFileSync(findCache())).not.toEqual(damaged);
});

it('runs where no cache can be written', () => {
  writeFileSync(join(folder, 'compile-cache'), 'not a folder');
  expect(runBundle(3)).toBe(3);
});
