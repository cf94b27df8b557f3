import { expect, it } from 'vitest';
import { bid, decree } from '../../../chain/market/testing/helpers.ts';
import { checkWrites } from '../../warnings/dropped-writes.ts';
import { startWritingNode } from '../testing/writing-node.ts';

const post = (entry) => ({
  action: { kind: 'post', entries: [{ account: 'p-0001', amountNanoEur: '5000000000', ...entry }] },
});
const pay = (node, reference) => node.call('regulator_propose', post({ kind: 'payment', reference }));
const lift = (step) =>
  decree('suspend', { step, sequence: 0 }, { member: 1, untilStep: 0, evidence: new Uint8Array(32) });
const readStatus = async (node, { id }) => (await node.call('tx_get', { id })).status;

function readWarning({ access }) {
  return checkWrites(access)
    .map(({ message, remedy }) => `${message} | ${remedy}`)
    .join();
}

it('refuses a penalty that is given twice, and books the payment after it, also many steps later', async () => {
  const node = await startWritingNode();
  await node.mine(28);
  const penalty = post({ kind: 'penalty', fromStep: 0, untilStep: 1 });

  await node.call('regulator_propose', penalty);
  expect((await node.fail('regulator_propose', penalty)).data.reason).toBe('POSTING_DUPLICATE');
  const payment = await pay(node, 'a');

  await node.mine(24, []);
  await node.mine(1);
  expect([await readStatus(node, payment), readWarning(node)]).toEqual(['included', '']);
});

it('advises repeating a payment only once a final block has used its number', async () => {
  const node = await startWritingNode();
  const { id } = await pay(node, 'a');

  await node.mine(1, [lift(0)]);
  expect(readWarning(node)).toMatch(
    new RegExp(`payment ${id.slice(0, 12)} .p-0001, 5.00 EUR. became invalid.*do not repeat yet$`),
  );

  await node.mine(12);
  expect(readWarning(node)).toMatch(/submit again/);
  expect(readWarning(await startWritingNode({}, node.records))).toMatch(/submit again/);

  await pay(node, 'a');
  expect(readWarning(node)).toBe('');
});

it('warns of a payment behind a gap, refuses its repetition, and books it once the gap is filled', async () => {
  const node = await startWritingNode();
  await node.access.submit(node.sign(lift(0)));
  const stranded = await pay(node, 'a');

  await node.mine(15, []);
  expect(readWarning(node)).toMatch(/^an accepted write .*behind a gap.*may still take effect/);
  await expect(pay(node, 'a')).rejects.toThrow('POSTING_DUPLICATE');

  expect((await pay(node, 'b')).sequence).toBe(0);
  await node.mine(2);
  expect([await readStatus(node, stranded), readWarning(node)]).toEqual(['included', '']);
});

it('gives the number of an invalid decree to the next one', async () => {
  const node = await startWritingNode();
  await node.access.submit(node.sign(decree('post', { step: 24, sequence: 0 }, { entries: [] })), {});
  expect(readWarning(node)).toMatch(/became invalid .the batch is empty.*may still take effect/);
  expect((await node.call('tx_getPending')).items).toMatchObject([{ invalid: 'POSTING_RANGE' }]);

  const payment = await pay(node, 'a');
  await node.mine(1);
  expect([payment.sequence, await readStatus(node, payment)]).toEqual([0, 'included']);
});

it("announces a client's expired order for a day, but not the agent's", async () => {
  const node = await startWritingNode();
  await node.access.submit(node.sign(bid({ step: 0, account: 3, energyWh: 1, limit: 1 })));
  await node.call('market_submitOrder', { side: 'buy', energyWh: 300, limitMicroEurPerKwh: 200_000 });

  await node.mine(14, []);
  expect(readWarning(node)).toMatch(/^an accepted write .* for step 0 expired.*do not repeat yet$/);

  await node.mine(12, []);
  expect(readWarning(node)).toMatch(/order again/);

  node.now.wallMs += 86_400_000;
  expect(readWarning(node)).toBe('');
});

it('announces an order that expired while the node was off for days, also after a restart', async () => {
  const node = await startWritingNode();
  await node.call('market_submitOrder', { side: 'buy', energyWh: 300, limitMicroEurPerKwh: 200_000 });

  node.now.wallMs += 10 * 86_400_000;
  await node.mine(26, []);
  expect(readWarning(node)).toMatch(/order again.*new request id/);

  const restarted = await startWritingNode({}, node.records);
  restarted.now.wallMs = node.now.wallMs + 86_399_999;
  expect(readWarning(restarted)).toMatch(/order again/);
  restarted.now.wallMs += 1;
  expect(readWarning(restarted)).toBe('');
});

it('keeps announcing a displaced payment that the node resubmits, as it does after a deep fork', async () => {
  const node = await startWritingNode();
  const { id } = await pay(node, 'a');
  await node.mine(1, [lift(0)]);

  await node.access.submit(node.access.core.outbox.get(id).transaction);
  expect(readWarning(node)).toMatch(/payment .* became invalid/);
});
