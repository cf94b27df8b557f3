import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { build } from '../testing/daemon.ts';
import { makeTestnetHome } from '../testing/testnet.ts';
import { adminCall, stopTestnet } from './control.ts';
import { copyTestnet } from './copy.ts';
import { currentTestnet } from './locate.ts';
import { type Pacer, startPacer } from './pacer.ts';
import type { Testnet } from './state.ts';
import { bringUp, openTestnet, STOP_GRACE_MS, type UpOptions } from './up.ts';

const STEPS = 100;
const home = makeTestnetHome();
const started: { testnet: Testnet; pacer: Pacer }[] = [];

beforeAll(build);
afterAll(async () => {
  for (const { testnet, pacer } of started) {
    await stopTestnet(testnet, STOP_GRACE_MS);
    await pacer.stop();
  }
  await home.remove();
});

async function start(dir: string, options: Partial<UpOptions>, chainMs?: number) {
  const defaults = { preset: undefined, seed: undefined, portBase: undefined, fresh: false };
  const opened = await openTestnet({ ...defaults, dir, ...options });
  const { testnet } = opened;
  const startMs = chainMs ?? testnet.manifest.timeMs;
  const pacer = startPacer({ startMs, steps: STEPS, fullNodes: 1, spacingMs: 2000, hasFaults: () => false });
  started.push({ testnet, pacer });

  await bringUp(opened, {
    nodeScript: join(import.meta.dirname, '../../dist/node.mjs'),
    bound: true,
    isPrivate: true,
    pacer,
    signal: new AbortController().signal,
    startLimitMs: 90_000,
    readyLimitMs: 90_000,
    onProgress: () => {},
  });
  return { testnet, pacer, call: adminCall(testnet, 'n01') };
}

async function settle({ pacer, call }: Awaited<ReturnType<typeof start>>, step: number): Promise<void> {
  pacer.limitMining({});
  pacer.setMaxRate(16);
  await expect.poll(async () => (await call('market_getStep', { step })).settled).toBe(true);
  pacer.setMaxRate(0);
}

it('continues a one-miner testnet in two copies that never meet', async () => {
  const original = await start(home.dir, { miners: 1, prosumers: 4, agents: false, speed: 16, steps: STEPS });
  await settle(original, 1);
  expect((await original.call('chain_getInfo', {})).finalHeight).toBeGreaterThan(0);
  expect((await original.call('community_getKpis', {})).energy).toMatchObject({ p2pWh: 0, auctionWh: 0 });
  await expect(copyTestnet(home.dir, `${home.dir}-a`)).rejects.toMatchObject({ code: 'NODE_RUNNING' });
  await stopTestnet(original.testnet, STOP_GRACE_MS);

  const chainMs = original.pacer.nowMs();
  const copy = await start((await copyTestnet(home.dir, `${home.dir}-a`)).dir, {}, chainMs);
  const resumed = await start(home.dir, {}, chainMs);
  await settle(copy, 4);

  expect(await copy.call('market_getStep', { step: 4 })).toMatchObject({
    orders: 0,
    outcome: { members: 5, estimatedReadings: 0 },
  });
  expect((await resumed.call('market_getStep', { step: 3 })).settled).toBe(false);
  expect(currentTestnet()).toBeNull();
});
