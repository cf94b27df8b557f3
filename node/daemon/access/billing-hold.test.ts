/** A pruning node on a chain where a day takes 40 blocks, from 20 January 2027 in central European time. */
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { fakeNode } from '../../chain/consensus/testing/helpers.ts';
import { createSnapshots } from '../../chain/core/snapshots.ts';
import { createTestGenesis } from '../../chain/market/testing/helpers.ts';
import { createMemoryStore } from '../../platform/storage/testing/memory-store.ts';
import { inTurn, makeLongChain, openFull, syncTo } from '../store/chain/testing/long-chain.ts';
import { billingHold, pruningNotices } from './billing-hold.ts';

const BLOCKS_PER_DAY = 40;
const params = {
  calendarStartMs: Date.parse('2027-01-20T00:00+01:00'),
  stepNominalMs: 3_600_000,
  stepMs: 1000,
  firstStepDelayMs: 0,
  orderWindowMs: 2000,
};
const genesis = { ...createTestGenesis({ params }), timeMs: 0 };
const heightOf = (date: string) =>
  ((Date.parse(`${date}T00:00+01:00`) - params.calendarStartMs) / 86_400_000) * BLOCKS_PER_DAY;
const main = [fakeNode(null, { timestampMs: 0 })];
while (main.length <= heightOf('2028-01-20')) {
  main.push(fakeNode(main.at(-1), { timestampMs: (main.length * 24_000) / BLOCKS_PER_DAY }));
}

let dataDir: string;
beforeEach(() => {
  dataDir = mkdtempSync(join(tmpdir(), 'wattmesh-hold-'));
});
afterEach(() => rmSync(dataDir, { recursive: true }));

function close(...months: string[]) {
  for (const month of months) mkdirSync(join(dataDir, 'billing', month), { recursive: true });
}

function startNode(settings, { regulator = undefined, baseHeight = 0 } = {}) {
  const keepBlocks = 64;
  const snapshots = createSnapshots(baseHeight > 0 ? [main[baseHeight]] : [], keepBlocks);
  let tipHeight = baseHeight;
  let stored = 0;
  const chain = {
    rules: { genesis },
    genesis: main[0],
    tip: () => main[tipHeight],
    final: () => main[tipHeight],
    lowestFork: () => 0,
    baseHeight: () => baseHeight,
    mainChainAt: (height) => main[height],
    execution: () => ({ state: { policy: () => genesis.policy } }),
  };
  const node = {
    config: { roles: [], chain: { keepBlocks, ...settings } },
    dataDir,
    regulator,
    core: { chain },
  };
  return {
    notice: () => pruningNotices(node)[0]?.message,
    storedSnapshots: () => stored,
    /** Returns the base. */
    runTo(date: string) {
      while (tipHeight < heightOf(date)) {
        snapshots.hold(billingHold(node)?.fromMs ?? null);
        const connected = main.slice(tipHeight + 1, tipHeight + 1 + BLOCKS_PER_DAY);
        tipHeight += connected.length;
        const plan = snapshots.plan(chain, connected);
        stored += plan.write.length - plan.drop.length;
        baseHeight = plan.baseHeight;
      }
      return baseHeight;
    },
  };
}

it('prunes a node that does not bill down to keepBlocks', () => {
  for (const node of [startNode({}), startNode({ billing: false }, { regulator: {} })]) {
    expect(node.runTo('2027-03-01')).toBeGreaterThan(heightOf('2027-03-01') - 128);
    expect(node.notice()).toBeUndefined();
  }
});

it.each([
  ['a regulator key', () => startNode({}, { regulator: {} })],
  ['the setting', () => startNode({ billing: true })],
  [
    'a billing folder on an unmounted drive',
    () => symlinkSync(join(dataDir, 'disk'), join(dataDir, 'billing'), 'junction') ?? startNode({}),
  ],
])('keeps everything before the first close on a node with %s, and reports why', (_, start) => {
  const node = start();
  expect(node.runTo('2027-06-01')).toBe(0);
  expect(node.notice()).toBe(
    'this node keeps 5280 blocks for billing instead of 64 (chain.keepBlocks): 2027-01 is not closed',
  );
  expect(node.storedSnapshots()).toBeLessThan(6);
});

it('keeps the open months, also behind a closed one, and the closed months that may be corrected', () => {
  const node = startNode({ billing: true, keepClosedMonths: 2 });
  node.runTo('2027-12-01');
  close('2027-01', '2027-02', '2027-03', '2027-04', '2027-05', '2027-06', '2027-08', '2027-09', '2027-10');
  // July is open, so May and June stay. May begins at block 4040, just below the first kept state.
  expect(node.runTo('2027-12-02')).toBe(0);
  close('2027-07');
  // September begins at block 8960.
  expect(node.runTo('2027-12-03')).toBe(8192);
  expect(node.notice()).toContain(
    '2027-11 is not closed, and the closed months from 2027-09 may still be corrected',
  );
});

it('keeps 24 closed months by default', () => {
  close(...Array.from({ length: 12 }, (_, i) => `2027-${String(i + 1).padStart(2, '0')}`));
  expect(startNode({}).runTo('2028-01-20')).toBe(0);
});

it('does not wait for a month that began before its history', () => {
  const node = startNode({ billing: true, keepClosedMonths: 0 }, { baseHeight: 1024 });
  // Block 1024 is on 14 February. The base stops more than a day before March.
  const base = node.runTo('2027-04-10');
  expect(base).toBeGreaterThan(1024);
  expect(base).toBeLessThan(heightOf('2027-02-28'));
  expect(node.notice()).toMatch(/: 2027-03 is not closed$/);
});

it('keeps everything while the closed months cannot be read', () => {
  writeFileSync(join(dataDir, 'billing'), '');
  const node = startNode({});
  expect(node.runTo('2027-02-01')).toBe(0);
  expect(node.notice()).toContain('cannot be read');
});

it('holds the blocks of a real core, and prunes them once released', async () => {
  const { nodes, peerAt } = makeLongChain(270, inTurn);
  const opened = await openFull(createMemoryStore(), 64);
  opened.core.holdBlocks(nodes[128].timestampMs);
  await syncTo(opened, 260, peerAt(260));
  expect(opened.core.chain.baseHeight()).toBe(64);
  opened.core.holdBlocks(null);
  await syncTo(opened, 270, peerAt(270));
  expect(opened.core.chain.baseHeight()).toBe(192);
});
