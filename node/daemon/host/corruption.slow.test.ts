/** Random corruption of real LevelDB files must never be accepted as valid data. */
import { rm } from 'node:fs/promises';
import { beforeAll, expect, it } from 'vitest';
import { installHasher } from '../../platform/crypto/hasher.ts';
import { blockKey, receiptsKey } from '../../platform/storage/layout.ts';
import { openLevelStore } from '../../platform/storage/level-store.ts';
import { equalBytes } from '../../platform/util/bytes.ts';
import { corruptAtRandom, createIntactFolder, type Trial, tryCorruption } from './testing/corruption.ts';
import { type RecordedRun, recordRun } from './testing/crash-world.ts';
import { SILENT } from './testing/node.ts';

/** `WATTMESH_CORRUPTIONS=1000` for the long run, which prints its figures. */
const ASKED = process.env.WATTMESH_CORRUPTIONS;
const TRIALS = Number(ASKED ?? 30);

let life: RecordedRun;
beforeAll(async () => {
  await installHasher();
  life = await recordRun({ blocks: 200, seed: 2n });
});

/** Stores one block's record under another's key: well-formed, but wrong. */
async function swap(dir: string, family: 'block' | 'receipts'): Promise<string> {
  const store = await openLevelStore(dir, { log: SILENT });
  const keys: Uint8Array[] = [];
  for (let node = life.tip; node.parent !== null; node = node.parent) {
    keys.push(family === 'block' ? blockKey(node.height, node.id) : receiptsKey(node.id));
  }
  const values = await Promise.all(keys.map(async (key) => (await store.get(key))!));
  const at = values.findLastIndex((value) => !equalBytes(value, values[0]!));
  expect(at).toBeGreaterThan(0);
  const [key, value] = [keys[at]!, values[0]!];
  await store.write([{ type: 'put', key, value }], { sync: true });
  await store.close();
  return `${family} swapped`;
}

it.each(['block', 'receipts'] as const)('a wrong record (%s) is classified as silent', async (family) => {
  const specimen = await createIntactFolder(life);
  try {
    const trial = await tryCorruption(specimen, 1, (dir) => swap(dir, family));
    expect(trial).toMatchObject({ outcome: 'silent', detail: expect.stringContaining(`${family} `) });
    const none = await tryCorruption(specimen, 1, async () => 'nothing');
    expect(none.outcome).toBe('harmless');
  } finally {
    await rm(specimen.dir, { recursive: true });
  }
});

it(`${TRIALS} random corruptions: none silent, nearly all healed from peers`, async () => {
  const odd: Trial[] = [];
  const figures = await corruptAtRandom(life, {
    trials: TRIALS,
    seed: 1,
    atOnce: 8,
    onTrial: (trial) => {
      if (trial.outcome === 'silent' || trial.outcome === 'stuck') odd.push(trial);
    },
  });
  if (ASKED !== undefined) process.stdout.write(`${JSON.stringify(figures)}\n`);
  expect(odd).toEqual([]);
  expect(figures.trials).toBe(TRIALS);
  expect(figures.healed).toBeGreaterThan(0);
  expect(figures.harmless + figures.healed).toBeGreaterThanOrEqual(0.95 * TRIALS);
});
