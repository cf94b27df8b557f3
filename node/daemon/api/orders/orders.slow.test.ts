import { expect, it } from 'vitest';
import { ask, bid, contract } from '../../../chain/market/testing/helpers.ts';
import { createMemoryStore } from '../../../platform/storage/testing/memory-store.ts';
import { genesisOf, tipState } from '../../access/node-access.ts';
import { createSealedOrders } from '../../roles/member/sealed-orders.ts';
import { openOutboxStore } from '../../store/outbox/outbox-store.ts';
import { checkWrites } from '../../warnings/dropped-writes.ts';
import { createHandlers } from '../index.ts';
import { startWritingNode } from '../testing/writing-node.ts';

const ORDER = { side: 'buy', energyWh: 1000, limitMicroEurPerKwh: 250_000 };
const SEALED = { params: { sealedOrders: true, revealWindowMs: 6000, depositNanoEur: 1000n } };

const buy = (node, change = {}) => node.call('market_submitOrder', { ...ORDER, ...change });
const listStates = async (node) => (await node.call('market_listOrders')).items.map(({ state }) => state);

function keepSealedOrders({ access }) {
  access.sealed = createSealedOrders({
    genesis: genesisOf(access),
    file: { load: () => [], save() {} },
    salt: (length) => new Uint8Array(length),
  });
}

/** Stores the outbox's entries as final, which no block of this chain becomes, and restarts the node. */
async function restartWhenFinal({ access: { core }, records, mined }, community = {}) {
  const store = await openOutboxStore(async () => createMemoryStore(records), core.chain.rules.genesisRoot);
  const entries = core.outbox.list().map((entry) => ({ ...entry, status: 'final', isSettled: true }));
  await store.save({ entries, removed: [], requests: new Map(), sync: true });

  const restarted = await startWritingNode(community, records);
  for (const block of mined) await restarted.receive(block);
  return restarted;
}

it.each([
  [0, 'pending'],
  [1, 'open'],
])('cancels an order after %i blocks, when it is %s', async (blocks, state) => {
  const node = await startWritingNode();
  const { id } = await buy(node);
  await node.mine(blocks);
  expect(await listStates(node)).toEqual([state]);

  const sent = await node.call('market_cancelOrder', { id });
  expect(await listStates(node)).toEqual(['cancel-requested']);

  await node.mine(1);
  expect(await listStates(node)).toEqual(['cancelled']);
  expect((await node.call('market_getOrderBook', { step: 0 })).bids).toEqual([]);
  expect(await node.call('market_cancelOrder', { id })).toMatchObject({ id: sent.id, status: 'included' });
});

it("lists the owner's orders apart from the agent's, also one that took the agent's number", async () => {
  const node = await startWritingNode();
  const list = async (placedBy, limit) =>
    (await node.call('market_listOrders', { placedBy, limit })).items.map(({ step, sequence }) => [
      step,
      sequence,
    ]);

  for (let i = 0; i < 4; i++) await buy(node, { step: 0, energyWh: 10 });
  await node.access.submit(
    node.sign(bid({ step: 1, account: node.access.config.member, sequence: 0, energyWh: 10, limit: 1 })),
  );
  await node.mine(1);

  expect(await list(undefined, 1)).toEqual([[1, 0]]);
  expect(await list('owner', 1)).toEqual([[0, 0]]);
  expect(await list('owner', 9)).toEqual([0, 3, 2, 1].map((sequence) => [0, sequence]));
  expect(await list('agent', 9)).toEqual([[1, 0]]);
});

it("still lists all the owner's final orders as such after a restart", async () => {
  const node = await startWritingNode();
  for (let i = 0; i < 4; i++) await buy(node, { step: 0, energyWh: 10 });
  await node.mine(1);

  const restarted = await restartWhenFinal(node);
  const { items } = await restarted.call('market_listOrders', { placedBy: 'owner' });
  expect(items.map(({ sequence }) => sequence)).toEqual([0, 3, 2, 1]);
});

it('announces the lost deposit of a sealed order that was final before the node went off', async () => {
  const node = await startWritingNode(SEALED);
  keepSealedOrders(node);
  await buy(node);
  await node.mine(1);

  const restarted = await restartWhenFinal(node, SEALED);
  await restarted.mine(21, []);
  expect(checkWrites(restarted.access)).toMatchObject([
    { message: expect.stringContaining('was not revealed (the node was off or behind)') },
  ]);
});

it('cancels a sealed order with its reveal, keeps the deposit, and hides its terms from readers', async () => {
  const node = await startWritingNode(SEALED);
  const { access } = node;
  keepSealedOrders(node);

  const { id } = await buy(node);
  expect((await node.fail('market_submitOrder', { ...ORDER, side: 'sell', step: 0 })).data.reason).toBe(
    'ORDER_BOTH_SIDES',
  );
  await node.mine(1);
  const list = async (level) =>
    (await createHandlers(access).market_listOrders({ limit: 5 }, { access: level })).items;
  expect(await list('admin')).toMatchObject([{ id, state: 'sealed', energyWh: 1000 }]);
  expect(await list('read')).toMatchObject([{ side: null, energyWh: null, limitMicroEurPerKwh: null }]);

  await node.call('market_cancelOrder', { id });
  expect((await buy(node, { energyWh: 200 })).sequence).toBe(2);
  for (let block = 0; block < 16; block++) {
    for (const reveal of access.sealed.reveals(access.core, 3)) await access.submit(node.sign(reveal));
    await node.mine(1);
  }

  expect(await listStates(node)).toEqual(['unfilled', 'cancelled']);
  expect(tipState(access).account(3).debitNanoEur).toBe(0n);
  expect(checkWrites(access)).toEqual([]);
});

it('says when a cancellation comes too late, and refuses that of a foreign order', async () => {
  const node = await startWritingNode();
  const [first, second] = [await buy(node), await buy(node)];
  const foreign = await node.relay(node.sign(bid({ step: 0, account: 1, energyWh: 1, limit: 1 })));
  await node.mine(1);
  expect((await node.fail('market_cancelOrder', { id: foreign.idHex })).message).toContain(
    'belongs to p-0001',
  );

  await node.call('market_cancelOrder', { id: first.id });
  await node.mine(15, []);
  expect(checkWrites(node.access)[0].message).toMatch(/ for step 0 came too late$/);
  expect((await node.fail('market_cancelOrder', { id: second.id })).message).toMatch(/^too late/);
});

it("lists fills, compares a limit with the price, and keeps a settled step's book", async () => {
  const node = await startWritingNode();
  await node.mine(1, [ask({ step: 0, account: 0, energyWh: 800, limit: 150_000 })]);
  await buy(node);
  const low = await buy(node, { energyWh: 500, limitMicroEurPerKwh: 110_000 });
  await node.mine(27);

  expect((await node.call('market_listOrders')).items).toMatchObject([
    { id: low.id, state: 'unfilled', filledWh: 0, canCancel: false },
    { state: 'partly-filled', filledWh: 800, priceMicroEurPerKwh: 250_000 },
  ]);
  expect((await node.call('market_listOrders', { member: 'p-0000' })).items).toMatchObject([
    { side: 'sell', state: 'filled' },
  ]);
  expect((await node.call('tx_getTimeline', { id: low.id })).trade.clearing.unfilled).toMatchObject({
    reason: 'price',
    limitMicroEurPerKwh: 110_000,
    priceMicroEurPerKwh: 250_000,
  });

  expect((await node.call('market_getStep', { step: 0 })).settled).toBe(true);
  expect((await node.call('market_getOrderBook', { step: 0 })).asks).toEqual([
    { priceMicroEurPerKwh: 150_000, energyWh: 800, orders: 1 },
  ]);
});

it('takes any open step that can accept the order, counting contracts and waiting orders', async () => {
  const node = await startWritingNode();
  await node.mine(10, [contract({ step: 1, seller: 3, buyer: 1, energyWh: 300, price: 180_000 })]);

  expect((await buy(node, { energyWh: 5001 })).step).toBe(0);
  expect((await node.fail('market_submitOrder', ORDER)).data.reason).toBe('ORDER_BOTH_SIDES');
  expect((await node.fail('market_submitOrder', ORDER)).message).toContain('p-0003 is on the other side');
  expect((await node.fail('market_submitOrder', { ...ORDER, step: 0 })).data.reason).toBe('ORDER_ENERGY');
  expect((await buy(node, { energyWh: 999 })).step).toBe(0);
});

it.each([
  ['ORDER_BOTH_SIDES', ['contract', 'contract']],
  ['ORDER_BOTH_SIDES', ['contract', 'order']],
  ['ORDER_WINDOW_CLOSED', ['order', 'order']],
])('answers %s if the member sells in the open steps by %j', async (code, kinds) => {
  const node = await startWritingNode();
  const sales = kinds.map((kind, step) =>
    kind === 'order'
      ? ask({ step, account: 3, energyWh: 300, limit: 180_000 })
      : contract({ step, seller: 3, buyer: 1, energyWh: 300, price: 180_000 }),
  );
  await node.mine(10, sales);

  expect((await node.fail('market_submitOrder', ORDER)).data.reason).toBe(code);
});

it('advises waiting, and not cancelling, before the first step opens', async () => {
  const node = await startWritingNode({ params: { firstStepDelayMs: 600_000 } });

  const { data } = await node.fail('market_submitOrder', ORDER);
  expect(data).toMatchObject({
    reason: 'ORDER_WINDOW_CLOSED',
    hint: expect.stringMatching(/^wait until a step/),
  });
});

it("refuses a peer's impossible or late order at once, and names the open steps", async () => {
  const node = await startWritingNode();
  await node.mine(15);
  const offer = async (step, energyWh) =>
    (await node.relay(node.sign(bid({ step, account: 1, energyWh, limit: 1 })))).violation;

  expect((await offer(1, 4_000_000)).code).toBe('ORDER_ENERGY');
  expect((await offer(0, 1)).message).toBe('the window of step 0 has closed; steps 1 and 2 are open');
  expect(node.access.core.mempool.list()).toEqual([]);
});
