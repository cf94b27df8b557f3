import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeEach, expect, it, vi } from 'vitest';
import { writeManifest } from '../../node/inputs/community/manifest-file.ts';
import { rememberTestnet } from '../launcher/locate.ts';
import { openTestnet } from '../launcher/up.ts';
import { planTestnet } from '../setup/description.ts';
import { loadScenario } from './scenarios/scenarios.ts';
import { isCurrentTestnetRunning, setUpTestnet } from './setup.ts';
import { recordNetwork } from './storm/network.ts';
import { formatPlan, readPlan } from './storm/plan.ts';

vi.mock('../launcher/up.ts', () => ({ openTestnet: vi.fn() }));

const planManifest = (description) => planTestnet(description, { timeMs: 1 });
const setUp = async (name, options) =>
  setUpTestnet(await loadScenario(name), { seed: 7n, ...options }, () => {});

let dir: string;
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), 'wattmesh-setup-'));
  vi.mocked(openTestnet)
    .mockReset()
    .mockImplementation(async (options) => ({ testnet: { manifest: await planManifest(options) } }));
  return () => rmSync(dir, { recursive: true });
});

/** The nodes that a stored plan gets. */
async function replay(network, actions = []) {
  const path = join(dir, 'plan.json');
  writeFileSync(path, formatPlan({ seed: '7', ...network, clock: 'paced', actions }));
  return (await setUp('storm', { plan: readPlan(path) })).testnet.manifest.nodes;
}

it.each([
  ['split-5-5', {}, 'paced'],
  ['split-5-5', { clock: 'real-time' }, 'real-time'],
  ['split-5-5', { dir: 'no-such-folder' }, 'real-time'],
  ['split-5-5', { dir: 'no-such-folder', clock: 'paced' }, 'paced'],
  ['byzantine-peer', {}, 'real-time'],
  ['storm', {}, 'real-time'],
])('runs %s with %j on the clock %s', async (name, given, clock) => {
  const { options, pacing } = await setUp(name, given);
  expect([options.clock, pacing !== null]).toEqual([clock, clock === 'paced']);
});

it.each([
  ['byzantine-peer', { clock: 'paced' }, 'only in real time', { miners: 2 }],
  ['kill-9-of-10', { miners: 1 }, 'two miners', { miners: 2 }],
  ['corrupt-and-heal', { miners: 1, prosumers: 3 }, 'two full nodes', { miners: 1 }],
  ['long-absence', { miners: 3, prosumers: 0 }, 'four miners', { miners: 4, prosumers: 0 }],
])('refuses %s with %j before it writes anything', async (name, refused, cause, accepted) => {
  await expect(setUp(name, refused)).rejects.toThrow(cause);
  expect(openTestnet).not.toHaveBeenCalled();

  await setUp(name, accepted);
  expect(openTestnet).toHaveBeenCalledWith(expect.objectContaining(accepted));
});

it('refuses a plan with an unknown node before it writes anything', async () => {
  await expect(replay({ miners: 3, prosumers: 0 }, [{ do: 'kill', node: 'n04' }])).rejects.toThrow('line 7');
  expect(openTestnet).not.toHaveBeenCalled();
});

it.each([
  [{ seed: '10000000000000000000', miners: 3 }, 'line 2: seed: expected a whole number of up to 19 digits'],
  [{ miners: 1025 }, 'line 3: miners'],
  [{ miners: 3, prosumers: 65_537 }, 'line 4: prosumers'],
  [{ miners: 3, testnetSeed: '10000000000000000000' }, 'line 4: testnetSeed'],
])('refuses a new testnet for a plan with %j before it writes anything', async (network, cause) => {
  await expect(replay(network)).rejects.toThrow(cause);
  expect(openTestnet).not.toHaveBeenCalled();
});

it.each([
  {},
  { miners: 3 },
  { miners: 14 },
  { prosumers: 2 },
  { miners: 3, prosumers: 0 },
  { seed: '8' },
  { preset: 'turin-100', prosumers: 3 },
])('replays a plan on the testnet %j that wrote it', async (description) => {
  const manifest = await planManifest({ seed: '7', ...description });
  expect(await replay(recordNetwork(manifest, '7'))).toEqual(manifest.nodes);
});

it('tells the full nodes in a plan of 0.6.0 from light ones', async () => {
  const findRegulator = async (actions) =>
    (await replay({ miners: 10, prosumers: 2 }, actions)).find(({ roles }) => roles.includes('regulator'))
      .name;

  for (const node of ['n10', 'n12'])
    expect(await findRegulator([{ do: 'pay', node, payer: 'n01', microEur: 1 }])).toBe(node);

  expect(await findRegulator([])).toBe('n10');
  writeManifest(dir, await planManifest({ seed: '7' }));
  expect(await findRegulator([])).toBe('n12');
});

it('is not stopped by a damaged testnet that ran last', () => {
  vi.stubEnv('XDG_STATE_HOME', dir);
  writeFileSync(join(dir, 'manifest.json'), '{}');
  rememberTestnet(dir);

  expect(isCurrentTestnetRunning()).toBe(false);
});
