/** The current build opens the databases of each release, and reports what that release reported. */
import { beforeAll, expect, it, vi } from 'vitest';
import { build } from '../testing/daemon.ts';
import { FOUNDED, readRecorded, testnetVersions } from './testing/fixture.ts';
import { findDifferences, listVersionsWith } from './testing/replay.ts';

// Each fixture has one test that starts nodes, because only one process may hold a key of its chain.
vi.setConfig({ maxConcurrency: 2 });
beforeAll(build);

it.concurrent("opens the chain and the closed month of a founded community's bookkeeper", async () => {
  expect(await findDifferences(FOUNDED, { probes: ['bookkeeper'] })).toEqual([]);
});

it.concurrent.each(testnetVersions())('opens the miner and the light node of %s', async (version) => {
  const probes = ['outbox', 'requests', 'miner', 'light'].filter((probe) =>
    listVersionsWith(probe).includes(version),
  );
  expect(await findDifferences(version, { probes })).toEqual([]);
});

it('compares waiting, final and refused outbox entries of 0.5.0', () => {
  const { miner, light } = readRecorded('0.5.0', 'answers').outbox.values;

  expect(miner.map(({ status }) => status)).toEqual(expect.arrayContaining(['waiting', 'final']));
  expect(light.map(({ status }) => status)).toEqual(expect.arrayContaining(['waiting', 'final', 'invalid']));
});
