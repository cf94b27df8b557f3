/** A miner's declarations on random block trees, judged by the checker, which knows the true ancestry. */
import { expect, it } from 'vitest';
import { finalityOf } from '../../../chain/consensus/finality.ts';
import { ancestorAt, findCommonAncestor, linkHeader } from '../../../chain/consensus/header-chain.ts';
import { createTestChain, fakeNode } from '../../../chain/consensus/testing/helpers.ts';
import { declareConflicts, traceBranch } from '../../../chain/core/own-conflicts.ts';
import { createRng } from '../../../platform/util/rng.ts';
import { checkDeclaration } from './conflict-checker.ts';

const { rules, genesisNode } = createTestChain();
const [me, ...others] = rules.genesis.miners.map(({ member }) => member);
const { standing } = finalityOf(rules.genesis);

/**
 * The miner switches between arbitrary branches, returns to abandoned ones, and prunes them at random. Its own blocks
 * have no timestamps, so only the start of a pruned branch can show that it is dead. `distort` plants a fault.
 */
function runHistory(seed, distort = (own) => own) {
  const rng = createRng(BigInt(seed));
  const nodes = [genesisNode];
  const parents = new Map();
  const held = new Map([[genesisNode.idHex, genesisNode]]);
  const found = { hidden: 0, omitted: 0 };
  let published = [];
  let tip = genesisNode;
  const chain = {
    rules,
    genesis: genesisNode,
    tip: () => tip,
    node: (idHex) => held.get(idHex),
    mainChainAt: (height) => ancestorAt(tip, height),
  };

  const extend = (author) => {
    const { header, signature } = fakeNode(tip, { author, timestampMs: nodes.length }).signed;
    const conflicts = author === me ? declareConflicts(chain, published.map(distort)) : header.body.conflicts;
    tip = linkHeader(tip, { header: { ...header, body: { ...header.body, conflicts } }, signature });
    nodes.push(tip);
    held.set(tip.idHex, tip);
    parents.set(tip.idHex, tip.parent.idHex);
    if (author !== me) return;

    const { hidden, omitsDead } = checkDeclaration(chain, { published, parents });
    found.hidden += Number(hidden !== null);
    found.omitted += Number(omitsDead);
    published.push({ parent: tip.parent.id, id: tip.id, height: tip.height });
  };

  const switchTo = (next) => {
    const forkHeight = findCommonAncestor(tip, next).height;
    tip = next;
    const isPruned = rng.below(4) > 0;
    for (let node = tip; node !== null; node = node.parent) held.set(node.idHex, node);
    published = published.map((own) => (own.height > forkHeight ? traceBranch(chain, own) : own));
    for (const node of isPruned ? nodes : [])
      if (ancestorAt(tip, node.height) !== node) held.delete(node.idHex);
  };

  for (let round = 0; round < 8; round++) {
    const hasQuorum = rng.below(2) === 0;
    for (let i = rng.below(30); i > 0; i--) {
      const author = others[i % (hasQuorum ? others.length : 1)];
      extend(rng.below(4) === 0 ? me : author);
    }
    // A switch to just around the settled block tests the bound.
    const nearSettled = ancestorAt(tip, Math.max(0, standing(tip).settled - rng.below(2)));
    switchTo(rng.below(2) === 0 ? nearSettled : nodes[rng.below(nodes.length)]);
  }
  return found;
}

const SEEDS = Array.from({ length: 60 }, (_, seed) => seed);

it('a miner omits only dead blocks, whichever branches it leaves, prunes and returns to', () => {
  const runs = SEEDS.map((seed) => runHistory(seed));

  expect(runs.filter(({ hidden }) => hidden > 0)).toEqual([]);
  expect(runs.filter(({ omitted }) => omitted > 0).length).toBeGreaterThan(5);
});

it.each([
  ['counts every pruned branch as dead', (own) => ({ ...own, branchStart: { ...own, height: 1 } })],
  [
    'notes the start of a branch one block too low',
    (own) => ({
      ...own,
      branchStart: own.branchStart && { ...own.branchStart, height: own.branchStart.height - 1 },
    }),
  ],
])('the checker catches a miner that %s', (_fault, distort) => {
  expect(SEEDS.some((seed) => runHistory(seed, distort).hidden > 0)).toBe(true);
});
