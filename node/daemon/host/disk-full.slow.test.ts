/** On a full disk the node stays up, reports it, accepts no more data, and resumes automatically. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { announce, BlockAnnouncement } from '../../chain/protocol/announcement.ts';
import { blockId, encode } from '../../chain/protocol/codec.ts';
import { createSimDisk } from '../../lab/simulation/engine/disk.ts';
import { installHasher } from '../../platform/crypto/hasher.ts';
import { openLevelStore } from '../../platform/storage/level-store.ts';
import {
  createRetryingStore,
  folderHasSpace,
  type RetryingStore,
} from '../../platform/storage/retrying-store.ts';
import { createRng } from '../../platform/util/rng.ts';
import { until } from '../../platform/util/testing/until.ts';
import type { NodeAccess } from '../access/node-access.ts';
import { reportHealth } from '../api/health.ts';
import { readChain } from '../store/chain/open-chain.ts';
import { createManualMiner, type RecordedRun, recordRun, type WorldBlock } from './testing/crash-world.ts';
import { createTestPeer, SILENT, startTestNode } from './testing/node.ts';

let life: RecordedRun;
let path: WorldBlock[];
beforeAll(async () => {
  await installHasher();
  life = await recordRun({ blocks: 40, seed: 3n });
  path = [];
  for (let node = life.tip; node.parent !== null; node = node.parent)
    path.unshift(life.blocks.get(node.idHex)!);
});

/** Runs a node into a full disk and out of it; `setFull` acts on the disk below the store. */
async function fillAndFree(store: RetryingStore, setFull: (full: boolean) => void): Promise<void> {
  const { miner, find } = createManualMiner();
  let isPeerHeard = false;
  const node = startTestNode(await readChain(store, life.options), {
    miner,
    peer: (protocol, bytes) => {
      if (!isPeerHeard) return null;
      return createTestPeer({
        tip: () => life.tip,
        block: (idHex) => life.blocks.get(idHex)?.block,
      })(protocol, bytes);
    },
  });
  const verdicts = node.verdicts;
  const hear = ({ node: { idHex }, block }: WorldBlock) =>
    node.runtime.dispatch({
      type: 'gossip',
      topic: 'block',
      messageId: idHex,
      from: 'peer',
      bytes: encode(BlockAnnouncement, announce(block)),
    });
  const health = () =>
    reportHealth({
      network: { peers: () => [{}], meshPeers: () => [{}] },
      config: { chain: {} },
      core: node.core,
      store: node.store,
      nowMs: () => node.core.clockMs(),
      damage: () => [],
      refusedBlocks: () => [],
      unready: () => [],
    } as unknown as NodeAccess);
  for (const held of path.slice(0, 10)) hear(held);
  expect(health().ready).toBe(true);

  setFull(true);
  node.runtime.dispatch({ type: 'setMining', on: true });
  const found = find(path[10]!.node.timestampMs);
  node.runtime.dispatch({ type: 'mined', ...found });
  await until('the node notices', () => store.waiting() !== null);
  expect(health()).toMatchObject({ live: true, ready: false });
  expect(health().checks).toContainEqual({
    name: 'disk',
    ok: false,
    detail: expect.stringMatching(/^STORE_NO_SPACE: .* has no space left/),
  });
  expect(() => find(found.timestampMs + 2000)).toThrow('there is a job');
  for (const held of path.slice(10, 20)) hear(held);
  expect(path.slice(10, 20).map((held) => verdicts.get(held.node.idHex))).toEqual(Array(10).fill('ignore'));
  // The own block is not durable, so nobody may see it.
  expect(node.core.chain.bestHeader().idHex).toBe(path[9]!.node.idHex);
  expect([node.published, node.fatal]).toEqual([[], []]);

  setFull(false);
  await until('the node goes on', () => store.waiting() === null);
  await until('the own block is announced', () => node.published.length === 1);
  const own = node.core.chain.tip();
  expect([own.height, own.author]).toEqual([11, 0]);
  expect(blockId(node.published[0]!.signedHeader.header).toHex()).toBe(own.idHex);
  expect(find(own.timestampMs + 2000).jobId).toBeGreaterThan(found.jobId);
  expect(health().ready).toBe(true);
  isPeerHeard = true;
  await until(
    'sync brings what was not taken in',
    () => node.core.chain.tip() === node.core.chain.node(life.tip.idHex),
  );
  expect(node.fatal).toEqual([]);
  await node.stop();
  await store.close();
}

describe('a full disk', () => {
  it('stops the node from accepting data until there is space, simulated', async () => {
    const disk = createSimDisk({ sync: (done) => queueMicrotask(done) });
    const store = createRetryingStore(disk.open(), {
      reopen: async () => disk.open(),
      hasSpace: async () => true,
      retryMs: 5,
    });
    await fillAndFree(store, disk.setFull);
    disk.crash('prefix', createRng(1n));
    const again = await readChain(disk.open(), life.options);
    expect(again.damage).toEqual([]);
    expect(again.core.chain.tip().idHex).toBe(life.tip.idHex);
  });

  it('answers reads and allows a clean shutdown while waiting, and loses nothing that was announced', async () => {
    const disk = createSimDisk({ sync: (done) => queueMicrotask(done) });
    const store = createRetryingStore(disk.open(), {
      reopen: async () => disk.open(),
      hasSpace: async () => false,
    });
    const node = startTestNode(await readChain(store, life.options));
    const hear = ({ node: { idHex }, block }: WorldBlock) => {
      const bytes = encode(BlockAnnouncement, announce(block));
      node.runtime.dispatch({ type: 'gossip', topic: 'block', messageId: idHex, from: 'peer', bytes });
    };
    for (const held of path.slice(0, 5)) hear(held);
    await until('the blocks are on disk', () => disk.image().size > 15);
    disk.setFull(true);
    hear(path[5]!);
    const earlyRead = node.store.receipts(path[5].node.id);
    await until('the node notices', () => store.waiting() !== null);
    const { height, id } = path[5].node;
    expect(blockId((await node.store.block(height, id)).signedHeader.header)).toEqual(id);
    expect(await earlyRead).not.toBeNull();

    await node.stop();
    expect(node.fatal).toEqual([]);
    await store.close();
    const again = await readChain(disk.open(), life.options);
    expect(again.damage).toEqual([]);
    expect(again.core.chain.tip().height).toBe(5);
  });

  it('on a real file system, with a file size limit', async (context) => {
    const limit = (bytes: number | 'unlimited') =>
      execFileSync('prlimit', ['--pid', String(process.pid), `--fsize=${bytes}:unlimited`], {
        stdio: 'pipe',
      });
    try {
      limit('unlimited');
    } catch (error) {
      return context.skip(`no limit can be set here: ${(error as Error).message}`);
    }
    const dir = mkdtempSync(join(tmpdir(), 'wattmesh-full-'));
    const open = () => openLevelStore(dir, { log: SILENT });
    try {
      const store = createRetryingStore(await open(), {
        reopen: open,
        hasSpace: (bytes) => folderHasSpace(dir, bytes),
        retryMs: 20,
      });
      await fillAndFree(store, (isFull) => limit(isFull ? 1024 : 'unlimited'));
      const again = await open();
      expect(again.losses).toEqual([]);
      const chain = await readChain(again, life.options);
      expect(chain.damage).toEqual([]);
      expect(chain.core.chain.tip().idHex).toBe(life.tip.idHex);
      await again.close();
    } finally {
      limit('unlimited');
      rmSync(dir, { recursive: true, force: true });
    }
  });
});
