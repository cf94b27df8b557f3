import { expect, it } from 'vitest';
import { createManifest } from '../../node/inputs/community/manifest.ts';
import { chooseSeeds } from './folders.ts';
import { estimateWallMs, fitToMachine } from './resources.ts';

const GIB = 2 ** 30 / 1e6;
const demo = createManifest({ preset: 'demo', seed: '1', timeMs: 0, portBase: 1 });

/** Without `prosumers`, the demo. */
function plan({ prosumers = 0, miners = 10, ...options }, machine) {
  const homes = Array(prosumers).fill({ roles: ['light'] });
  const nodes = prosumers === 0 ? demo.nodes : [...Array(miners).fill(demo.nodes[0]), ...homes];
  const warnings: string[] = [];

  try {
    const { nodesPerProcess } = fitToMachine(
      { ...demo, nodes, nodesPerProcess: options.nodesPerProcess ?? 1 },
      { ...options, warn: (text) => warnings.push(text) },
      { memoryMb: 64 * GIB, openFiles: 65_536, cores: 2, ...machine },
    );
    return { nodesPerProcess, warnings };
  } catch (error) {
    expect(error.code).toBe('TESTNET_TOO_LARGE');
    return error;
  }
}

it.each([{ memoryMb: 8 * GIB, cores: 8 }, { memoryMb: 2.5 * GIB }, { openFiles: 1024 }, { openFiles: 256 }])(
  'accepts the size that it advises on %j, and every smaller one',
  (machine) => {
    const advised = Number(/--prosumers (\d+)/.exec(plan({ prosumers: 1000 }, machine).remedy)[1]);

    for (let prosumers = 1; prosumers <= advised; prosumers++)
      expect(plan({ prosumers }, machine).warnings).toEqual([]);
    expect(plan({ prosumers: advised + 1 }, machine).warnings).not.toEqual([]);
  },
);

it.each([
  [100, { openFiles: 1024 }],
  [1, { memoryMb: 8 * GIB }],
])('advises another packing than %i on %j', (chosen, machine) => {
  const { remedy } = plan({ prosumers: 100, nodesPerProcess: chosen }, machine);
  const nodesPerProcess = Number(/--nodes-per-process (\d+)/.exec(remedy)[1]);
  expect(plan({ prosumers: 100, nodesPerProcess }, machine)).toEqual({ nodesPerProcess, warnings: [] });
});

it('runs the demo on 2 GiB with a warning, and on less only when told to', () => {
  expect(plan({}, { memoryMb: 4 * GIB, openFiles: 256 }).warnings).toEqual([]);
  expect(plan({}, { memoryMb: 2 * GIB }).warnings).toEqual([expect.stringContaining('about 1.7 GB')]);
  expect(plan({}, { memoryMb: GIB }).remedy).toMatch(/simulate run.*--no-size-check/);
  expect(plan({ sizeCheck: false }, { memoryMb: GIB }).warnings).toHaveLength(1);
});

it('admits a day of 500 homes on 16 GiB, warns on 12 and refuses it on 8', () => {
  const planOn = (gib) => plan({ prosumers: 500, steps: 24 }, { memoryMb: gib * GIB });

  expect(planOn(16).warnings).toEqual([]);
  expect(planOn(12).warnings).toEqual([expect.stringContaining('nodes may fail')]);
  expect(planOn(8)).toBeInstanceOf(Error);
});

it('admits 100 homes on 4 GiB, but warns in a single process, which lacks the memory settings', () => {
  expect(plan({ prosumers: 100 }, { memoryMb: 4 * GIB }).warnings).toEqual([]);
  expect(plan({ prosumers: 100, singleProcess: true }, { memoryMb: 4 * GIB }).warnings).toHaveLength(1);
});

// The memory is what 0.4.0 asked for.
it.each([
  [1, 9300],
  [10, 13_800],
  [40, 29_000],
])('does not refuse %i miners and 500 homes on %i MB', (miners, memoryMb) => {
  expect(plan({ miners, prosumers: 500 }, { memoryMb })).not.toBeInstanceOf(Error);
});

it.each([
  ['demo', undefined, 139],
  ['turin-100', 100, 14 * 60],
  ['turin-100', 500, 53 * 60],
])('expects at least half the measured time of %s with %s homes', (preset, homes, measuredS) => {
  const manifest = createManifest({ preset, seed: '1', timeMs: 0, portBase: 1 });
  const nodes = homes
    ? [...manifest.nodes.slice(0, 10), ...Array(homes).fill({ roles: ['light'] })]
    : manifest.nodes;
  const expectedS = estimateWallMs({ ...manifest, nodes }, 24, { speed: 8 }, 2) / 1000;

  expect(expectedS).toBeGreaterThan(measuredS / 2);
  expect(expectedS).toBeLessThan(measuredS);
});

it.each([
  [100, 24, 3.0],
  [500, 24, 13.1],
])('estimates %i homes for %i steps near the measured %f GB', (prosumers, steps, measured) => {
  const { message } = plan({ prosumers, steps }, { memoryMb: GIB });
  expect(Number(/about (\S+) GB/.exec(message)[1]) / measured).toBeCloseTo(1, 1);
});

// The peaks are the proportional and the resident size, with the verdict.
it.each([
  [24, 0.751, 0.852],
  [240, 1.623, 1.723],
])('estimates %i steps in one process at 1 to 1.3 times the measured peak', (steps, pssGb, rssGb) => {
  const [warning] = plan({ steps, singleProcess: true }, { memoryMb: GIB }).warnings;
  const estimateGb = Number(/about (\S+) GB/.exec(warning)[1]);

  expect(estimateGb).toBeGreaterThanOrEqual(rssGb);
  expect(estimateGb).toBeLessThanOrEqual(1.3 * pssGb);
});

it('only warns of the growth of a long run, which ends with full caches', () => {
  const planFor = (steps, gib) => plan({ steps, singleProcess: true }, { memoryMb: gib * GIB }).warnings;

  expect(planFor(24, 2)).toEqual([]);
  expect(planFor(240, 2)).toEqual([
    expect.stringMatching(/1\.9 GB of memory for 240 steps.*use fewer steps/),
  ]);
  expect(planFor(50_000, 4)).toEqual([]);
  expect(plan({ plannedSteps: 720 }, { memoryMb: 3 * GIB }).warnings).toHaveLength(1);
  expect(plan({ prosumers: 10, steps: 5000 }, { memoryMb: 4 * GIB })).toMatchObject({ nodesPerProcess: 1 });
});

it('admits a short run where a day gets a warning', () => {
  expect(plan({ prosumers: 500, steps: 6 }, { memoryMb: 12 * GIB }).warnings).toEqual([]);
});

it.each([
  [10, {}, 1],
  [100, {}, 50],
  [100, { cores: 16 }, 20],
  [1000, {}, 100],
  [100, { openFiles: 1024 }, 16],
])('packs %i light nodes on %j by %i', (prosumers, machine, nodesPerProcess) => {
  expect(plan({ prosumers }, machine)).toEqual({ nodesPerProcess, warnings: [] });
});

it('gives every miner equally many homes, and all other miners as seeds', () => {
  const manifest = createManifest({ preset: 'turin-100', seed: '1', timeMs: 0, portBase: 1 });
  const [miners, homes] = [manifest.nodes.slice(0, 10), manifest.nodes.slice(10)];
  const dialled = homes.flatMap((home) => chooseSeeds(manifest, home));

  for (const miner of miners) {
    expect(dialled.filter((seed) => seed === miner)).toHaveLength(30);
    expect(chooseSeeds(manifest, miner)).toEqual(miners.filter((other) => other !== miner));
  }
});
