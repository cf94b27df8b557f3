import { expect, it } from 'vitest';
import { createManifest } from '../../node/inputs/community/manifest.ts';
import { seedsOf } from './folders.ts';
import { chooseNodesPerProcess, requireRoom } from './resources.ts';

const THOUSAND = { full: 10, light: 1000, nodesPerProcess: 100 };

function refusal(size, machine) {
  try {
    requireRoom(size, machine);
    return null;
  } catch (error) {
    return error;
  }
}

it.each([
  [
    { memoryMb: 8000, openFiles: 65_536 },
    /1010 nodes need about \d+\.\d GB of memory, and this machine has 8.0 GB/,
  ],
  [{ memoryMb: 64_000, openFiles: 4096 }, /open files in one process, and the limit is 4096/],
])('refuses a testnet on %j, and names the largest size that it accepts', (machine, cause) => {
  const { code, message, remedy } = refusal(THOUSAND, machine);
  const light = Number(/--prosumers (\d+)/.exec(remedy)[1]);

  expect({ code, message }).toEqual({ code: 'TESTNET_TOO_LARGE', message: expect.stringMatching(cause) });
  expect(refusal({ ...THOUSAND, light }, machine)).toBeNull();
  expect(refusal({ ...THOUSAND, light: light + 1 }, machine)).not.toBeNull();
});

it('accepts the default testnet on a small laptop, and points to the simulator if no size fits', () => {
  const demo = { full: 12, light: 0, nodesPerProcess: 1 };
  expect(refusal(demo, { memoryMb: 4000, openFiles: 256 })).toBeNull();
  expect(refusal(demo, { memoryMb: 1000, openFiles: 256 }).remedy).toContain('wattmesh simulate run');
});

it.each([
  [100, 2, 50],
  [100, 16, 20],
  [1000, 2, 100],
])('packs %i light nodes on %i cores by %i', (light, cores, packed) => {
  expect(chooseNodesPerProcess(light, cores)).toBe(packed);
});

it('gives every miner equally many homes, and all other miners as seeds', () => {
  const manifest = createManifest({ preset: 'turin-100', seed: '1', timeMs: 0, portBase: 1 });
  const [miners, homes] = [manifest.nodes.slice(0, 10), manifest.nodes.slice(10)];
  const dialled = homes.flatMap((home) => seedsOf(manifest, home));

  for (const miner of miners) {
    expect(dialled.filter((seed) => seed === miner)).toHaveLength(30);
    expect(seedsOf(manifest, miner)).toEqual(miners.filter((other) => other !== miner));
  }
});
