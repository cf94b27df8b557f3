/** A miner and a home come back after an absence: over a slow link, and after their peers have pruned the blocks. */
import { cpSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { startTestnet } from '../kit/index.ts';
import { build, startDaemon, wattmesh } from '../testing/daemon.ts';

const [PEER, MINER, HOME] = ['n01', 'n04', 'n05'];
const AWAY = [MINER, HOME];
const PRUNING = { chain: { keepBlocks: 64, billing: false } };
const WAIT = { timeout: 120_000, interval: 250 };
let net: Awaited<ReturnType<typeof startTestnet>>;

beforeAll(async () => {
  await build();
  const nodeSettings = { n01: PRUNING, n02: PRUNING, n03: PRUNING };
  net = await startTestnet({ miners: 4, prosumers: 1, singleProcess: true, agents: false, nodeSettings });
});
afterAll(() => net?.close());

const call = (name, method, params = {}) => net.node(name).call(method, params);
const folder = (name) => join(net.dir, 'nodes', name);
const forAway = (work) => Promise.all(AWAY.map(work));

async function untilSync(name, expected) {
  const readHealth = vi.fn(() => call(name, 'node_health'));
  await expect.poll(readHealth, WAIT).toMatchObject({ sync: expected });
  return readHealth.mock.settledResults.at(-1).value;
}

/** Follows the maintenance guide: a copy of the miner's folder, with the old database in its place. */
async function readOldStatement(params) {
  await net.stop(MINER);
  const copy = join(net.dir, 'copy');
  cpSync(folder(MINER), copy, { recursive: true });
  rmSync(join(copy, 'chain'), { recursive: true });
  const old = readdirSync(copy).find((name) => name.startsWith('chain.until-'));
  renameSync(join(copy, old), join(copy, 'chain'));

  const daemon = await startDaemon(copy, { settings: ['review=true', 'mining.enabled=false'] });
  return daemon.call('prosumer_getStatement', params).finally(() => daemon.stop());
}

it('catches up on a line of 56 kbit/s', async () => {
  await net.advance({ blocks: 5 });
  for (const name of AWAY) await net.stop(name);
  await net.advance({ blocks: 40 });
  const { height } = await call(PEER, 'chain_getInfo');

  for (const name of AWAY) await net.throttle(name, { kbitPerSecond: 56 });
  for (const name of AWAY) await net.start(name);
  await forAway((name) => untilSync(name, { state: 'in-sync', height }));
  await net.heal();
});

it('says that its peers have pruned the blocks, and continues from a checkpoint', async () => {
  const { step } = await net.setMeter(HOME, { importWh: 500 });
  await net.advance({ toStep: step + 1 });
  const earlier = { id: 'p-0004', fromStep: step, toStep: step };
  const { lines } = await call(HOME, 'prosumer_getStatement', earlier);
  expect(lines).not.toEqual([]);

  await net.partition([[HOME]]);
  const order = { side: 'buy', energyWh: 100, limitMicroEurPerKwh: 100_000 };
  const { id } = await call(HOME, 'market_submitOrder', order);
  for (const name of AWAY) await net.stop(name);
  await net.heal();

  const { height: leftHeight } = await call(PEER, 'chain_getInfo');
  const readFirstHeights = () =>
    Promise.all(['n01', 'n02', 'n03'].map(async (name) => (await call(name, 'chain_getInfo')).firstHeight));
  while (Math.min(...(await readFirstHeights())) < leftHeight + 5) await net.advance({ blocks: 16 });

  for (const name of AWAY) await net.start(name);
  for (const { ready, warnings } of await forAway((name) => untilSync(name, { cause: 'pruned' }))) {
    expect(ready).toBe(false);
    expect(warnings.map(({ code }) => code)).not.toContain('FINALITY_STALLED');
    expect(warnings).toContainEqual(
      expect.objectContaining({ code: 'SYNC_PRUNED', remedy: expect.stringContaining('--from-checkpoint') }),
    );
  }

  const doctor = await wattmesh('doctor', '--data-dir', folder(HOME));
  expect(doctor).toMatchObject({ code: 7, out: expect.stringContaining('its peers have pruned the blocks') });

  const { checkpoint } = await call(PEER, 'chain_getCheckpoint');
  for (const name of AWAY) {
    await net.stop(name);
    const file = join(folder(name), 'node.json');
    const config = JSON.parse(readFileSync(file, 'utf8'));
    writeFileSync(file, JSON.stringify({ ...config, chain: { ...config.chain, checkpoint } }));
    await net.start(name);
  }

  const { height } = await call(PEER, 'chain_getInfo');
  await forAway((name) => untilSync(name, { state: 'in-sync', height }));
  expect(readdirSync(folder(MINER))).toContainEqual(expect.stringMatching(/^chain\.until-\d+$/));
  expect(readdirSync(folder(HOME))).toContainEqual(expect.stringMatching(/^headers\.until-\d+$/));

  // The node never saw the blocks of the order's window.
  const { items } = await call(HOME, 'tx_getOutbox', { limit: 100 });
  expect(items.find((entry) => entry.id === id)).toMatchObject({ status: 'unknown' });

  await net.advance({ steps: 1 });
  const next = await call(HOME, 'market_submitOrder', order);
  while ((await call(HOME, 'tx_get', { id: next.id })).status === 'pending') await net.advance({ blocks: 1 });
  expect((await call(MINER, 'tx_get', { id: next.id })).blockHeight).toBeGreaterThan(height);

  expect((await readOldStatement(earlier)).lines).toEqual(lines);
});
