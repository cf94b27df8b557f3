/** The finality rule in use, and simpler ones that it is measured against. */
import { votesFor } from '../../node/chain/consensus/conflicts.ts';
import { fixedFinality, newestByAuthor, quorumOf } from '../../node/chain/consensus/finality.ts';
import type { HeaderNode } from '../../node/chain/consensus/header-chain.ts';

export interface FinalityRule {
  readonly name: string;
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
  return { name: 'two quorums', ...fixedFinality(given) };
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
  return { name: 'one quorum', finalHeight, justifiedHeight: null };
}

/** One quorum whose authors do not vote for blocks that they signed against on other branches. */
export function oneQuorumWithConflicts({ depth, minerCount }: FinalityGiven): FinalityRule {
  const quorum = quorumOf(minerCount);
  const finalHeight = alongBranch((tip, before) => {
    const newest = newestByAuthor(tip, before + 1, minerCount);
    if (newest.length < quorum) return before;
    for (let height = tip.height - depth; height > before; height--) {
      if (newest.filter((node) => votesFor(node, height)).length >= quorum) return height;
    }
    return before;
  });
  return { name: 'one quorum with conflicts', finalHeight, justifiedHeight: null };
}

/** Two quorums whose authors abstain on all blocks up to the highest one that they signed against. */
export function twoQuorumsSilentBelow({ depth, minerCount }: FinalityGiven): FinalityRule {
  const quorum = quorumOf(minerCount);
  const highest = (tip: HeaderNode, floor: number, votesUpTo: (node: HeaderNode) => number) => {
    const newest = newestByAuthor(tip, floor + 1, minerCount);
    const votes = newest.map((node) => ({ above: lastConflict(node, floor), upTo: votesUpTo(node) }));
    for (let height = votes[quorum - 1]?.upTo ?? floor; height > floor; height--) {
      if (votes.filter(({ above, upTo }) => above < height && height <= upTo).length >= quorum) return height;
    }
    return floor;
  };
  const justifiedHeight = alongBranch((tip, before) => highest(tip, before, (node) => node.height - 1));
  const settled = alongBranch((tip, before) =>
    highest(tip, before, ({ parent }) => justifiedHeight(parent!)),
  );
  const finalHeight = (tip: HeaderNode) => Math.max(0, Math.min(settled(tip), tip.height - depth));
  return { name: 'two quorums, silent below conflicts', finalHeight, justifiedHeight };
}

/** The highest block below this one that its author has signed against; `floor` when there is none above that. */
function lastConflict(node: HeaderNode, floor: number): number {
  let height = node.height - 1;
  while (height > floor && votesFor(node, height)) height--;
  return height;
}
