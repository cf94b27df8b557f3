import { expect, it } from 'vitest';
import { startWritingNode } from '../testing/writing-node.ts';

const ORDER = { side: 'buy', energyWh: 1000, limitMicroEurPerKwh: 250_000, step: 0 };

const readOrder = async (node) => (await node.call('market_listOrders')).items[0];

it('never calls an order closed on a node that will learn its fill', async () => {
  const node = await startWritingNode();
  await node.call('market_submitOrder', ORDER);

  const seen = new Map();
  for (let block = 0; block < 17; block++) {
    const { state, canCancel } = await readOrder(node);
    seen.set(state, canCancel);
    await node.mine(1);
  }
  expect([...seen]).toEqual([
    ['pending', true],
    ['open', true],
    ['clearing', false],
    ['unfilled', false],
  ]);
});

it('calls an order expired if no block included it, and dropped if its block was orphaned', async () => {
  const node = await startWritingNode();
  const { id } = await node.call('market_submitOrder', ORDER);
  await node.mine(15, []);
  expect((await readOrder(node)).state).toBe('expired');

  node.access.core.outbox.get(id).orphaned = { height: 1, idHex: 'ab'.repeat(32) };
  expect(await readOrder(node)).toMatchObject({
    state: 'dropped',
    note: expect.stringContaining('orphaned'),
  });
  expect((await node.call('tx_getTimeline', { id })).status).toBe('dropped');
});

it("lists a step's orders newest first, although the last one takes the lowest number", async () => {
  const node = await startWritingNode();
  for (const energyWh of [1, 2, 3, 4]) await node.call('market_submitOrder', { ...ORDER, energyWh });
  await node.mine(1);

  const { items } = await node.call('market_listOrders');
  expect(items.map(({ energyWh }) => energyWh)).toEqual([4, 3, 2, 1]);
});
