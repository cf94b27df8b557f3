/** `--wait` of `member register`, `regulator admit` and `regulator miner add`. */
import { beforeEach, expect, it } from 'vitest';
import { ask, failWith } from './testing/fake-node.ts';
import { enterSandbox } from './testing/sandbox.ts';

beforeEach(enterSandbox);

const ID = 'ab'.repeat(32);

/** Gives each answer once. */
const inTurn =
  (...answers) =>
  () =>
    answers.shift();
const listMethods = (calls) => calls.map(([method]) => method);

it('registers once the node is in sync, and returns once that is in a block', async () => {
  const { code, out, calls } = await ask('member register --wait', {
    member_register: inTurn(failWith('NODE_NOT_IN_SYNC'), {}),
    member_status: inTurn({ status: 'submitted' }, { status: 'registered' }),
  });

  expect([code, out]).toEqual([0, expect.stringContaining(': registered\n')]);
  expect(listMethods(calls)).toEqual([
    'member_register',
    'member_register',
    'member_status',
    'tx_get',
    'member_status',
  ]);
});

it('ends the wait for a registration that was dropped', async () => {
  const answers = { member_status: { status: 'unknown' }, tx_get: failWith('TX_DROPPED') };

  expect((await ask('member register --wait', answers)).err).toContain('TX_DROPPED');
});

it('does not repeat a registration that is refused for another reason', async () => {
  const { err, calls } = await ask('member register --wait', { member_register: failWith('TX_DUPLICATE') });

  expect([err, calls.length]).toEqual([expect.stringContaining('TX_DUPLICATE'), 1]);
});

it('names the member that this admission has made', async () => {
  const items = [
    { transaction: 'cd'.repeat(32), member: 'p-0005' },
    { transaction: ID, member: 'p-0004' },
  ];
  const { out } = await ask(`regulator admit ${ID} --wait`, {
    regulator_propose: { status: 'pending', kind: 'admit', id: ID },
    tx_get: { status: 'mined', blockHeight: 7 },
    regulator_listActions: { items },
  });

  expect(out).toBe('admitted as p-0004 in block 7\n');
});

it('waits for a seat that is final, but not yet in force', async () => {
  const miners = [{ member: 'p-0000' }, { member: 'p-0001' }];
  const { out } = await ask('regulator miner add p-0001 --wait', {
    regulator_propose: { status: 'pending', kind: 'changeMiner', id: ID },
    tx_get: { status: 'final', blockHeight: 7 },
    regulator_getAuthorities: inTurn(
      { miners: miners.slice(0, 1), pendingMiners: [{ height: 7 }, { height: 9 }] },
      { miners, quorum: 2, pendingMiners: [{ height: 9 }] },
    ),
  });

  expect(out).toBe('The miners are now p-0000, p-0001. Finality needs 2 of them.\n');
});

it('does not wait for a decree that lacks signatures', async () => {
  const { out, calls } = await ask('regulator miner add p-0001 --wait', {
    regulator_propose: { status: 'partly-signed', id: null, missing: 1 },
  });

  expect([out, listMethods(calls)]).toEqual([expect.stringContaining('needs 1 more'), ['regulator_propose']]);
});
