import { expect, it } from 'vitest';
import { decree } from '../../../chain/market/testing/helpers.ts';
import { tipState } from '../../../daemon/access/node-access.ts';
import { startWritingNode } from '../../../daemon/api/testing/writing-node.ts';
import { requireNoPendingPostings } from './booking.ts';

const PAYMENT = { kind: 'payment', account: 'p-0001', amountNanoEur: '5000000000', reference: 'a' };

it('is not held up by an invalid posting', async () => {
  const node = await startWritingNode();
  await node.access.submit(node.sign(decree('post', { step: 24, sequence: 0 }, { entries: [] })));

  expect((await node.call('tx_getPending')).count).toBe(1);
  await expect(requireNoPendingPostings(node)).resolves.toBeUndefined();
});

it('names a harmless action that frees a posting behind a gap', async () => {
  const node = await startWritingNode();
  const readRemedy = () => requireNoPendingPostings(node).catch(({ remedy }) => remedy);
  const lift = { member: 1, untilStep: 0, evidence: new Uint8Array(32) };
  await node.access.submit(node.sign(decree('suspend', { step: 0, sequence: 0 }, lift)));
  await node.call('regulator_propose', { action: { kind: 'post', entries: [PAYMENT] } });
  expect(await readRemedy()).toMatch(/^repeat the command/);

  await node.mine(15, []);
  expect(await readRemedy()).toContain('regulator lift MEMBER');

  const before = tipState(node.access).member(2);
  await node.call('regulator_propose', { action: { kind: 'lift', member: 'p-0002' } });
  await node.mine(1);
  expect(await readRemedy()).toBeUndefined();
  expect(tipState(node.access).member(2)).toEqual(before);

  const { items } = await node.call('tx_getOutbox');
  expect(items.map(({ status }) => status)).toEqual(['expired', 'included', 'included']);
});
