/** Which folders outlast a test. */
import { existsSync, rmSync } from 'node:fs';
import { afterEach, beforeAll, expect, it, onTestFinished, vi } from 'vitest';
import { birthOf } from '../launcher/processes.ts';
import { build, wattmesh } from '../testing/daemon.ts';
import { pidsOf } from '../testing/testnet.ts';
import { startTestnet, withTestnet } from './index.ts';

const TINY = { miners: 1, prosumers: 0, warmUpDays: 0, singleProcess: true, seed: 1756 };

beforeAll(build);
afterEach(() => vi.unstubAllEnvs());

const removeLater = (dir) => onTestFinished(() => rmSync(dir, { recursive: true, force: true }));

it("returns a passing test's result, and deletes its folder", async () => {
  const dir = await withTestnet(TINY, (net) => net.dir);

  expect([dir, existsSync(dir)]).toEqual([expect.stringContaining('wattmesh-testnet-'), false]);
});

it.each([false, true])("keeps a failed test's history (closed by the test: %s)", async (closes) => {
  const cause = new Error('the tips differ');
  const error = await withTestnet(TINY, async (net) => {
    removeLater(net.dir);
    await net.slow('n01', { delayMs: 5 });
    if (closes) await net.close();
    throw cause;
  }).catch((thrown) => thrown);

  const [, command] = /^the tips differ\n.*: wattmesh (testnet history --dir \S+)$/.exec(error.message);
  expect(error.cause).toBe(cause);
  expect(pidsOf(error.logs).filter(birthOf)).toEqual([]);

  const { out } = await wattmesh(...command.split(' '));
  expect(out).toMatch(/started\n.*slow n01 5 ms.*\n.*stopped with the testnet.*\n/);
});

it('keeps any folder with WATTMESH_KEEP=1', async () => {
  vi.stubEnv('WATTMESH_KEEP', '1');
  const net = await startTestnet(TINY);
  removeLater(net.dir);

  await net.close();
  expect(existsSync(net.dir)).toBe(true);
});

it('refuses a call without options', async () => {
  await expect(withTestnet(() => {})).rejects.toMatchObject({ code: 'USAGE' });
});
