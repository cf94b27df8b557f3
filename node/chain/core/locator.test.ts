import { describe, expect, it } from 'vitest';
import type { HeaderNode } from '../consensus/header-chain.ts';
import { fakeBranch, fakeNode } from '../consensus/testing/helpers.ts';
import { MAX_FOLLOWED } from '../protocol/follow-wire.ts';
import { listBlocksAfter } from './light/answer.ts';
import { buildLocator, chooseRequestStart } from './locator.ts';

const genesis = fakeNode(null);
const authors = (count: number, author: number) => Array.from({ length: count }, () => author);

function pathTo(tip: HeaderNode): HeaderNode[] {
  const path: HeaderNode[] = [];
  for (let node: HeaderNode | null = tip; node !== null; node = node.parent) path.push(node);
  return path.reverse();
}

/** A chain view with the given tip. */
function chainOf(tip: HeaderNode) {
  const main = pathTo(tip);
  const nodes = new Map(main.map((node) => [node.idHex, node]));
  return {
    genesis,
    nodes,
    bestHeader: () => tip,
    node: (idHex: string) => nodes.get(idHex),
    mainChainAt: (height: number) => main[height] ?? null,
  };
}

describe('requesting headers from a peer', () => {
  it('reaches the end of a longer branch that forked many responses ago', () => {
    const common = fakeBranch(genesis, authors(20, 0));
    const own = chainOf(fakeBranch(common, authors(300, 1)));
    const tip = fakeBranch(common, authors(310, 2));
    const peer = chainOf(tip);
    let reached: HeaderNode | null = null;
    let answers = 0;
    while (reached !== tip && answers <= 310 / MAX_FOLLOWED + 1) {
      const told = listBlocksAfter(peer, buildLocator(own, chooseRequestStart(own, reached)));
      for (const node of told) own.nodes.set(node.idHex, node);
      reached = told.at(-1)!;
      answers++;
    }
    expect(reached?.idHex).toBe(tip.idHex);
  });

  it('continues from the best header if the peer is behind on the same branch or its branch was dropped', () => {
    const own = chainOf(fakeBranch(genesis, authors(100, 0)));
    expect(chooseRequestStart(own, null)).toBe(own.bestHeader());
    expect(chooseRequestStart(own, own.mainChainAt(40))).toBe(own.bestHeader());
    const beside = fakeBranch(genesis, authors(50, 1));
    expect(chooseRequestStart(own, beside)).toBe(own.bestHeader());
    own.nodes.set(beside.idHex, beside);
    expect(chooseRequestStart(own, beside)).toBe(beside);
    expect(buildLocator(own, beside)[0]!.toHex()).toBe(beside.idHex);
  });
});
