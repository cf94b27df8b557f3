import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readdirSync, readFileSync, renameSync } from 'node:fs';
import { resolve } from 'node:path';
import { beforeEach, expect, it, onTestFinished } from 'vitest';
import { createGenesisBlock } from '../../../chain/consensus/genesis.ts';
import { createTestChain } from '../../../chain/consensus/testing/helpers.ts';
import { addSignal, genesisNode } from '../../../chain/core/testing/forked-peers.ts';
import { NO_KEY } from '../../../chain/protocol/authorities.ts';
import { genesisToJson } from '../../../chain/protocol/genesis-file.ts';
import { putHeader } from '../../../daemon/store/chain/archive/records.ts';
import { findSignedUpTo, readGuards } from '../../../daemon/store/chain/guards.ts';
import { encodeAuthored } from '../../../platform/storage/authored.ts';
import { decodeCommit, encodeCommit } from '../../../platform/storage/commit.ts';
import { authoredKey, tipKey } from '../../../platform/storage/layout.ts';
import { openLevelStore } from '../../../platform/storage/level-store.ts';
import { markRunning } from '../../testing/fake-node.ts';
import { enterSandbox, NODE_SETTINGS, readJson, runTyped, writeFiles } from '../../testing/sandbox.ts';

const log = { info() {}, warn() {} };
const id = (byte) => new Uint8Array(32).fill(byte);

function buildGenesisText(miners) {
  const { rules, genesisState } = createTestChain({ members: 3, miners });
  const { nonce } = createGenesisBlock(rules.genesis, genesisState).signedHeader.header;
  return genesisToJson({ genesis: rules.genesis, nonce });
}

const SEVERAL_MINERS = buildGenesisText(3);
const ONE_MINER = buildGenesisText(1);
const FOUNDERS = createTestChain({ members: 3, miners: 3 }).rules.genesis.miners;

beforeEach(() => {
  enterSandbox();
  writeFiles({ 'node/genesis.json': SEVERAL_MINERS });
});

async function inStore(name, work) {
  const store = await openLevelStore(resolve('node', name), { log });
  return work(store).finally(() => store.close());
}

/** Stores a final chain of this height, and guards of own blocks at the `signed` heights. */
function storeChain(name, height, signed = []) {
  const commit = { sequence: 1n, tipId: id(1), tipHeight: height, finalHeight: height, snapshotHeight: 0 };
  const guards = signed.map((at) => ({
    type: 'put',
    key: authoredKey(id(at)),
    value: encodeAuthored({ id: id(at + 1), height: at }),
  }));
  const ops = [{ type: 'put', key: tipKey(), value: encodeCommit(commit) }, ...guards];
  return inStore(name, (store) => store.write(ops, { sync: false }));
}

function readChain(name) {
  return inStore(name, async (store) => {
    const bytes = await store.get(tipKey());
    const commit = bytes && decodeCommit(bytes);
    const guards = await readGuards(store, 0);
    const signedUpTo = await findSignedUpTo(store, commit, guards);
    return { height: commit?.tipHeight ?? null, signed: guards.map(({ height }) => height), signedUpTo };
  });
}

const resync = (more = '') => runTyped(`data resync --data-dir node ${more}`);
const listDatabases = () => readdirSync('node').filter((name) => !name.endsWith('.json'));

it("sets a light node's headers aside, also on a chain with one miner", async () => {
  writeFiles({ 'node/genesis.json': ONE_MINER });
  await storeChain('headers', 53);

  const { code, out } = await resync();
  expect([code, listDatabases()]).toEqual([0, ['headers', 'headers.until-53']]);
  expect(out).toContain('Correct the full nodes first');
  expect(await readChain('headers')).toMatchObject({ height: null });
});

it.each([
  [['light'], ['chain', 'headers', 'headers.until-53']],
  [['miner'], ['chain', 'chain.until-7', 'headers']],
])('goes by the roles %j in a folder with both databases', async (roles, expected) => {
  writeFiles({ 'node/node.json': { ...NODE_SETTINGS, roles } });
  await storeChain('chain', 7);
  await storeChain('headers', 53);

  await resync();
  expect(listDatabases()).toEqual(expected);
});

it('leaves the blocks of a chain with one miner, until the user confirms', async () => {
  writeFiles({ 'node/genesis.json': ONE_MINER });
  await storeChain('chain', 3, [1, 2, 3]);

  const refused = await resync();
  expect([refused.code, listDatabases()]).toEqual([2, ['chain']]);
  expect(refused.err).toContain('if another full node has all the blocks, add --yes');

  expect((await resync('--yes')).code).toBe(0);
  expect(await readChain('chain')).toMatchObject({ height: null, signed: [1, 2, 3] });
});

it('also asks on a chain that has come down to one miner, by the changes on its own branch', async () => {
  const remove = (parent, member) =>
    addSignal(parent, 0, { kind: 'change', member, oldKey: FOUNDERS[member].key, newKey: NO_KEY });
  const twoLeft = remove(genesisNode, 2);
  const oneLeft = remove(twoLeft, 1);
  const storeTip = ({ id: tipId, height: tipHeight }) => {
    const commit = encodeCommit({ sequence: 1n, tipId, tipHeight, finalHeight: 0, snapshotHeight: 0 });
    const ops = [
      putHeader(twoLeft.signed),
      putHeader(oneLeft.signed),
      { type: 'put', key: tipKey(), value: commit },
    ];
    return inStore('chain', (store) => store.write(ops, { sync: false }));
  };

  await storeTip(oneLeft);
  expect([(await resync()).code, listDatabases()]).toEqual([2, ['chain']]);

  await storeTip(twoLeft);
  expect((await resync()).code).toBe(0);
});

it('prints an undo that keeps the signatures made since', async () => {
  await storeChain('chain', 21, [20]);
  const { lines } = await resync();
  await storeChain('chain', 30, [22, 29]);

  const undone = await runTyped(lines.at(-1).replace('wattmesh ', ''));
  expect([undone.code, listDatabases()]).toEqual([0, ['chain', 'chain.until-30']]);
  expect(await readChain('chain')).toEqual({ height: 21, signed: [20, 22, 29], signedUpTo: 21 });
});

it('says where guards were deleted, and keeps the miner from signing there after an undo', async () => {
  await storeChain('chain', 800, [100]);
  expect((await resync()).out).toContain('signs no block until other nodes have supplied block 80.');
  await storeChain('chain', 2000);

  expect((await resync('--undo node/chain.until-800')).out).toContain('supplied block 1280.');
  expect(await readChain('chain')).toMatchObject({ height: 800, signedUpTo: 1280 });
});

it('keeps the height without guards that the earlier chain had inherited', async () => {
  await storeChain('chain', 2000, [100]);
  await resync();
  await storeChain('chain', 50);
  renameSync('node/chain', 'moved');
  await storeChain('chain', 5, [4]);

  await resync('--undo moved');
  expect(await readChain('chain')).toEqual({ height: 50, signed: [4, 100], signedUpTo: 1280 });
});

it('prints the height that the next start enforces, also after a long stall of finality', async () => {
  await storeChain('chain', 1000, [90, 1000]);
  const stalled = { sequence: 2n, tipId: id(1), tipHeight: 1000, finalHeight: 100, snapshotHeight: 0 };
  await inStore('chain', (store) =>
    store.write([{ type: 'put', key: tipKey(), value: encodeCommit(stalled) }], { sync: false }),
  );

  const { out } = await resync();
  expect(await readChain('chain')).toMatchObject({ signedUpTo: 280 });
  expect(out).toContain('supplied block 280.');
});

it.each([
  ['', { height: null, signed: [20] }],
  ['--undo node/chain.until-21', { height: 21, signed: [20] }],
])('goes on after a kill between its last two renames: data resync %s', async (more, expected) => {
  await storeChain('chain', 21, [20]);
  await resync();
  renameSync('node/chain', 'node/chain.next');

  const { code, err } = await resync(more);
  expect(code).toBe(0);
  expect(err).toContain('was interrupted');
  expect(await readChain('chain')).toMatchObject(expected);
});

it('prints no undo for a database that had no chain', async () => {
  await storeChain('chain', 21, [20]);
  const first = await resync();

  const { code, out } = await resync();
  expect(code).toBe(0);
  expect(out).not.toContain('wattmesh data resync --undo');
  expect(await readChain('chain')).toMatchObject({ height: null, signed: [20] });

  await runTyped(first.lines.at(-1).replace('wattmesh ', ''));
  expect(await readChain('chain')).toMatchObject({ height: 21, signed: [20] });
});

it('names a checkpoint that the next start may use again', async () => {
  const checkpoint = `640:${'ab'.repeat(32)}`;
  writeFiles({ 'node/last-start.json': { startedMs: 1, databases: ['headers'], checkpoint } });
  await storeChain('headers', 700);

  expect((await resync()).out).toContain('had a checkpoint at block 640');
});

it.each(['node/chain', 'node/outbox', 'empty', 'absent'])('does not go back to %s', async (path) => {
  await storeChain('chain', 21);
  await inStore('outbox', async () => {});
  mkdirSync('empty');

  expect((await resync(`--undo ${path}`)).code).toBe(2);
  expect([listDatabases(), readdirSync('empty')]).toEqual([['chain', 'outbox'], []]);
  expect(await readChain('chain')).toMatchObject({ height: 21 });
});

it.runIf(process.platform === 'linux')('refuses a running node, but not a zombie (Linux only)', async () => {
  // The shell becomes a parent that never reaps its child.
  const parent = spawn('sh', ['-c', 'sleep 600 & echo $!; exec sleep 600']);
  onTestFinished(() => parent.kill());
  const pid = Number(await once(parent.stdout, 'data'));
  await expect.poll(() => readFileSync(`/proc/${parent.pid}/comm`, 'utf8')).toBe('sleep\n');

  await storeChain('chain', 21);
  markRunning('node');
  writeFiles({ 'node/running.json': { ...readJson('node/running.json'), pid } });
  const refused = await resync();

  process.kill(pid, 'SIGKILL');
  await expect.poll(() => readFileSync(`/proc/${pid}/stat`, 'utf8')).toContain(') Z ');
  expect([refused.err, (await resync()).code]).toEqual([expect.stringContaining('NODE_RUNNING'), 0]);
});
