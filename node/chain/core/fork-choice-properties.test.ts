/** Checks fork choice against its definition over the whole tree. */
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { Execution } from '../consensus/apply-block.ts';
import { ancestorAt, findCommonAncestor, type HeaderNode } from '../consensus/header-chain.ts';
import { fixedFinality } from '../consensus/testing/fixed-finality.ts';
import { fakeNode } from '../consensus/testing/helpers.ts';
import type { Block } from '../protocol/types.ts';
import {
  addNode,
  type BlockTree,
  createTree,
  forksTooDeep,
  keepBody,
  switchTo,
  tipOf,
} from './block-tree.ts';
import { chooseBranch } from './fork-choice.ts';
import { MAX_REORG_DEPTH } from './limits.ts';

const MINERS = 4;
const MAX_SIDE_HEADERS = 4;
const NO_BODY = {} as Block;
const NO_EXECUTION = {} as Execution;

function emptyTree(): BlockTree {
  const genesis = { signedHeader: fakeNode(null).signed, transactions: [] };
  const start = { genesis, headers: [], execution: NO_EXECUTION, finalHeight: 0 };
  const finality = fixedFinality({ depth: 1, minerCount: MINERS });
  return createTree(start, { finality, maxSideHeaders: MAX_SIDE_HEADERS });
}

/** The greatest work among fully available branches that contain the highest justified block. */
function mostWork(tree: BlockTree): bigint {
  const isHere = (node: HeaderNode | null): boolean =>
    node === null || tree.main[node.height] === node || (tree.bodies.has(node.idHex) && isHere(node.parent));
  const usable = [...tree.nodes.values()].filter(isHere);
  const justified = usable.map((node) => ancestorAt(node, tree.finality.justifiedHeight(node))!);
  const anchor = justified.reduce((best, node) => (node.height > best.height ? node : best));
  return usable
    .filter((node) => ancestorAt(node, anchor.height) === anchor)
    .reduce((most, { work }) => (work > most ? work : most), 0n);
}

it('picks the branch with most work that contains the highest justified block', async () => {
  const block = fc.record({
    /** The parent: the first miner's newest block, the other miners' newest, or a recent one. */
    on: fc.constantFrom('alone', 'alone', 'others', 'recent'),
    recent: fc.nat(5),
    other: fc.integer({ min: 1, max: MINERS - 1 }),
    hasBody: fc.oneof({ weight: 9, arbitrary: fc.constant(true) }, fc.constant(false)),
    /** Delayed bodies, by block number. */
    late: fc.option(fc.nat(), { nil: null }),
  });
  let reorganisations = 0;
  let backward = 0;
  let dropped = 0;
  await fc.assert(
    fc.property(fc.array(block, { minLength: 1, maxLength: 80 }), (blocks) => {
      const tree = emptyTree();
      for (const [i, { on: choice, recent, other: member, hasBody, late }] of blocks.entries()) {
        const known = [...tree.nodes.values()];
        const author = choice === 'alone' ? 0 : member;
        // The dominant miner justifies nothing alone, so a branch with less work may be better.
        const own = known.filter((node) => node.height > 0 && (node.author === 0) === (author === 0)).at(-1);
        const last = known[Math.max(0, known.length - 1 - recent)]!;
        const on = choice === 'recent' ? last : (own ?? tree.main[0]!);
        const node = fakeNode(on, { author, timestampMs: on.timestampMs + 1000 + i });
        if (addNode(tree, node) && hasBody) keepBody(tree, node, NO_BODY);
        if (tree.nodes.size <= known.length) dropped++;
        const other = late === null ? undefined : known[late % known.length];
        if (other !== undefined && tree.nodes.has(other.idHex)) keepBody(tree, other, NO_BODY);
        const isMissing = ({ idHex }: HeaderNode) => !tree.bodies.has(idHex);
        for (let tip = tipOf(tree); ; tip = tipOf(tree)) {
          const { best } = chooseBranch(tree, isMissing, tree.highestBody);
          if (best === tip) break;
          const fork = findCommonAncestor(best, tip);
          if (fork !== tip) reorganisations++;
          if (best.work <= tip.work) backward++;
          switchTo(tree, best, fork);
        }
        expect(tipOf(tree).work).toBe(mostWork(tree));
      }
    }),
    { numRuns: 400 },
  );
  expect(reorganisations).toBeGreaterThan(100);
  expect(backward).toBeGreaterThan(0);
  expect(dropped).toBeGreaterThan(10);
});

describe('a branch abandoned long ago', () => {
  /** Five blocks by one miner, then two branches: one by two other miners, and a long one by the first alone. */
  function leftBranch(): BlockTree {
    const tree = emptyTree();
    const grow = (on: HeaderNode, author: number): HeaderNode => {
      const node = fakeNode(on, { author, timestampMs: on.timestampMs + 1000 + author });
      addNode(tree, node);
      keepBody(tree, node, NO_BODY);
      return node;
    };
    let fork = tree.main[0]!;
    for (let i = 0; i < 5; i++) fork = grow(fork, 0);
    let tip = fork;
    for (let i = 0; i <= MAX_REORG_DEPTH; i++) tip = grow(tip, 0);
    switchTo(tree, tip, tree.main[0]!);
    grow(grow(fork, 1), 2);
    return tree;
  }
  const isMissing = () => false;

  it('is not followed when the main chain contains the block it justifies', () => {
    const tree = leftBranch();
    expect([...tree.rivals].map((leaf) => tree.finality.justifiedHeight(leaf))).toEqual([4]);
    expect(tree.finality.justifiedHeight(tipOf(tree))).toBe(0);
    expect(chooseBranch(tree, isMissing).best).toBe(tipOf(tree));
  });

  it('is not followed in memory even when it is better', () => {
    const tree = leftBranch();
    let rival = [...tree.rivals][0]!;
    while (rival.work <= tipOf(tree).work) {
      rival = fakeNode(rival, { author: 2, timestampMs: rival.timestampMs + 1000 });
      addNode(tree, rival);
      keepBody(tree, rival, NO_BODY);
    }
    expect(chooseBranch(tree, isMissing).best).toBe(tipOf(tree));
    expect(forksTooDeep(tree, rival)).toBe(true);
  });
});
