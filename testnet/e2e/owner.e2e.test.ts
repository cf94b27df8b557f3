/** Agents on real nodes, beside an owner who orders and meters that fail. */
import { join } from 'node:path';
import { connectAsync } from 'mqtt';
import { beforeAll, expect, it, onTestFinished } from 'vitest';
import { startTestnet } from '../kit/index.ts';
import { build, wattmesh } from '../testing/daemon.ts';

beforeAll(build);

async function start(options) {
  const net = await startTestnet({
    miners: 1,
    singleProcess: true,
    warmUpDays: 0,
    policy: 'none',
    ...options,
  });
  onTestFinished(net.close);
  return net;
}

const order = (node, side, energyWh, step) =>
  node.call('market_submitOrder', { side, energyWh, step, limitMicroEurPerKwh: 150_000 });
const listOrders = async (node, step) => (await node.call('market_listOrders', { step })).items;
const readDecision = async (node, fromStep) =>
  (await node.call('prosumer_getDecisions', { fromStep })).steps[0];

/** Whether each flat's meter publishes at a tick. A step has three ticks, and step 0 begins at tick 0. */
const FLATS = {
  Short: (tick) => tick < 18 || tick >= 27,
  Long: (tick) => tick < 18,
  Slow: (tick) => tick % 12 === 1,
  Mistyped: () => true,
  Official: () => false,
  Excess: () => true,
};
const NAMES = Object.keys(FLATS);
const LAST_STEP = 13;

function startStreet() {
  const configure = (name, id) => ({
    metering: { meters: [{ id, payload: 'tasmota', device: 'plug' }] },
    household: { tradeWithoutReadings: name === 'Official' },
  });

  return start({
    seed: 5,
    community: {
      name: 'Faults',
      timeZone: 'Europe/Rome',
      period: { from: '2025-06-10', to: '2025-06-12' },
      tariff: { buyPerKwh: 0.3, feedInPerKwh: 0.1 },
      members: [
        { name: 'Roof', pv: { kwp: 30 }, home: { residents: 1 } },
        ...NAMES.map((name) => ({ name, connectionKw: 3, home: { residents: 4 } })),
      ],
    },
    nodeSettings: Object.fromEntries(
      NAMES.map((name, i) => [`n0${i + 2}`, configure(name, `p-000${i + 1}`)]),
    ),
  });
}

const selectFlat = (net, name) => ['--data-dir', join(net.dir, 'nodes', `n0${NAMES.indexOf(name) + 2}`)];

async function connectMeter(net, name) {
  const username = net.node(name).member;
  const password = (await wattmesh('meters', 'password', username, ...selectFlat(net, name))).out.trim();
  const { broker } = await net.node(name).call('meters_list');
  const device = await connectAsync(broker, { username, password });
  onTestFinished(() => device.endAsync(true));

  const topic = `tele/${name === 'Mistyped' ? 'plg' : 'plug'}/SENSOR`;
  return async (tick) => {
    const Total = (100_000 + tick * (name === 'Excess' ? 8000 : 200)) / 1000;
    if (FLATS[name](tick))
      await device.publishAsync(topic, JSON.stringify({ ENERGY: { Total } }), { qos: 1 });
  };
}

it('an agent trades only while its meter gives exact readings, and says why not', async () => {
  const net = await startStreet();
  const meters = await Promise.all(NAMES.map((name) => connectMeter(net, name)));
  for (let tick = -6; tick < 3 * (LAST_STEP + 3); tick++) {
    for (const publish of meters) await publish(tick);
    await net.advance({ seconds: 4 });
  }

  const listTraded = async (name) => {
    const { readings } = await net.node('Roof').call('prosumer_getStatement', { id: net.node(name).member });
    return readings
      .map((reading) => ({ ...reading, ...reading.sharing }))
      .filter(({ boughtWh }) => boughtWh > 0);
  };
  for (const name of ['Slow', 'Mistyped', 'Excess']) expect(await listTraded(name), name).toEqual([]);
  expect(
    (await listTraded('Long')).filter(({ metering }) => metering !== 'exact').length,
  ).toBeLessThanOrEqual(3);
  for (const name of ['Short', 'Official'])
    expect((await listTraded(name)).at(-1).step, name).toBeGreaterThan(10);

  const long = net.node('Long');
  expect((await readDecision(long, 12)).reason).toBe('trading is paused: the meter is silent');
  expect((await long.call('node_health')).warnings).toContainEqual({
    code: 'READING_SUBSTITUTED',
    message: expect.stringContaining('trading is paused'),
    remedy: expect.stringContaining('household.tradeWithoutReadings'),
  });
  expect((await order(long, 'buy', 100)).warnings.join()).toContain('the meter is silent');

  expect((await wattmesh('meters', 'list', ...selectFlat(net, 'Mistyped'))).out).toContain(
    'p-0004 publishes on "tele/plg/SENSOR", but the node expects "tele/plug/SENSOR"',
  );
});

it('an agent pauses for a stuck register, tells its household, and the verdict accepts that', async () => {
  const metering = { meters: [{ id: 'p-0001', payload: 'tasmota', device: 'plug' }] };
  const net = await start({
    preset: 'pilot-15min',
    prosumers: 2,
    agents: true,
    nodeSettings: { n02: { metering } },
  });
  const home = net.node('n02');

  const folder = ['--data-dir', join(net.dir, 'nodes', 'n02')];
  const password = (await wattmesh('meters', 'password', 'p-0001', ...folder)).out.trim();
  const device = await connectAsync((await home.call('meters_list')).broker, {
    username: 'p-0001',
    password,
  });
  onTestFinished(() => device.endAsync(true));

  // The pause must outlast the steps that the verdict grants a device for its first readings.
  const isOver = async () => (await home.call('lab_getActivity', { steps: 99 })).pausedSteps.includes(6);
  for (let tick = 0; tick < 30 && !(await isOver()); tick++) {
    await device.publishAsync('tele/plug/SENSOR', '{"ENERGY": {"Total": 100, "Power": 1500}}', { qos: 1 });
    await net.advance({ seconds: 450 });
  }

  const { steps } = await home.call('prosumer_getDecisions', { fromStep: 8 });
  expect(steps.map(({ reason }) => reason)).toContain(
    "trading is paused: the meter's register counts nothing",
  );
  expect((await (await fetch(`${home.url}/home.json`)).json()).tasks).toEqual(['meter-count']);

  const { checks } = await net.check();
  expect(checks.find(({ name }) => name.startsWith('agents paused only'))).toMatchObject({
    status: 'passed',
  });
  expect(await isOver()).toBe(true);
});

it("an agent leaves its owner's sealed order alone, also on light nodes", async () => {
  const net = await start({ preset: 'pilot-15min', seed: 611, prosumers: 2, agents: true, startHour: 2 });
  await net.advance({ blocks: 8 });
  const nodes = net.nodes.map(({ name }) => net.node(name));
  for (const node of nodes) await order(node, 'sell', 100, 0);
  await net.advance({ toStep: 0 });

  for (const node of nodes) {
    expect(await listOrders(node, 0)).toMatchObject([{ side: 'sell', state: 'unfilled', note: null }]);
    expect((await node.call('node_health')).warnings).toEqual([]);
  }

  // The miner's home needs too little for an order.
  for (const node of nodes.slice(1))
    expect((await readDecision(node, 0)).reason).toContain('the owner has an order on the other side');
});

it("an agent subtracts its owner's open order, and signs nothing against one that waits in a cut", async () => {
  const net = await start({ seed: 611, prosumers: 2, agents: true, startHour: 1 });
  const [same, cut] = [net.node('n02'), net.node('n03')];
  await net.advance({ seconds: 20 });

  // Step 1 opens at 12 s on the market clock, which lags by three blocks, however long they take.
  const genesis = await net.node('n01').call('chain_getBlock', { height: 0 });
  const isOpen = async () => (await cut.call('chain_getInfo')).marketClockMs >= genesis.timestampMs + 12_000;
  while (!(await isOpen())) await net.advance({ blocks: 1 });

  await order(same, 'buy', 20, 2);
  await net.partition([['n03']]);
  const { step } = await order(cut, 'sell', 100);

  const hasGivenWay = async () => (await readDecision(cut, step))?.reason.includes('withheld');
  for (let second = 0; second < 12 && !(await hasGivenWay()); second++) await net.advance({ seconds: 1 });
  await net.heal();
  await net.advance({ toStep: 2 });

  expect(await listOrders(cut, step)).toMatchObject([{ side: 'sell' }]);
  const { energyWh } = await readDecision(same, 2);
  expect(await listOrders(same, 2)).toMatchObject([{ energyWh: energyWh - 20 }, { energyWh: 20 }]);
});
