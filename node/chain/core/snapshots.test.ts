/** Which snapshots are kept, and which one a restart uses. */
import { expect, it } from 'vitest';
import type { HeaderNode } from '../consensus/header-chain.ts';
import { fakeNode } from '../consensus/testing/helpers.ts';
import type { Chain } from './chain.ts';
import { MAX_REORG_DEPTH } from './limits.ts';
import { createSnapshots, SNAPSHOT_INTERVAL } from './snapshots.ts';

const BASE = 2 * SNAPSHOT_INTERVAL;
const main = [fakeNode(null)];
for (let height = 1; height <= BASE + MAX_REORG_DEPTH + 1; height++) {
  main.push(fakeNode(main[height - 1]!, { timestampMs: height * 1000 }));
}

/** The part of a chain that the plan reads. */
function chainTo(tipHeight: number, baseHeight: number, finalHeight = 0): Chain {
  const asked = {
    genesis: main[0]!,
    tip: () => main[tipHeight]!,
    final: () => main[finalHeight]!,
    baseHeight: () => baseHeight,
    lowestFork: () => tipHeight - MAX_REORG_DEPTH,
    mainChainAt: (height: number): HeaderNode | null => (height <= tipHeight ? main[height]! : null),
  };
  return asked as Chain;
}

it.each([
  ['a block below the bound', BASE + MAX_REORG_DEPTH - 1, BASE - SNAPSHOT_INTERVAL],
  ['at the bound', BASE + MAX_REORG_DEPTH, BASE],
])('moves the restart snapshot during a stall, but prunes nothing: %s', (_, tipHeight, restartHeight) => {
  const plan = createSnapshots([], 1).plan(chainTo(tipHeight, 0), main.slice(1, tipHeight + 1));
  expect([plan.restart.height, plan.baseHeight]).toEqual([restartHeight, 0]);
});

it.each([
  [BASE - 1, BASE - SNAPSHOT_INTERVAL],
  [BASE, BASE],
])('prunes up to the last snapshot at or below final block %i', (finalHeight, baseHeight) => {
  const plan = createSnapshots([], 1).plan(chainTo(main.length - 1, 0, finalHeight), main.slice(1));
  expect(plan.baseHeight).toBe(baseHeight);
});

it('restarts from the state after the last pruned block, even if later blocks were lost', () => {
  const snapshots = createSnapshots([main[BASE]!], 1);
  const tipHeight = BASE + 10;
  const { restart, baseHeight, drop } = snapshots.plan(chainTo(tipHeight, BASE), [main[tipHeight]!]);
  expect([restart.height, baseHeight, drop]).toEqual([BASE, BASE, []]);
});
