/** Persistence of dropped transactions across restarts. */
import { appendFileSync, mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import type { Core } from '../../../chain/core/node.ts';
import { ask } from '../../../chain/market/testing/helpers.ts';
import { transactionIdHex } from '../../../chain/protocol/codec.ts';
import { openDroppedFile } from './dropped-file.ts';
import { createHistory } from './history.ts';

const folder = mkdtempSync(join(tmpdir(), 'wattmesh-dropped-'));
afterAll(() => rmSync(folder, { recursive: true }));

let files = 0;
const newPath = (): string => join(folder, `${files++}.jsonl`);
const warnings: unknown[] = [];
const open = (path: string) =>
  openDroppedFile(path, { warn: (...told: unknown[]) => void warnings.push(told) });
const late = { code: 'TX_EXPIRED', message: 'late' } as const;

describe('after a restart', () => {
  it('a node reports why a transaction was dropped, and nothing for other transactions', () => {
    const path = newPath();
    const core = { mempool: { get: () => undefined } } as unknown as Core;
    const [dropped, other] = [0, 1].map((account) => ({
      body: ask({ step: 0, account, energyWh: 1, limit: 1 }),
      signatures: [],
    }));
    createHistory(open(path)).onNotice(core, { type: 'dropped', transaction: dropped!, violation: late }, 0);
    const again = createHistory(open(path));
    expect(again.status(core, transactionIdHex(dropped!))).toEqual({ status: 'dropped', violation: late });
    expect(again.status(core, transactionIdHex(other!))).toEqual({ status: 'unknown' });
  });

  it('a line truncated by a crash is ignored without affecting the others', () => {
    const path = newPath();
    open(path).add('a', late);
    appendFileSync(path, '{"id":"b","code":"TX_EX');
    open(path).add('c', late);
    expect(open(path).before.map(({ id }) => id)).toEqual(['a', 'c']);
  });
});

it('the file keeps the newest 4096, and never holds twice as many', () => {
  const path = newPath();
  const file = open(path);
  const lines = () => readFileSync(path, 'utf8').split('\n').length - 1;
  for (let i = 0; i < 8191; i++) file.add(String(i), late);
  expect(lines()).toBe(8191);
  file.add('8191', late);
  expect(lines()).toBe(4096);
  const { before } = open(path);
  expect([before[0]!.id, before.at(-1)!.id]).toEqual(['4096', '8191']);
});

it('a write failure is reported and is not fatal', () => {
  const path = newPath();
  const file = open(path);
  mkdirSync(path);
  expect(warnings).toEqual([]);
  file.add('a', late);
  expect(warnings).toHaveLength(1);
});
