import { cp, readdir, rename, rm, symlink } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import {
  flipMiddleBit,
  LOG,
  METADATA_DAMAGE,
  newestFile,
  repairInPlace,
  TABLE,
} from '../../platform/storage/testing/level-damage.ts';
import { openReadingStore } from './reading-store.ts';
import { ARRIVAL, openStore, readingOf, sequencesOf, T0, withFolder } from './testing/helpers.ts';

const HALF = 2000;

/** Half of the readings are in a table, and half in the log. */
const withReadings = (body: (folder: string) => Promise<void>) =>
  withFolder(async (dir) => {
    for (const first of [1, HALF + 1]) {
      const store = await openStore(dir);
      await Promise.all(Array.from({ length: HALF }, (_, i) => store.add(readingOf(first + i), ARRIVAL)));
      await store.close();
    }
    await body(join(dir, 'readings'));
  });

async function start(dir: string) {
  const warnings: string[] = [];
  const log = { info() {}, warn: (_: object, message: string) => void warnings.push(message) };
  const store = await openReadingStore({ dir, meters: ['m1'], log, nowMs: () => T0, monotonicMs: () => 0 });
  const readings = (await sequencesOf(store)).length;
  await store.close();
  return { readings, warnings: warnings.join('\n') };
}

/** The result of the first start; two restarts must find the same readings and no damage. */
async function recover(dir: string) {
  const first = await start(dir);
  for (let restart = 0; restart < 2; restart++) expect(await start(dir)).toEqual({ ...first, warnings: '' });
  return first;
}

const RECOVERED = { readings: 2 * HALF, warnings: expect.stringContaining('recovered') };

describe('the readings folder', () => {
  it.each(Object.entries(METADATA_DAMAGE))('keeps every reading when %s', (_, damage) =>
    withReadings(async (folder) => {
      await damage(folder);
      expect(await recover(folder)).toEqual(RECOVERED);
    }),
  );

  it('opens whole with the compressed tables of an earlier repair', () =>
    withReadings(async (folder) => {
      await repairInPlace(folder);
      expect(await recover(folder)).toEqual({ readings: 2 * HALF, warnings: '' });
    }));

  it('loses one block of a damaged table, and keeps the original', () =>
    withReadings(async (folder) => {
      await flipMiddleBit(await newestFile(folder, TABLE));
      const { readings, warnings } = await recover(folder);
      expect(readings).toBeGreaterThan(2 * HALF - 100);
      expect(warnings).toContain('some may be missing');
      expect(await readdir(`${folder}.damaged-${T0}`)).toContainEqual(expect.stringMatching(TABLE));
    }));

  it('warns of a damaged log', () =>
    withReadings(async (folder) => {
      await flipMiddleBit(await newestFile(folder, LOG));
      const { readings, warnings } = await recover(folder);
      expect(readings).toBeGreaterThanOrEqual(HALF);
      expect(warnings).toContain('write-ahead log is corrupt');
    }));

  it('recovers after a kill in the middle of its replacement', () =>
    withReadings(async (folder) => {
      await rm(join(folder, 'CURRENT'));
      await rename(folder, `${folder}.damaged`);
      expect(await recover(folder)).toEqual(RECOVERED);
    }));

  it('keeps an earlier original that was not yet set aside', () =>
    withReadings(async (folder) => {
      await cp(folder, `${folder}.damaged`, { recursive: true });
      await rm(join(folder, 'CURRENT'));
      expect(await recover(folder)).toEqual(RECOVERED);
      expect(await readdir(`${folder}.damaged-${T0}`)).toContain('CURRENT');
      expect(await readdir(`${folder}.damaged-${T0 + 1}`)).not.toContain('CURRENT');
    }));

  it('recovers after a kill that left its symbolic link dangling', () =>
    withReadings(async (folder) => {
      await rm(join(folder, 'CURRENT'));
      await symlink('readings', `${folder}-link`);
      await rename(folder, `${folder}.damaged`);
      expect(await recover(`${folder}-link`)).toEqual(RECOVERED);
    }));

  it('does not start empty behind a link to a disk that is not mounted', () =>
    withFolder(async (dir) => {
      await symlink('unmounted', join(dir, 'readings'));
      await expect(start(join(dir, 'readings'))).rejects.toThrow('the readings in');
      expect(await readdir(dir)).toEqual(['readings']);
    }));

  it('recovers behind a symbolic link', () =>
    withReadings(async (folder) => {
      await rm(join(folder, 'CURRENT'));
      await symlink(folder, `${folder}-link`);
      expect(await recover(`${folder}-link`)).toEqual(RECOVERED);
      expect(await start(folder)).toEqual({ readings: 2 * HALF, warnings: '' });
    }));
});
