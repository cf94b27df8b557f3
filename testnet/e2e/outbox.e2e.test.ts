/** Acknowledged transactions survive cuts and restarts, on real processes with the paced clock. */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { startTestnet } from '../kit/index.ts';
import { build } from '../testing/daemon.ts';
import { makeTestnetHome } from '../testing/testnet.ts';

const { dir: saved, remove } = makeTestnetHome();
const [REGULATOR, MINER, HOME] = ['n02', 'n01', 'n03'];
let net: Awaited<ReturnType<typeof startTestnet>>;

beforeAll(async () => {
  await build();
  net = await startTestnet({ miners: 2, prosumers: 1, nodesPerProcess: 1, agents: false });
});
afterAll(async () => {
  await net?.close();
  await remove();
});

const call = (name, method, params = {}) => net.node(name).call(method, params);
const order = (name, energyWh, step = undefined) =>
  call(name, 'market_submitOrder', { side: 'buy', energyWh, limitMicroEurPerKwh: 100_000, step });

async function restart(name) {
  await net.kill(name);
  await net.start(name);
}

/** Advances until a node has the transactions in blocks. One that expires rejects with TX_DROPPED. */
async function untilIncluded(name, sent, network = net) {
  const findPending = async () => {
    const found = sent.map(({ id }) => network.node(name).call('tx_get', { id }));
    return (await Promise.all(found)).some(({ status }) => status === 'pending');
  };
  while (await findPending()) await network.advance({ blocks: 1 });
}

it('gives a restarted light node the next sequence number, and includes both orders', async () => {
  await net.advance({ steps: 1 });
  const first = await order(HOME, 300);
  await untilIncluded(HOME, [first]);

  await restart(HOME);
  await net.advance({ blocks: 0 });
  const second = await order(HOME, 700, first.step);
  expect([first.sequence, second.sequence]).toEqual([1, 2]);

  await untilIncluded(HOME, [second]);
  const { bids } = await call(MINER, 'market_getOrderBook', { step: first.step });
  expect(bids).toEqual([{ priceMicroEurPerKwh: 100_000, energyWh: 1000, orders: 2 }]);
});

it('lets a light node on a dead connection refuse, accept and cancel, while the clock stands', async () => {
  await net.advance({ steps: 1 });
  await net.blackHole(HOME);
  await expect(order(HOME, 4_000_000)).rejects.toMatchObject({ code: 'ORDER_ENERGY' });
  const { id, step } = await order(HOME, 450);

  await restart(HOME);
  await expect(order(HOME, 50)).rejects.toMatchObject({ code: 'NODE_NOT_IN_SYNC' });
  const cancel = await call(HOME, 'market_cancelOrder', { id });
  const list = async () => (await call(HOME, 'market_listOrders', { step })).items;
  expect(await list()).toMatchObject([{ id, state: 'cancel-requested' }]);

  await net.heal();
  await restart(HOME);
  await untilIncluded(HOME, [cancel]);
  expect(await list()).toMatchObject([{ id, state: 'cancelled' }]);
  expect((await call(MINER, 'market_getOrderBook', { step })).bids).toEqual([]);
});

it('delivers what a light and a full node accepted during a cut, although both were killed', async () => {
  await call(REGULATOR, 'mining_stop');
  await net.advance({ steps: 1 });
  await net.partition([[REGULATOR], [HOME]]);

  const ofHome = await order(HOME, 900);
  const own = [await order(REGULATOR, 400), await call(REGULATOR, 'member_update', { pvWp: 2000 })];
  await call(REGULATOR, 'regulator_propose', {
    action: { kind: 'updateMember', member: 'p-0002', batteryWh: 2000 },
  });
  await restart(REGULATOR);
  await call(REGULATOR, 'mining_stop');
  await net.kill(HOME);

  const { outbox } = await call(REGULATOR, 'node_info');
  expect(outbox.kinds).toEqual(expect.arrayContaining(['order', 'declare', 'amend']));
  const { items } = await call(REGULATOR, 'tx_getOutbox', { status: 'waiting' });
  const sent = [...own, items.find(({ kind }) => kind === 'amend')];

  await net.heal();
  await net.start(HOME);
  expect(await call(HOME, 'tx_get', { id: ofHome.id })).toMatchObject({ status: 'pending' });
  await untilIncluded(REGULATOR, sent);
  await untilIncluded(HOME, [ofHome]);
  for (const { id } of [...sent, ofHome])
    expect((await call(MINER, 'tx_get', { id })).blockHeight).toBeGreaterThan(0);
  await call(REGULATOR, 'mining_start');
});

it('knows that a transaction expired while its node was down, also without its chain database', async () => {
  await net.partition([[HOME]]);
  const { id } = await order(HOME, 100);
  await net.stop(HOME);
  await net.heal();
  await net.advance({ steps: 5 });

  rmSync(join(net.dir, 'nodes', HOME, 'headers'), { recursive: true });
  await net.start(HOME);
  await net.advance({ blocks: 1 });

  await expect(call(HOME, 'tx_get', { id })).rejects.toMatchObject({ code: 'TX_DROPPED' });
  expect(await call(HOME, 'tx_getTimeline', { id })).toMatchObject({
    status: 'expired',
    transaction: { kind: 'order' },
    dropped: { code: 'TX_EXPIRED' },
  });
  const { items } = await call(HOME, 'tx_getOutbox', { limit: 100 });
  const orders = items.filter(({ kind }) => kind === 'order');
  expect(orders.map(({ status }) => status)).toEqual(['final', 'final', 'final', 'final', 'expired']);

  const { warnings } = await call(HOME, 'node_health');
  expect(warnings.find(({ code }) => code === 'WRITE_DROPPED').message).toContain(id.slice(0, 12));
});

it('keeps pending transactions in a saved network', async () => {
  await net.advance({ steps: 1 });
  const [ofHome, ofMiner] = [await order(HOME, 500), await order(MINER, 500)];
  await net.save(saved);

  const copy = await startTestnet({ from: saved });
  onTestFinished(copy.close);
  await untilIncluded(HOME, [ofHome], copy);
  await untilIncluded(MINER, [ofMiner, ofHome], copy);
  expect((await copy.check()).checks.filter(({ ok }) => !ok)).toEqual([]);
});
