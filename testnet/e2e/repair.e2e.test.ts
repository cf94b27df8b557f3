/** Flips one byte in a stopped node's data folder; the node must report and repair the damage. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { extname, join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { encode } from '../../node/chain/protocol/codec.ts';
import { Block } from '../../node/chain/protocol/types.ts';
import type { Result } from '../../node/daemon/rpc/schema/methods.ts';
import { blockKey, snapshotKey } from '../../node/platform/storage/layout.ts';
import { until } from '../../node/platform/util/testing/until.ts';
import { flipRecord, type MadeChain, makeChain, writeChainFolder } from '../testing/chain-folder.ts';
import { build, type Daemon, spawnDaemon, startDaemon } from '../testing/daemon.ts';
import { removeNetworkFolder } from '../testing/network-folder.ts';

type Verification = Result<'chain_verify'>;

/** The restart snapshot is at height 128; tables hold the blocks up to 160, and the log holds the rest. */
const HEIGHT = 190;
const SNAPSHOT = 128;
const TABLES_UNTIL = 160;
/** Height at which the damaged node went down. */
const STORED = HEIGHT - 2;

let home: string;
let made: MadeChain;
let healthy: Daemon;
let victim: Daemon | null = null;
const root = (name: string) => join(home, name);

beforeAll(async () => {
  home = mkdtempSync(join(tmpdir(), 'wattmesh-repair-'));
  await build();
  made = await makeChain(5, HEIGHT);
  await writeChainFolder(root('healthy'), made, { seeds: [], peerKey: 1 });
  healthy = await startDaemon(root('healthy'));
});
afterEach(async () => {
  await victim?.kill();
  victim = null;
  rmSync(root('victim'), { recursive: true, force: true });
});
afterAll(async () => {
  await healthy?.stop();
  removeNetworkFolder(home);
});

const writeVictim = () =>
  writeChainFolder(root('victim'), made, {
    seeds: [healthy.address],
    peerKey: 2,
    tablesUntil: TABLES_UNTIL,
    batches: STORED,
  });

const entry = (height: number) => made.blocks[height - 1]!;

/** The next height whose block has transactions. */
function findLargeBlock(from: number): number {
  for (let height = from; ; height++) if (encode(Block, entry(height).block).length > 400) return height;
}

const flipBlock = (height: number) =>
  flipRecord(root('victim'), blockKey(height, entry(height).id), encode(Block, entry(height).block));

const verify = (node: Daemon): Promise<Verification> => node.call('chain_verify', {});

/** Starts the damaged node, collects its damage report, and checks the repair both now and after a restart. */
async function heal(): Promise<Verification['damage']> {
  victim = await startDaemon(root('victim'));
  let { damage: found } = await verify(victim);
  await until('the node is whole', async () => {
    const { ok, damage, to } = await verify(victim!);
    found = damage;
    return ok && to === HEIGHT && damage.every(({ repaired }) => repaired);
  });
  expect((await victim.stop()).code).toBe(0);
  victim = await startDaemon(root('victim'));
  expect(await verify(victim)).toMatchObject({
    ok: true,
    to: HEIGHT,
    hash: entry(HEIGHT).idHex,
    firstFailure: null,
    damage: [],
  });
  return found;
}

function flipSnapshot(height: number): string {
  const [snapshot] = made.batches[height - 1]!.snapshots;
  return flipRecord(root('victim'), snapshotKey(height, entry(height).id), snapshot!.state);
}

describe('a flipped byte', () => {
  it.each([
    { what: 'block', file: 'ldb', findHeight: () => findLargeBlock(40), flip: flipBlock },
    { what: 'block', file: 'log', findHeight: () => findLargeBlock(TABLES_UNTIL + 8), flip: flipBlock },
    { what: 'snapshot', file: 'ldb', findHeight: () => SNAPSHOT, flip: flipSnapshot },
  ])('in a $what, in a file of type $file', async ({ what, file, findHeight, flip }) => {
    await writeVictim();
    expect(made.batches.at(-1)!.commit.snapshotHeight).toBe(SNAPSHOT);

    const height = findHeight();
    expect(extname(flip(height))).toBe(`.${file}`);
    expect(await heal()).toContainEqual(expect.objectContaining({ what, height, hash: entry(height).idHex }));
  });
});

describe('an interrupted node', () => {
  const recovers = async () => {
    await until('the chain is here', async () => (await verify(victim!)).to === HEIGHT);
    expect(await verify(victim!)).toMatchObject({ ok: true, hash: entry(HEIGHT).idHex });
  };
  const writeEmpty = () =>
    writeChainFolder(root('victim'), made, { seeds: [healthy.address], peerKey: 3, batches: 0 });

  it('recovers from repeated kills during startup', async () => {
    await writeEmpty();
    for (const ms of [50, 400, 700, 900, 1100, 1300, 1600]) {
      const { child, exit } = spawnDaemon(root('victim'));
      await delay(ms);
      child.kill('SIGKILL');
      await exit;
    }
    victim = await startDaemon(root('victim'));
    await recovers();
  });

  it('shuts down cleanly during writes, and resumes at the same point', async () => {
    await writeEmpty();
    victim = await startDaemon(root('victim'));
    await until('blocks come', async () => (await victim!.call('chain_getInfo', {})).height > 0);
    expect(await victim.stop()).toMatchObject({ code: 0, signal: null, err: '' });
    victim = await startDaemon(root('victim'));
    await recovers();
    expect((await verify(victim)).damage).toEqual([]);
    expect(await victim.stop()).toMatchObject({ code: 0, signal: null, err: '' });
  });
});
