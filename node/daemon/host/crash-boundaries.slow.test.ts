/** Simulates a power loss at every write boundary, and checks the next start from what the disk kept. */
import { beforeAll, describe, expect, it } from 'vitest';
import { blockId, encode } from '../../chain/protocol/codec.ts';
import { Block } from '../../chain/protocol/types.ts';
import { type CrashMode, createSimDisk, type SimDisk } from '../../lab/simulation/engine/disk.ts';
import { installHasher } from '../../platform/crypto/hasher.ts';
import type { Store } from '../../platform/storage/interface.ts';
import { authoredKey, blockKey } from '../../platform/storage/layout.ts';
import { fromHex } from '../../platform/util/bytes.ts';
import { createRng, deriveSeed, type Rng } from '../../platform/util/rng.ts';
import { until } from '../../platform/util/testing/until.ts';
import { type OpenChain, readChain } from '../store/chain/open-chain.ts';
import { type Boundary, type RecordedRun, recordRun } from './testing/crash-world.ts';
import { createTestPeer, startTestNode } from './testing/node.ts';

const MODES: readonly CrashMode[] = ['prefix', 'subset', 'torn'];
/** On request, every mode at every boundary of a longer run; otherwise the modes rotate across boundaries. */
const IS_FULL = process.env.WATTMESH_CRASH === 'full';
const BLOCKS = IS_FULL ? 500 : 120;
const REORGANISATIONS = BLOCKS / 10;
/** Number of boundaries by which the recorded run continues after a crash. */
const AFTERLIFE = 4;

let life: RecordedRun;
beforeAll(async () => {
  await installHasher();
  life = await recordRun({ blocks: BLOCKS, seed: 1n });
});

const figures = { trials: 0, damaged: 0, killedInRecovery: 0, lostBatches: 0 };

/** A store that dies after the given number of operations, like a killed process. */
function mortal(store: Store, operations: number, onDeath: () => void): Store {
  let left = operations;
  const live = () => {
    if (left-- > 0) return;
    onDeath();
    throw new Error('killed');
  };
  return {
    async write(ops, options) {
      live();
      return store.write(ops, options);
    },
    async get(key) {
      live();
      return store.get(key);
    },
    getSync: store.getSync,
    async *range(from, to, limit) {
      live();
      yield* store.range(from, to, limit);
    },
    close: () => store.close(),
  };
}

/** The disk after a crash just after the start of an operation. */
async function crashedDisk(boundary: Boundary, mode: CrashMode, rng: Rng): Promise<SimDisk> {
  const disk = createSimDisk({ sync: (done) => queueMicrotask(done) });
  disk.restore(boundary.image);
  const store = disk.open();
  for (const batch of boundary.pending) await store.write(batch, { sync: false });
  disk.crash(mode, rng);
  if (disk.image().size < boundary.image.size + boundary.pending.flat().length) figures.lostBatches += 1;
  return disk;
}

/** Starts, repairs and catches up until killed after the given number of operations, however far it got. */
async function startAndDie(disk: SimDisk, boundary: Boundary, operations: number): Promise<void> {
  let isDead = false;
  const store = mortal(disk.open(), operations, () => {
    isDead = true;
  });
  try {
    const node = startTestNode(await readChain(store, life.options), { peer: peerAt(boundary) });
    await until('killed or whole', () => isDead || isWhole(node, boundary));
    await node.stop();
  } catch (error) {
    if (!isDead) throw error;
  }
  if (isDead) figures.killedInRecovery += 1;
}

function laterThan(boundary: Boundary): Boundary {
  const at = life.boundaries.indexOf(boundary);
  return life.boundaries[Math.min(at + AFTERLIFE, life.boundaries.length - 1)]!;
}

function peerAt(boundary: Boundary): ReturnType<typeof createTestPeer> {
  return createTestPeer({
    tip: () => laterThan(boundary).networkTip,
    block: (idHex) => life.blocks.get(idHex)?.block,
  });
}

function isWhole(node: ReturnType<typeof startTestNode>, boundary: Boundary): boolean {
  if (node.fatal.length > 0) throw node.fatal[0];
  const isThere = node.core.chain.tip().work >= laterThan(boundary).networkTip.work;
  return isThere && node.repair.damage().every(({ repaired }) => repaired);
}

/** No synced data is lost, and no announcement is invalidated. */
async function checkPromises(chain: Omit<OpenChain, 'document'>, boundary: Boundary): Promise<void> {
  const { core, store } = chain;
  const { syncedTip, guards, announced } = boundary;
  const promised = syncedTip === null ? 0n : life.blocks.get(syncedTip)!.node.work;
  expect(core.chain.tip().work).toBeGreaterThanOrEqual(promised);
  for (const parent of guards) expect(await store.raw.get(authoredKey(fromHex(parent)!))).not.toBeNull();
  for (const block of announced) {
    const { node } = life.blocks.get(blockId(block.signedHeader.header).toHex())!;
    expect(await store.raw.get(blockKey(node.height, node.id))).toEqual(encode(Block, block));
  }
}

async function tryCrash(boundary: Boundary, mode: CrashMode, rng: Rng): Promise<void> {
  figures.trials += 1;
  const disk = await crashedDisk(boundary, mode, rng);
  await startAndDie(disk, boundary, rng.below(12));
  disk.crash(mode, rng);
  const chain = await readChain(disk.open(), life.options);
  await checkPromises(chain, boundary);
  const isDamaged = chain.damage.length > 0;
  const node = startTestNode(chain, { peer: peerAt(boundary) });
  await until('the node is whole', () => isWhole(node, boundary));
  await node.stop();
  await chain.store.raw.close();
  if (!isDamaged) return;
  figures.damaged += 1;
  const again = await readChain(disk.open(), life.options);
  expect(again.damage).toEqual([]);
  await checkPromises(again, boundary);
}

describe('a crash at any boundary', () => {
  it('is tested on a run with reorganisations, snapshots and own blocks', () => {
    expect(life.tip.height).toBeGreaterThanOrEqual(BLOCKS);
    expect(life.stats.reorganisations).toBeGreaterThanOrEqual(REORGANISATIONS);
    expect(life.stats.deepestReorganisation).toBe(8);
    expect(life.stats.blocksStale).toBeGreaterThan(0);
    // One reorganisation replaced eight blocks, and each other one at least one.
    expect(life.stats.blocksReplaced).toBeGreaterThanOrEqual(8 + life.stats.reorganisations - 1);
    expect(life.boundaries.at(-1)!.announced.length).toBeGreaterThanOrEqual(REORGANISATIONS);
    expect([...life.boundaries.at(-1)!.image.keys()].some((key) => key.startsWith('13'))).toBe(true);
    expect(life.boundaries.some(({ pending }) => pending.length > 2)).toBe(true);
  });

  it('is recovered from, and nothing that was synced is lost', async () => {
    for (const [i, boundary] of life.boundaries.entries()) {
      for (const mode of IS_FULL ? MODES : [MODES[i % 3]!]) {
        const rng = createRng(deriveSeed(BigInt(i), mode));
        await tryCrash(boundary, mode, rng).catch((error: unknown) => {
          throw new Error(`boundary ${i}, ${mode}`, { cause: error });
        });
      }
    }
    expect(figures.killedInRecovery).toBeGreaterThan(figures.trials / 4);
    expect(figures.damaged).toBeGreaterThan(0);
    expect(figures.lostBatches).toBeGreaterThan(0);
    if (IS_FULL) process.stdout.write(`${JSON.stringify(figures)}\n`);
  });
});
