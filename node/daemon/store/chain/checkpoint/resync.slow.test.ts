/** A miner that downloads its chain again after `data resync`. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { accountSigner } from '../../../../chain/market/testing/helpers.ts';
import { openLevelStore } from '../../../../platform/storage/level-store.ts';
import { inTurn, makeLongChain, openFull, syncTo } from '../testing/long-chain.ts';
import { emptyDatabase } from './replace.ts';

const ALL = Number.POSITIVE_INFINITY;
const log = { info() {}, warn() {} };

it('never signs among the blocks whose guards it had deleted, however often it restarts', async () => {
  const root = mkdtempSync(join(tmpdir(), 'wattmesh-resync-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const dir = join(root, 'chain');
  const { nodes, peerAt } = makeLongChain(900, inTurn);

  async function download(height) {
    const store = await openLevelStore(dir, { log });
    await syncTo(await openFull(store), ALL, peerAt(height)).finally(() => store.close());
  }

  /** Starts without peers, as the miner of the next block, and returns the heights that it would sign. */
  async function listJobs(next) {
    const store = await openLevelStore(dir, { log });
    const miner = { member: inTurn(next), signer: accountSigner(inTurn(next)) };
    const { core } = await openFull(store, null, { miner, mining: true }).finally(() => store.close());

    const effects = core.step({ type: 'wake' }, { wallMs: nodes.at(-1).timestampMs, monoMs: 0 });
    return effects.filter(({ type }) => type === 'mine').map(({ body }) => body.height);
  }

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
