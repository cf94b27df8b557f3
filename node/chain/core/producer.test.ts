/** The conflicts that a miner declares, and the signing records that it may prune. */
import { describe, expect, it } from 'vitest';
import { votesFor } from '../consensus/conflicts.ts';
import { finalityOf, quorumOf } from '../consensus/finality.ts';
import { ancestorAt, type HeaderNode, linkHeader } from '../consensus/header-chain.ts';
import { createTestChain, fakeBranch, fakeNode } from '../consensus/testing/helpers.ts';
import { accountSigner } from '../market/testing/helpers.ts';
import type { Chain } from './chain.ts';
import { MAX_REORG_DEPTH } from './limits.ts';
import { traceBranch } from './own-conflicts.ts';
import { createProducer } from './producer.ts';

const { rules, genesisNode, genesisState } = createTestChain();
const identity = { signer: accountSigner(0) };
const ownOf = ({ parent, id, height, timestampMs, branchStart }) => ({
  parent: parent!.id,
  id,
  height,
  timestampMs,
  branchStart,
});

/**
 * Heights for which the next block on `tip` casts no vote. `known`: nodes off that branch; `recalled`: nodes received
 * from peers.
 */
function silentHeights(
  tip: HeaderNode,
  own: readonly HeaderNode[],
  known: readonly HeaderNode[],
  recalled: readonly HeaderNode[] = [],
): number[] {
  const main: HeaderNode[] = [];
  for (let node: HeaderNode | null = tip; node !== null; node = node.parent) main[node.height] = node;
  const nodes = new Map([...main, ...known].map((node) => [node.idHex, node]));
  const chain = {
    rules,
    tip: () => tip,
    node: (idHex: string) => nodes.get(idHex),
    mainChainAt: (height: number) => main[height] ?? null,
    minerSchedule: finalityOf(rules.genesis).minerSchedule,
    hasChildBy: () => false,
    execution: () => ({ state: genesisState }),
  } as unknown as Chain;
  const producer = createProducer(chain, identity, { ownBlocks: own.map(ownOf) });
  for (const node of recalled) producer.restoreGuard(node);
  const { job } = producer.refresh({
    candidates: () => [],
    isKnown: () => false,
    version: 1,
    nowMs: tip.timestampMs + 2000,
    monoMs: 0,
  })!;
  const header = { body: job.body, nonce: new Uint8Array(32) };
  const next = linkHeader(tip, { header, signature: new Uint8Array(64) });
  return main.map(({ height }) => height).filter((height) => !votesFor(next, height));
}

describe('the conflicts field of a block', () => {
  const trunk = fakeBranch(genesisNode, [1, 2, 3]);
  const main = fakeBranch(trunk, [0, 1, 2, 3]);
  const stale = fakeNode(trunk, { author: 0, timestampMs: trunk.timestampMs + 1999 });
  const longer = fakeNode(fakeBranch(stale, [1]), { author: 0 });

  it("is empty if all the author's blocks are on the branch", () => {
    expect(silentHeights(main, [main.parent!.parent!.parent!], [])).toEqual([]);
  });

  it('marks the heights that the author signed against, from the fork point', () => {
    expect(silentHeights(main, [stale], [stale])).toEqual([4]);
    expect(silentHeights(main, [stale, longer], [stale, longer.parent!, longer])).toEqual([4, 5, 6]);
  });

  it("includes own blocks recovered from peers, but not other authors' blocks", () => {
    const foreign = fakeNode(trunk, { author: 1, timestampMs: 1 });
    expect(silentHeights(main, [], [stale], [genesisNode, foreign])).toEqual([]);
    expect(silentHeights(main, [], [stale], [foreign, stale])).toEqual([4]);
  });

  it('marks extra heights if the other branch is no longer known', () => {
    expect(silentHeights(main, [longer], [])).toEqual([1, 2, 3, 4, 5, 6]);
  });
});

describe('an own block far above the tip', () => {
  const miners = rules.genesis.miners.map(({ member }) => member);
  const main = fakeBranch(genesisNode, [...miners, ...miners, ...miners]);
  const settled = ancestorAt(main, main.height - 2 * quorumOf(miners.length));
  const votesForTip = (own, known) => !silentHeights(main, [own], known).includes(main.height);
  const branchFrom = (fork) => fakeBranch(fakeNode(fork, { timestampMs: 1 }), Array(39).fill(0));

  it('withholds the vote unless its branch forks below the settled block', () => {
    const [dead, live] = [branchFrom(settled.parent), branchFrom(settled)];

    expect(silentHeights(main, [dead], [dead.parent])).toEqual([settled.height]);
    expect(votesForTip(live, [live.parent])).toBe(false);
  });

  it('on a pruned branch withholds it unless it is too old to descend from the settled block', () => {
    const { parent, id, height } = branchFrom(settled);
    const earliestMs = settled.timestampMs + (40 * rules.genesis.params.spacingMs) / 10;
    const votes = [earliestMs - 1, earliestMs, undefined].map((timestampMs) =>
      votesForTip({ parent, id, height, timestampMs }, []),
    );

    expect(votes).toEqual([true, false, false]);
  });

  /** The own block at the end of a branch, traced while `tip` was the main chain and the branch was held. */
  const trace = (own, tip) => {
    const chain = { tip: () => tip, node: () => own.parent };
    return { ...own, timestampMs: undefined, branchStart: traceBranch(chain, ownOf(own)).branchStart };
  };

  it('on a pruned branch withholds it unless that was seen to fork below the settled block', () => {
    expect(votesForTip(trace(branchFrom(settled.parent), main), [])).toBe(true);
    expect(votesForTip(trace(branchFrom(settled), main), [])).toBe(false);
  });

  it('withholds it if the start of its branch has joined the main chain since', () => {
    const formerTip = fakeNode(genesisNode, { timestampMs: 1 });
    const live = trace(branchFrom(settled), formerTip);

    expect(live.branchStart.height).toBe(1);
    expect(votesForTip(live, [])).toBe(false);
  });

  it('follows a pruned branch when the main chain that it left is abandoned too', () => {
    const formerTip = branchFrom(settled.parent);
    const own = ownOf(trace(branchFrom(formerTip.parent), formerTip));
    const node = (idHex) => (idHex === formerTip.parent.idHex ? formerTip.parent : undefined);

    expect(own.branchStart.height).toBe(formerTip.height);
    expect(traceBranch({ tip: () => main, node }, own).branchStart.height).toBe(settled.height);
  });
});

it('forgets own blocks below the reorganisation depth', () => {
  const final = MAX_REORG_DEPTH + 100;
  const chain = { rules } as unknown as Chain;
  const ownBlocks = [10, 100, 101, final].map((height) => ({
    parent: new Uint8Array(32).fill(height % 251),
    id: new Uint8Array(32),
    height,
  }));
  const producer = createProducer(chain, identity, { ownBlocks });
  expect(producer.pruneGuards(final).map((bytes) => bytes.toHex())).toEqual(
    ownBlocks.slice(0, 2).map(({ parent }) => parent.toHex()),
  );
  expect(producer.pruneGuards(final)).toEqual([]);
});

it('keeps signing records on disk for archived blocks that are not final', () => {
  const own = { parent: new Uint8Array(32).fill(1), id: new Uint8Array(32), height: 100 };
  const producer = createProducer({ rules } as unknown as Chain, identity, { ownBlocks: [own] });
  expect(producer.pruneGuards(50, 100 + MAX_REORG_DEPTH)).toEqual([]);
});
