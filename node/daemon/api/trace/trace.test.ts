/** Traces on a short chain with a fork. trace.slow.test.ts has whole runs, pruning and broken blocks. */
import { expect, it } from 'vitest';
import { callersOf } from '../testing/access.ts';
import { createBusyChain } from '../testing/busy-chain.ts';

const { access, start, extend } = createBusyChain();
const shared = extend(start, 2, [0]);
const main = extend(shared, 4, [1]);
const side = extend(shared, 3, [2]);

it.each([
  ['main', main[3], true],
  ['side', side[3], false],
])('reproduces a block of the %s branch, and says which that is', async (_, { node, block }, mainChain) => {
  const stateRoot = block.signedHeader.header.body.stateRoot.toHex();

  expect(await callersOf(access).call('chain_traceBlock', { hash: node.idHex })).toMatchObject({
    height: 3,
    hash: node.idHex,
    mainChain,
    violation: null,
    roots: { stateRoot: { header: stateRoot, computed: stateRoot } },
  });
});
