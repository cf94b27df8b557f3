/** Which states stay, and where a restart begins. */
import { expect, it } from 'vitest';
import type { HeaderNode } from '../consensus/header-chain.ts';
import { fakeNode } from '../consensus/testing/helpers.ts';
import { MAX_REORG_DEPTH } from './block-tree.ts';
import type { Chain } from './chain.ts';
import { createSnapshots, SNAPSHOT_INTERVAL } from './snapshots.ts';

const BASE = 2 * SNAPSHOT_INTERVAL;
const main = [fakeNode(null)];
for (let height = 1; height <= BASE + MAX_REORG_DEPTH + 1; height++) {
  main.push(fakeNode(main[height - 1]!, { timestampMs: height * 1000 }));
}

/** What the plan asks of a chain without a final block. */
function chainTo(tipHeight: number, baseHeight: number): Chain {
  const asked = {
    genesis: main[0]!,
    tip: () => main[tipHeight]!,
    final: () => main[0]!,
    baseHeight: () => baseHeight,
    mainChainAt: (height: number): HeaderNode | null => (height <= tipHeight ? main[height]! : null),
  };
  return asked as Chain;
}

it.each([
  ['a block below the bound', BASE + MAX_REORG_DEPTH - 1, BASE - SNAPSHOT_INTERVAL],
  ['at the bound', BASE + MAX_REORG_DEPTH, BASE],
])('lets blocks go that no reorganisation needs: %s', (_, tipHeight, baseHeight) => {
  const snapshots = createSnapshots([], 1);
  const { restart, ...plan } = snapshots.plan(chainTo(tipHeight, 0), main.slice(1, tipHeight + 1));
  expect([restart.height, plan.baseHeight]).toEqual([baseHeight, baseHeight]);
});

it('begins at the state after the last block that went, also when blocks above were lost', () => {
  const snapshots = createSnapshots([main[BASE]!], 1);
  const tipHeight = BASE + 10;
  const { restart, baseHeight, drop } = snapshots.plan(chainTo(tipHeight, BASE), [main[tipHeight]!]);
  expect([restart.height, baseHeight, drop]).toEqual([BASE, BASE, []]);
});
