/** The finality rule in use, and simpler ones that it is measured against. */
import { votesFor } from '../../node/chain/consensus/conflicts.ts';
import { fixedFinality, listNewestByAuthor, quorumOf } from '../../node/chain/consensus/finality.ts';
import type { HeaderNode } from '../../node/chain/consensus/header-chain.ts';

export interface FinalityRule {
  finalHeight(tip: HeaderNode): number;
  /** Null for a rule without justified blocks; fork choice then prefers the highest final block. */
  readonly justifiedHeight: ((tip: HeaderNode) => number) | null;
}

export interface FinalityGiven {
  depth: number;
  minerCount: number;
}

/** The rule of `consensus/finality.ts`. */
export function twoQuorums(given: FinalityGiven): FinalityRule {
  return fixedFinality(given);
}

/** Memoises a height per block, computed from its parent's value, ancestors first. */
function alongBranch(follow: (tip: HeaderNode, before: number) => number): (tip: HeaderNode) => number {
  const known = new WeakMap<HeaderNode, number>();
  return (tip) => {
    const path: HeaderNode[] = [];
    let node = tip;
    while (node.parent !== null && !known.has(node)) {
      path.push(node);
      node = node.parent;
    }
    let height = known.get(node) ?? 0;
    for (const next of path.reverse()) {
      height = follow(next, height);
      known.set(next, height);
    }
    return height;
  };
}

/** One quorum: final when `depth` deep and built on by more than 2/3 of the miners, wherever else they signed. */
export function oneQuorum({ depth, minerCount }: FinalityGiven): FinalityRule {
  const quorum = quorumOf(minerCount);
  const finalHeight = alongBranch((tip, before) => {
    const authors = new Set<number>();
    for (let node = tip; node.parent !== null && node.height > before; node = node.parent) {
      if (authors.size >= quorum && tip.height - node.height >= depth) return node.height;
      authors.add(node.author);
    }
    return before;
  });
  return { finalHeight, justifiedHeight: null };
}

/** One quorum whose authors do not vote for blocks that they signed against on other branches. */
export function oneQuorumWithConflicts({ depth, minerCount }: FinalityGiven): FinalityRule {
  const quorum = quorumOf(minerCount);
  const finalHeight = alongBranch((tip, before) => {
    const newest = listNewestByAuthor(tip, before + 1, minerCount);
    if (newest.length < quorum) return before;
    for (let height = tip.height - depth; height > before; height--) {
      if (newest.filter((node) => votesFor(node, height)).length >= quorum) return height;
    }
    return before;
  });
  return { finalHeight, justifiedHeight: null };
}
