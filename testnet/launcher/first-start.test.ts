import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { buildGenesis } from '../../node/inputs/community/genesis.ts';
import { createManifest } from '../../node/inputs/community/manifest.ts';
import { scratchFile } from '../../node/platform/files/testing/scratch.ts';
import { backdate, reduceHashUnit, scheduleGenesis } from './first-start.ts';
import { openTestnet } from './up.ts';

const NOW_MS = 10_000_000;
const MANIFEST = createManifest({ preset: 'demo', seed: '7', timeMs: 0, portBase: 1, miners: 1, members: 2 });

beforeEach(() => void vi.spyOn(Date, 'now').mockReturnValue(NOW_MS));
afterEach(() => vi.restoreAllMocks());

// The first step takes orders for 24 s, and the start may use half of that.
it.each([
  [1000, 0],
  [12_000, 0],
  [12_001, 1],
])('a start of %i ms puts the genesis %i ms ahead', (startMs, aheadMs) => {
  expect(scheduleGenesis(MANIFEST, startMs).timeMs).toBe(NOW_MS + aheadMs);
});

// A run takes 66 s, and 12 s for each step.
it.each([
  [2, undefined, 180_000],
  [undefined, undefined, 708_000],
  [2, 200_000, 200_000],
])('a paced run of %s steps and at least %s ms begins %i ms ago', (steps, leastMs, agoMs) => {
  expect(backdate(MANIFEST, steps, leastMs).timeMs).toBe(NOW_MS - agoMs);
});

it.each([undefined, 4])(
  'two testnets of one millisecond, at speed %s, are different chains',
  async (speed) => {
    const create = async () => {
      const options = { dir: scratchFile().dir, miners: 1, prosumers: 0, fresh: true, speed };
      const { testnet, ports } = await openTestnet(options);
      await ports.releaseAll();
      return readFileSync(join(testnet.dir, 'nodes/n01/genesis.json'), 'utf8');
    };

    const [first, second] = await Promise.all([create(), create()]);
    expect(first).not.toBe(second);
  },
);

// The demo's hash unit is 22,500, and that of a configuration file 9,000.
it.each([
  [{ miners: 1 }, 22_500],
  [{ miners: 2 }, 11_250],
  [{ miners: 4 }, 5630],
  [{ miners: 10 }, 4500],
  [{ miners: 20 }, 4500],
  [{ preset: 'polito-2025', config: '{"blockchain":{"difficulty":3}}' }, 1800],
  [{ preset: 'polito-2025', config: '{"blockchain":{"difficulty":4}}' }, 9000],
])('a new testnet with %j has the hash unit %i', (options, hashUnit) => {
  const manifest = createManifest({
    preset: 'demo',
    seed: '7',
    timeMs: 0,
    portBase: 1,
    members: 20,
    ...options,
  });
  expect(buildGenesis(reduceHashUnit(manifest)).params.hashUnit).toBe(hashUnit);
});

it('a manifest without a hash unit keeps that of its preset', () => {
  expect(buildGenesis({ ...MANIFEST, miners: 2 }).params.hashUnit).toBe(22_500);
});
