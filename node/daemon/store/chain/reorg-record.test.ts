import {
  appendFileSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { bid } from '../../../chain/market/testing/helpers.ts';
import { describeNotice, openReorgLog } from './reorg-record.ts';

const MIB = 1024 * 1024;
const hash = (number) => number.toString(16).padStart(64, '0');

function createFile() {
  const folder = mkdtempSync(join(tmpdir(), 'wattmesh-reorgs-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const warnings = [];
  return { path: join(folder, 'reorgs.jsonl'), warnings, log: { warn: (_, text) => warnings.push(text) } };
}

function createReorg(atMs, depth, idsPerBlock = 1) {
  const transactions = Array.from({ length: idsPerBlock }, (_, i) => hash(i));
  const at = (height) => ({ height, hash: hash(height) });
  const blocks = Array.from({ length: depth }, (_, i) => ({
    ...at(i + 1),
    author: 2,
    transactionCount: idsPerBlock,
    transactions,
  }));
  return { atMs, depth, oldTip: at(depth), newTip: at(depth + 1), fork: at(0), blocks };
}

const listTimes = (log) => log.list().map(({ atMs }) => atMs);

it('remembers reorganisations across a restart, newest first', () => {
  const file = createFile();
  const reorgs = [createReorg(1, 6), createReorg(2, 1)];
  for (const reorg of reorgs) openReorgLog(file).add(reorg);

  expect(openReorgLog(file).list()).toEqual(reorgs.toReversed());
  expect(file.warnings).toEqual([]);
});

it('stays within 1 MiB, and lets races push out only races', () => {
  const file = createFile();
  const log = openReorgLog(file);
  log.add(createReorg(0, 8, 1000));

  for (let atMs = 1; atMs <= 30; atMs++) {
    log.add(createReorg(atMs, 1, 1000));
    expect(statSync(file.path).size).toBeLessThanOrEqual(MIB);
    expect([listTimes(log)[0], listTimes(log).at(-1)]).toEqual([atMs, 0]);
  }
  expect(listTimes(log)).not.toContain(1);

  log.add(createReorg(31, 8, 1000));
  expect(listTimes(log)[0]).toBe(31);
  expect(listTimes(log)).not.toContain(0);
  expect(listTimes(openReorgLog(file))).toEqual(listTimes(log));
});

it('lists the orphaned blocks oldest first, between the fork and the old tip', () => {
  const extend = (parent, id) => ({ height: parent.height + 1, idHex: hash(id), author: 2, parent });
  const fork = { height: 7, idHex: hash(70) };
  const lower = extend(fork, 80);
  const disconnected = [extend(lower, 90), lower].map((node) => ({ node, transactions: [] }));

  expect(describeNotice({ connected: [{ node: extend(fork, 81) }], disconnected }, 5)).toMatchObject({
    depth: 2,
    fork: { height: 7, hash: hash(70) },
    blocks: [{ hash: hash(80) }, { hash: hash(90) }],
    oldTip: { height: 9, hash: hash(90) },
    newTip: { height: 8, hash: hash(81) },
  });
});

it('keeps every block of the largest reorganisation, and counts the ids that it leaves out', () => {
  const transactions = Array(1000).fill({
    body: bid({ step: 0, account: 1, energyWh: 1, limit: 1 }),
    signatures: [],
  });
  let node = { height: 4_000_000_000, idHex: hash(0) };
  const disconnected = Array.from({ length: 720 }, () => {
    node = { height: node.height + 1, idHex: hash(node.height), author: 60_000, parent: node };
    return { node, transactions };
  }).reverse();

  const file = createFile();
  openReorgLog(file).add(describeNotice({ connected: [], disconnected }, 5));

  const [{ blocks }] = openReorgLog(file).list();
  expect(blocks.map(({ transactionCount }) => transactionCount)).toEqual(Array(720).fill(1000));
  expect(blocks.flatMap((block) => block.transactions)).toHaveLength(8000);
});

it.each([
  ['a torn line', (path) => appendFileSync(path, '{"atMs":')],
  ['a line of another shape', (path) => appendFileSync(path, '{"atMs":3}\nnull\n')],
  ['a lost line end', (path) => writeFileSync(path, readFileSync(path, 'utf8').trimEnd())],
])('survives %s, and repairs the file with its next write', (_, damage) => {
  const file = createFile();
  openReorgLog(file).add(createReorg(1, 2));
  damage(file.path);

  openReorgLog(file).add(createReorg(2, 2));
  expect(listTimes(openReorgLog(file))).toEqual([2, 1]);
  expect(file.warnings).toEqual(['skipped damaged records of reorganisations']);
});

it('reports a failed write, goes on, and makes up for it with the next', () => {
  const file = createFile();
  const log = openReorgLog(file);
  mkdirSync(file.path);
  log.add(createReorg(1, 2));
  expect([listTimes(log), file.warnings]).toEqual([[1], [expect.stringContaining('cannot store')]]);

  rmSync(file.path, { recursive: true });
  log.add(createReorg(2, 2));
  expect(listTimes(openReorgLog(file))).toEqual([2, 1]);
});
