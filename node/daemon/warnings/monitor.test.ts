import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { createTestGenesis, createTestMarket } from '../../chain/market/testing/helpers.ts';
import { withFolder } from '../../home/metering/testing/helpers.ts';
import { NodeConfig } from '../../inputs/config/node-config.ts';
import { loadVerifier } from '../../platform/crypto/ed25519.ts';
import type { Logger } from '../../platform/log/logger.ts';
import { createRetryingStore } from '../../platform/storage/retrying-store.ts';
import { createMemoryStore } from '../../platform/storage/testing/memory-store.ts';
import { chainClock } from '../../platform/time/clock.ts';
import { HOUR_MS } from '../../platform/util/time.ts';
import type { NodeAccess } from '../access/node-access.ts';
import { type Metering, startMetering } from '../roles/metering/metering.ts';
import { openPriceFile } from '../roles/oracle/prices.ts';
import { createChainStore } from '../store/chain/chain-store.ts';
import { startWarningMonitor } from './monitor.ts';

const genesis = createTestGenesis({ members: 2, miners: 1 });
const DAY_START_MS = Date.UTC(2025, 9, 1);
const nowMs = () => DAY_START_MS;
const silent = { info() {}, warn() {} };
const NODE = { name: 'n01', roles: [], member: null, p2p: { port: 0 }, rpc: { port: 0 } };
const configOf = (metering: object | null) =>
  NodeConfig.parse({ ...NODE, mining: {}, feeds: {}, log: {}, metering });

async function monitorOf(given: Partial<NodeAccess>, prefix: string) {
  const state = createTestMarket(genesis).state();
  const checkpoints = { awaited: () => null };
  const tip = () => ({ height: 0, timestampMs: nowMs() });
  const blocks = { tip, final: tip, bestHeader: tip, miners: () => genesis.miners };
  const status = () => ({ state: 'in-sync', cause: null, isBehind: false, targetHeight: 0, gap: null });
  const chain = { rules: { genesis }, checkpoints, ...blocks, execution: () => ({ state }) };
  const core = { chain: { ...chain, doubleSigned: () => new Map() }, sync: { status } };
  const store = { raw: {}, waiting: () => null };
  const idle = { dataDir: 'no-such-folder', store, network: { peers: () => [] }, miner: null };
  const log = { info: vi.fn(), warn: vi.fn(), error: vi.fn() };
  const access = {
    config: configOf(null),
    core,
    nowMs,
    refusedBlocks: () => [],
    ...idle,
    ...given,
  } as NodeAccess;
  const monitor = await startWarningMonitor(access, log as unknown as Logger);
  onTestFinished(monitor.stop);
  const isWanted = ({ code }: { code: string }) => code.startsWith(prefix);
  return {
    warnings: () => monitor.report().warnings.filter(isWanted),
    logged: () =>
      log.warn.mock.calls
        .map(([fields]) => fields)
        .filter(isWanted)
        .map(({ code }) => code),
  };
}

it('warns about a gap in the price file until it is past, and then about the end', () =>
  withFolder(async (dir) => {
    const path = join(dir, 'prices.csv');
    const hours = Array.from({ length: 120 }, (_, hour) => hour).filter((hour) => hour !== 2);
    const rows = hours.map((hour) => `${new Date(DAY_START_MS + hour * HOUR_MS).toISOString()},80`);
    await writeFile(path, ['time,price (EUR/MWh)', ...rows].join('\n'));
    const file = await openPriceFile({ path, nowMs, timeZone: 'Europe/Rome', log: silent });
    const { warnings, logged } = await monitorOf({ priceProblems: file.problems }, 'PRICE_FILE');
    const after = (...steps: number[]) => {
      for (const hour of steps) file.at(DAY_START_MS + hour * HOUR_MS, HOUR_MS);
      return warnings();
    };
    expect(after(1)).toEqual([]);
    expect(after(2)).toMatchObject([
      { code: 'PRICE_FILE_GAP', message: expect.stringContaining('step at 2025-10-01 04:00 Europe/Rome') },
    ]);
    expect(after(3, 4)).toEqual([]);
    expect(after(120)).toMatchObject([
      { code: 'PRICE_FILE_ENDED', remedy: expect.stringContaining('append') },
    ]);
    expect(logged()).toEqual(['PRICE_FILE_GAP', 'PRICE_FILE_ENDED']);
  }));

it('warns about a skipped compaction until it has run', async () => {
  let hasSpace = false;
  const store = { ...createMemoryStore(), compact: async () => null };
  const raw = createRetryingStore(store, { reopen: async () => store, hasSpace: async () => hasSpace });
  onTestFinished(raw.close);
  const { warnings, logged } = await monitorOf({ store: createChainStore(raw, 0n) }, 'COMPACTION');
  const compact = () => raw.compact!(Uint8Array.of(1), Uint8Array.of(2));
  await compact();
  expect(warnings()).toMatchObject([
    { code: 'COMPACTION_SKIPPED', remedy: expect.stringContaining('100 MB') },
  ]);
  hasSpace = true;
  await compact();
  expect(warnings()).toEqual([]);
  expect(logged()).toEqual(['COMPACTION_SKIPPED']);
});

it('warns while the broker is down', () =>
  withFolder(async (dataDir) => {
    const running = new Set<Metering>();
    async function start(name: string, settings: object): Promise<Metering> {
      const metering = await startMetering({
        config: configOf(settings),
        keys: { peer: 'aa'.repeat(32), meter: null, account: null, oracle: null, regulator: null },
        dataDir,
        readingsDir: join(dataDir, name),
        version: '0.1.0',
        verifier: loadVerifier('node').verifier,
        meterKey: null,
        nowMs,
        speed: 1,
        log: silent,
      });
      running.add(metering!);
      return metering!;
    }
    try {
      const broker = await start('broker', { port: 0 });
      await writeFile(join(dataDir, 'password'), broker.passwordOf('n01'));
      const login = { username: 'n01', passwordFile: 'password', protocolVersion: 4 };
      const metering = await start('node', { broker: broker.url, ...login });
      const { warnings, logged } = await monitorOf({ dataDir, metering }, 'METER');
      await expect.poll(metering.isConnected).toBe(true);
      expect([warnings(), logged()]).toEqual([[], []]);
      running.delete(broker);
      await broker.stop();
      await expect
        .poll(warnings)
        .toMatchObject([{ code: 'METER_DISCONNECTED', message: expect.stringContaining(broker.url) }]);
      expect(logged()).toContain('METER_DISCONNECTED');
      await start('broker', { port: Number(new URL(broker.url).port) });
      await expect.poll(warnings).toEqual([]);
    } finally {
      for (const metering of running) await metering.stop();
    }
  }));

it('checks a paced node once its clock has moved by 10 s, and every 20 s while it stands', async () => {
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
  const pace = vi.spyOn(chainClock, 'pace').mockReturnValue({ realMs: 0, chainMs: 0, rate: 0, untilMs: 0 });
  const wallMs = vi.spyOn(chainClock, 'wallMs').mockReturnValue(0);
  onTestFinished(() => {
    for (const spy of [pace, wallMs]) spy.mockRestore();
    vi.useRealTimers();
  });

  const priceProblems = vi.fn(() => []);
  await monitorOf({ priceProblems }, '');
  const countChecks = (realMs: number) => {
    priceProblems.mockClear();
    vi.advanceTimersByTime(realMs);
    return priceProblems.mock.calls.length;
  };
  expect([countChecks(18_000), countChecks(2000)]).toEqual([0, 1]);

  // An advance of a few seconds can hold a whole split.
  wallMs.mockReturnValue(9999);
  expect(countChecks(2000)).toBe(0);
  wallMs.mockReturnValue(10_000);
  expect([countChecks(2000), countChecks(18_000)]).toEqual([1, 0]);
});
