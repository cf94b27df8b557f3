/** A node that cannot give a block's balance changes still shows the block. */
import { beforeEach, expect, it } from 'vitest';
import { ask, failWith, readExample } from '../../testing/fake-node.ts';
import { enterSandbox } from '../../testing/sandbox.ts';

beforeEach(enterSandbox);

const { hash } = readExample('chain_getBlock');

const refuseBalances = (code) => ({
  chain_search: { items: [{ kind: 'block', id: hash, blockHeight: 42 }], more: false },
  chain_getBlock: ({ balanceChanges }) => (balanceChanges ? failWith(code) : {}),
});

it.each([
  ['chain block 42', 'RECEIPTS_MISSING'],
  ['chain show 42', 'HISTORY_NOT_KEPT'],
])('%s shows the block after %s, and says what is missing', async (typed, code) => {
  const { out, err } = await ask(typed, refuseBalances(code));

  expect(out).toContain(hash);
  expect(err).toBe('note: the balance changes are not shown: the node says no\n');
});

it.each([
  ['chain block 42 --balances', refuseBalances('RECEIPTS_MISSING')],
  ['chain block 42', { chain_getBlock: failWith('HISTORY_NOT_KEPT') }],
])('%s fails if what it asks for is missing', async (typed, answers) => {
  const { out, err } = await ask(typed, answers);

  expect(out).toBe('');
  expect(err).toContain('error: the node says no');
  expect(err).not.toContain('note:');
});

it('says that no balance changed, if it was asked for the changes', async () => {
  const answers = { chain_getBlock: { balanceChanges: [] } };

  expect((await ask('chain block 42 --balances', answers)).out).toContain('This block changes no balance.');
  expect((await ask('chain block 42', answers)).out).not.toContain('changes no balance');
});
