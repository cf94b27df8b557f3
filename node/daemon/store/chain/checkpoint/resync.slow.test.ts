/** A miner that downloads its chain again after `data resync`. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { accountSigner } from '../../../../chain/market/testing/helpers.ts';
import { openLevelStore } from '../../../../platform/storage/level-store.ts';
import { inTurn, makeLongChain, openFull, syncTo } from '../testing/long-chain.ts';
import { emptyDatabase, restoreDatabase } from './replace.ts';

const ALL = Number.POSITIVE_INFINITY;
const log = { info() {}, warn() {} };

const { nodes, peerAt } = makeLongChain(900, inTurn);

function createFolder() {
  const root = mkdtempSync(join(tmpdir(), 'wattmesh-resync-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const dir = join(root, 'chain');

  /** Returns the final height. */
  async function download(height) {
    const store = await openLevelStore(dir, { log });
    const opened = await openFull(store);
    await syncTo(opened, ALL, peerAt(height)).finally(() => store.close());
    return opened.core.chain.final().height;
  }

  /** Starts without peers, by default as the miner of the next block, and returns the heights that it would sign. */
  async function listJobs(next, member = inTurn(next)) {
    const store = await openLevelStore(dir, { log });
    const miner = { member, signer: accountSigner(member) };
    const { core } = await openFull(store, null, { miner, mining: true }).finally(() => store.close());

    // An hour is longer than any wait for lost blocks.
    const effects = [0, 3_600_000].flatMap((monoMs) =>
      core.step({ type: 'wake' }, { wallMs: nodes.at(-1).timestampMs + monoMs, monoMs }),
    );
    return effects.filter(({ type }) => type === 'mine').map(({ body }) => body.height);
  }

  return { dir, download, listJobs };
}

it('never signs among the blocks whose guards it had deleted, however often it restarts', async () => {
  const { dir, download, listJobs } = createFolder();

  await download(900);
  await emptyDatabase(dir, log);
  expect(await listJobs(1)).toEqual([]);

  await download(50);
  expect(await listJobs(51)).toEqual([]);

  await emptyDatabase(dir, log);
  await download(100);
  expect(await listJobs(101)).toEqual([]);

  // The guards of the last 720 final blocks were kept, and this folder has none.
  await download(200);
  expect(await listJobs(201)).toEqual([201]);
});

it('leaves no miner to sign if all resync after more than 720 final blocks, until they undo it', async () => {
  const { dir, download, listJobs } = createFolder();
  const finalHeight = await download(900);
  const { aside } = await emptyDatabase(dir, log);

  async function countSigners(next) {
    let count = 0;
    for (let member = 0; member < 11; member++) count += (await listJobs(next, member)).length;
    return count;
  }

  // A peer serves the blocks up to the fork. Those above it stand for the faulty ones.
  await download(finalHeight - 721);
  expect(await countSigners(finalHeight - 720)).toBe(0);
  await download(finalHeight - 720);
  expect(await countSigners(finalHeight - 719)).toBe(11);

  await restoreDatabase(dir, aside, log);
  expect(await listJobs(901)).toEqual([901]);
});
