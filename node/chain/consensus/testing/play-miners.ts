import { ancestorAt, findCommonAncestor, type HeaderNode } from '../header-chain.ts';
import { fixedFinality } from './fixed-finality.ts';
import { fakeNode } from './helpers.ts';

export const cycle = (authors: number, length: number) => Array.from({ length }, (_, i) => i % authors);
export const heights = (tip: HeaderNode, depth = 12, minerCount = 10) => {
  const finality = fixedFinality({ depth, minerCount });
  return [finality.justifiedHeight(tip), finality.finalHeight(tip)];
};

interface Phase {
  /** Side of the partition that each miner is on. */
  sides: readonly number[];
  authors: readonly number[];
}

/** Miners under a shifting partition: each side knows all blocks of its members, and signs by the rules. */
export function playMiners(phases: readonly Phase[], miners: number): HeaderNode[] {
  const finality = fixedFinality({ depth: 1, minerCount: miners });
  const genesis = fakeNode(null);
  const known = Array.from({ length: miners }, () => new Set([genesis]));
  const signed: HeaderNode[][] = Array.from({ length: miners }, () => []);
  const finals: HeaderNode[] = [];
  const best = (nodes: readonly HeaderNode[]): HeaderNode => {
    const anchor = nodes
      .map((node) => ancestorAt(node, finality.justifiedHeight(node))!)
      .reduce((a, b) => (b.height > a.height ? b : a));
    return nodes
      .filter((node) => ancestorAt(node, anchor.height) === anchor)
      .reduce((a, b) => (b.work > a.work ? b : a));
  };
  for (const { sides, authors } of phases) {
    const together = (miner: number) => known.filter((_, other) => sides[other] === sides[miner]);
    for (let miner = 0; miner < miners; miner++) {
      for (const other of together(miner)) for (const node of other) known[miner]!.add(node);
    }
    for (const miner of authors) {
      const parent = best([...known[miner]!]);
      const against = signed[miner]!.filter((own) => ancestorAt(parent, own.height) !== own);
      const block = fakeNode(parent, {
        author: miner,
        against: against.map((own) => ({ after: findCommonAncestor(own, parent).height, upTo: own.height })),
        timestampMs: parent.timestampMs + 2000 + miner,
      });
      signed[miner]!.push(block);
      for (const other of together(miner)) other.add(block);
      finals.push(ancestorAt(block, finality.finalHeight(block))!);
    }
  }
  return finals;
}
