/** Whenever the network is quiet, what a subscriber has been told equals what its node's reads return. */
import { beforeAll, expect, it, onTestFinished, vi } from 'vitest';
import { createRng } from '../../node/platform/util/rng.ts';
import { build } from '../testing/daemon.ts';
import { startTestnet } from './index.ts';

beforeAll(build);

const SEED = Number(process.env.WATTMESH_TEST_SEED ?? 1);
const ROUNDS = 9;
const WAIT = { timeout: 30_000 };
const [FULL, LIGHT] = ['n02', 'n04'];
const community = {
  name: 'Four',
  timeZone: 'UTC',
  tariff: { buyPerKwh: 0.3, feedInPerKwh: 0.1 },
  members: ['Mill', 'Roof', 'Barn', 'Flat'].map((name) => ({ name })),
};

/** Keeps what the events say, as a client would. `seen` collects every state that an order had. */
async function follow(node, seen) {
  const told = { fromStep: 0, steps: new Map() };
  const onEvent = ({ data }) => {
    if (data.snapshot) told.steps.clear();
    told.fromStep = data.fromStep;
    for (const rows of data.steps) told.steps.set(rows.step, rows);
    for (const { state } of data.steps.flatMap(({ orders }) => orders)) seen.add(state);
  };
  await node.subscribe('member', onEvent, { resume: true });

  return () => {
    const steps = [...told.steps.values()].filter(({ step }) => step >= told.fromStep);
    const [orders, lines, readings] = ['orders', 'lines', 'readings'].map((rows) =>
      steps.flatMap((step) => step[rows]),
    );
    return { fromStep: told.fromStep, orders, lines, readings };
  };
}

async function readRows({ call, member }, fromStep) {
  const { items } = await call('market_listOrders', { limit: 100 });
  const { lines, readings } = await call('prosumer_getStatement', { id: member, fromStep, toStep: 1000 });
  const byStep = (rows) => rows.filter(({ step }) => step >= fromStep).sort((a, b) => a.step - b.step);
  return { fromStep, orders: byStep(items), lines: byStep(lines), readings };
}

/** Places an order in the latest open step, and sometimes cancels it. */
async function trade(rng, { name, call }) {
  const order = {
    side: name === FULL ? 'sell' : 'buy',
    energyWh: 100 + rng.below(300),
    limitMicroEurPerKwh: name === FULL ? 150_000 : 250_000,
  };
  const { id } = await call('market_submitOrder', order);
  if (rng.below(4) === 0) await call('market_cancelOrder', { id });
}

async function start(options) {
  const net = await startTestnet({ singleProcess: true, agents: false, warmUpDays: 0, ...options });
  onTestFinished(() => net.close());
  return net;
}

it('member follows splits, heals and restarts, on a full and on a light node', async () => {
  const rng = createRng(BigInt(SEED));
  const nodeSettings = { [LIGHT]: { chain: { keepBlocks: 64 } } };
  const net = await start({ community, miners: 3, nodesPerProcess: 1, nodeSettings, seed: 16_200 + SEED });
  await net.advance({ toStep: 0 });

  const seen = new Set();
  const nodes = [FULL, LIGHT].map(net.node);
  const readTold = await Promise.all(nodes.map((node) => follow(node, seen)));

  async function compare() {
    for (const [i, node] of nodes.entries()) {
      const compareOnce = async () => {
        const told = readTold[i]();
        expect(told, node.name).toEqual(await readRows(node, told.fromStep));
      };
      await vi.waitFor(compareOnce, WAIT);
    }
  }

  async function tradeAndAdvance(goal) {
    for (const node of nodes) await trade(rng, node);
    await compare();
    await net.advance(goal);
    await compare();
  }

  const disturbances = [
    async function split() {
      const blocks = 4 + rng.below(24);
      await net.partition([[FULL, LIGHT]]);
      await tradeAndAdvance({ blocks, by: [FULL] });
      await net.advance({ blocks: 2 * blocks + 8, by: ['n01', 'n03'] });
      await net.heal();
    },
    async function restart() {
      const name = rng.below(2) === 0 ? FULL : LIGHT;
      await (rng.below(2) === 0 ? net.kill(name) : net.stop(name));
      await net.advance({ blocks: 1 + rng.below(12) });
      await net.start(name);
    },
    () => net.advance({ steps: 4 }),
  ];

  for (let round = 0; round < ROUNDS; round++) {
    await tradeAndAdvance({ blocks: 1 + rng.below(4) });
    await disturbances[round % disturbances.length]();
    await net.advance({ blocks: 4 });
    await compare();
  }

  expect((await nodes[1].call('node_info')).roles).toContain('light');

  // The window has moved, and is as long as that of the list.
  const { step } = (await nodes[0].call('market_listOpenSteps')).items.at(-1);
  expect(step).toBeGreaterThan(24);
  for (const read of readTold) expect(step - read().fromStep).toBeOneOf([22, 23]);
  expect([...seen]).toEqual(expect.arrayContaining(['pending', 'filled', 'cancelled', 'dropped']));
});

it('newStep announces a clearing, and corrects a settlement that a reorganisation replaced', async () => {
  const net = await start({ miners: 4, prosumers: 0, seed: 21 });
  const [buyer, seller] = ['n02', 'n03'].map(net.node);
  await net.advance({ toStep: 0 });

  const events = [];
  await net.partition([['n02', 'n03']]);
  const { step } = (await buyer.call('market_listOpenSteps')).items.at(-1);
  await buyer.subscribe('newStep', ({ data }) => data.step === step && events.push(data));
  await buyer.call('market_submitOrder', { side: 'buy', step, energyWh: 650, limitMicroEurPerKwh: 190_000 });
  await seller.call('market_submitOrder', { side: 'sell', step, energyWh: 650, limitMicroEurPerKwh: 90_000 });

  while (!(await buyer.call('market_getStep', { step })).settled)
    await net.advance({ blocks: 1, by: ['n02'] });
  await expect.poll(() => events.at(-1)).toMatchObject({ settled: true, energy: { auctionWh: 650 } });
  expect(events.find(({ cleared }) => cleared).phase).toBe('delivery');

  await net.advance({ blocks: 70, by: ['n01'] });
  await net.heal();
  await net.advance({ blocks: 0, by: ['n01'] });
  await net.advance({ blocks: 6 });

  const { asOf: _, ...replaced } = await buyer.call('market_getStep', { step });
  expect(replaced.energy.auctionWh).toBe(0);
  await expect.poll(() => events.at(-1)).toEqual(replaced);
});
