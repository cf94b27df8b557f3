/** A test states readings, prices and contracts. The roof runs the only full node; the other homes are light. */
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from 'vitest';
import { build } from '../testing/daemon.ts';
import { makeTestnetHome } from '../testing/testnet.ts';
import { startTestnet } from './index.ts';

const { dir: saved, remove } = makeTestnetHome();
beforeAll(build);
afterAll(remove);

const community = {
  name: 'Three',
  timeZone: 'UTC',
  stepMinutes: 15,
  tariff: { buyPerKwh: 0.3, feedInPerKwh: 0.1 },
  members: [
    { name: 'Roof', connectionKw: 6 },
    { name: 'Flat', battery: { kwh: 5 } },
    { name: 'Café', creditLimit: 0.1 },
  ],
};

async function start(options) {
  const net = await startTestnet({ singleProcess: true, ...options });
  onTestFinished(async () => {
    await net.close();
    rmSync(net.dir, { recursive: true, force: true });
  });
  return net;
}

function readStatement(net, name, step) {
  const id = net.node(name).member;
  return net.node('Roof').call('prosumer_getStatement', { id, fromStep: step, toStep: step });
}

const readPrice = async (net, step) =>
  (await net.node('Roof').call('market_getStep', { step })).wholesaleMicroEurPerKwh;
const listFailures = ({ checks }) => checks.filter(({ ok }) => !ok);
const refusal = (code, text) => ({ code, message: expect.stringContaining(text) });

it('bills what a test has set, also after restarts and in a copy', async () => {
  const net = await start({ community, miners: 1, nodesPerProcess: 2, agents: false, warmUpDays: 0 });
  expect(net.node('café').name).toBe('n03');
  expect(() => net.node('Cellar')).toThrow('unknown testnet node "Cellar"');

  const meterEvents = [];
  await net.node('Café').subscribe('meter', ({ data }) => meterEvents.push(data));
  await expect(net.node('Café').subscribe('newBlock', () => {})).rejects.toThrow('light node');

  // 6 kW for a quarter of an hour.
  await expect(net.setMeter('Roof', { exportWh: 1501 })).rejects.toMatchObject(refusal('USAGE', '1500 Wh'));
  await net.setMeter('Roof', { exportWh: 1500 });
  await net.setMeter('Café', { importWh: 333 });
  const { step } = await net.setMeter('Flat', { importWh: 7, exportWh: 401 });
  const price = await net.setPrice({ microEurPerKwh: -12_345 });

  // Each contract reserves 0.072 of the café's 0.10 EUR.
  const terms = { seller: 'Flat', buyer: 'Café', energyWh: 300, priceMicroEurPerKwh: 240_000 };
  expect(await net.contract(terms)).toMatchObject({ step });
  await expect(net.contract(terms)).rejects.toMatchObject(refusal('ORDER_CREDIT', 'Café'));
  const { id } = await net.contract({ ...terms, seller: 'Roof', energyWh: 33 });

  expect((await net.advance({ toStep: step })).settledStep).toBeGreaterThanOrEqual(step);
  expect(await net.node('Roof').call('tx_get', { id })).toMatchObject({ blockHeight: expect.any(Number) });
  expect(meterEvents).toContainEqual(expect.objectContaining({ importWh: 333 }));
  const bill = await readStatement(net, 'Café', step);
  expect(bill.lines.map(({ amountNanoEur }) => amountNanoEur).sort()).toEqual(['-72000000', '-7920000']);
  await expect(net.contract({ ...terms, step })).rejects.toMatchObject(refusal('USAGE', 'has begun'));

  expect((await readStatement(net, 'Roof', step)).readings).toMatchObject([{ exportWh: 1500 }]);

  await net.setMeter('Roof', { exportWh: 250 });
  await net.kill('meters');
  await net.kill('Roof');
  const later = await net.setMeter('Café', {});
  await net.start('Roof');
  await net.start('meters');
  await net.advance({ toStep: later.step });
  await net.save(saved);
  await net.close();

  const copy = await start({ from: saved });
  const next = await copy.setPrice({ microEurPerKwh: 90_000 });
  await copy.advance({ toStep: next.step });

  const prices = await Promise.all(
    [price.step - 1, price.step, next.step - 1, next.step].map((each) => readPrice(copy, each)),
  );
  expect(prices).toEqual([expect.toSatisfy((value) => value > 0), -12_345, -12_345, 90_000]);
  for (const [name, importWh, exportWh] of [
    ['Roof', 0, 250],
    ['Flat', 7, 401],
    ['Café', 0, 0],
  ]) {
    const { readings } = await readStatement(copy, name, next.step);
    expect(readings, name).toMatchObject([{ importWh, exportWh, substituted: false }]);
  }
  expect(listFailures(await copy.check())).toEqual([]);

  // The oracles now read another price than the test has set.
  const planted = await copy.setPrice({ microEurPerKwh: 77_777 });
  const path = join(copy.dir, 'manifest.json');
  writeFileSync(path, readFileSync(path, 'utf8').replace(': 77777', ': 77778'));
  await copy.advance({ toStep: planted.step });

  const verdict = await copy.check();
  expect(listFailures(verdict)).toMatchObject([{ detail: expect.stringContaining('reported 77778') }]);
  await copy.close();
  expect(existsSync(join(verdict.logs, 'nodes/n01/node.log'))).toBe(true);
});

it('mines exactly, reports events and keeps the logs of a failure, under fake timers', async () => {
  vi.useFakeTimers({ now: Date.UTC(2025, 7, 15) });
  onTestFinished(vi.useRealTimers);
  const net = await start({ miners: 1, prosumers: 0, agents: false, warmUpDays: 0 });
  const node = net.node('n01');

  const heights = [];
  const subscription = await node.subscribe('newBlock', ({ data }) => heights.push(data.height));
  const { height } = await node.call('chain_getInfo');
  const ends = await Promise.all([1, 1, 0, 3, 1].map((blocks) => net.advance({ blocks })));
  expect(ends.map((end) => end.height - height)).toEqual([1, 2, 2, 5, 6]);
  await expect.poll(() => heights.map((each) => each - height)).toEqual([1, 2, 3, 4, 5, 6]);

  await net.kill('n01');
  await subscription.closed;
  await subscription.unsubscribe();
  await expect(net.advance({ steps: 1 })).rejects.toMatchObject(refusal('TESTNET_STALLED', net.dir));
  await net.close();
  expect(existsSync(join(net.dir, 'nodes/n01/node.log'))).toBe(true);
});

it("rejects with the reason of the caller's signal", async () => {
  const interruption = new AbortController();
  const net = await start({ miners: 1, prosumers: 0, warmUpDays: 0, signal: interruption.signal });

  const waiting = net.advance({ steps: 1000 });
  const reason = new Error('enough');
  interruption.abort(reason);
  await expect(waiting).rejects.toBe(reason);
});

it('names the key of a mistake in an inline community', async () => {
  const members = [{ name: 'Roof', pv: { kwp: 'large' } }];
  await expect(startTestnet({ community: { ...community, members } })).rejects.toMatchObject(
    refusal('CONFIG_INVALID', 'community.members[0].pv.kwp'),
  );
});
