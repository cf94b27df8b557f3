import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { linkHeader } from '../../../chain/consensus/header-chain.ts';
import { createTestChain } from '../../../chain/consensus/testing/helpers.ts';
import { openRefusedBlocks } from './refused-blocks.ts';

const { genesisNode } = createTestChain();
const MINUTE = 60_000;

let root: string;
let folder: Parameters<typeof openRefusedBlocks>[0];
let warnings: string[];
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'wattmesh-refused-'));
  warnings = [];
  folder = { path: join(root, 'refused'), log: { warn: (_, message) => warnings.push(message) } };
});
afterEach(() => rmSync(root, { recursive: true }));

/** The record checks neither work nor signature: the core has. */
function invent(author, timestampMs) {
  const { header, signature } = genesisNode.signed;
  const body = { ...header.body, parent: genesisNode.id, height: 1, author, timestampMs };
  const signedHeader = { header: { ...header, body }, signature };
  return {
    node: linkHeader(genesisNode, signedHeader),
    block: { signedHeader, transactions: [] },
    violation: { code: 'BLOCK_STATE_ROOT', message: 'differs' },
    source: 'peer',
  };
}

it('keeps a block once, and across a restart', () => {
  const refused = openRefusedBlocks(folder);
  const [first, second] = [1, 2].map((author) => invent(author, 100));
  refused.add(first, 5);
  refused.add(second, 6);
  refused.add(first, 7);

  expect(refused.list()).toMatchObject([
    { hash: second.node.idHex, refusedAtMs: 6 },
    { hash: first.node.idHex, height: 1, author: 1, block: first.block, violation: first.violation },
  ]);
  expect(openRefusedBlocks(folder).list()).toEqual(refused.list());
});

it("lets a flooding miner write three files a minute, and displace no other's block", () => {
  const refused = openRefusedBlocks(folder);
  const evidence = invent(1, 100);
  refused.add(evidence, 0);

  const written = new Set();
  for (let second = 0; second < 180; second++) {
    refused.add(invent(2, 100 + second), 1000 * second);
    for (const name of readdirSync(folder.path)) written.add(name);
  }

  expect(written.size).toBe(1 + 3 * 3);
  expect(readdirSync(folder.path)).toHaveLength(4);
  expect(refused.list().at(-1).hash).toBe(evidence.node.idHex);
});

it('keeps sixteen blocks of many miners, at the cost of those that have most', () => {
  const refused = openRefusedBlocks(folder);
  refused.add(invent(0, 1), 0);
  for (let i = 1; i <= 21; i++) refused.add(invent(1 + (i % 7), i), i * MINUTE);

  expect(readdirSync(folder.path)).toHaveLength(16);
  expect(refused.list().map(({ author }) => author)).toContain(0);
});

it('forgets a block that connects', () => {
  const refused = openRefusedBlocks(folder);
  const refusal = invent(1, 100);
  refused.add(refusal, 0);
  refused.onConnected([refusal.node]);

  expect(refused.list()).toEqual([]);
  expect(readdirSync(folder.path)).toEqual([]);
});

it('resolves a refusal only by a newer block of its miner', () => {
  const refused = openRefusedBlocks(folder);
  refused.add(invent(1, 100), 0);

  refused.onConnected([invent(1, 99).node, invent(2, 101).node]);
  expect(refused.list()).toMatchObject([{ isResolved: false }]);

  refused.onConnected([invent(1, 101).node]);
  expect(openRefusedBlocks(folder).list()).toMatchObject([{ isResolved: true }]);
});

it('skips a damaged file, and says so', () => {
  openRefusedBlocks(folder).add(invent(1, 100), 0);
  writeFileSync(join(folder.path, 'ab.json'), '{"block":');

  expect(openRefusedBlocks(folder).list()).toHaveLength(1);
  expect(warnings).toEqual(['skipped a damaged record of a refused block']);
});

it('keeps a block in memory if it cannot be written, and says so', () => {
  const refused = openRefusedBlocks(folder);
  writeFileSync(folder.path, '');
  refused.add(invent(1, 100), 0);

  expect(refused.list()).toHaveLength(1);
  expect(warnings).toEqual([expect.stringContaining('cannot use the folder')]);
});
