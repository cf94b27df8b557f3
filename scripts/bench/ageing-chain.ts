/**
 * Writes a valid chain straight to LevelDB in constant memory: real signatures, execution and work, but no network.
 * Miners take turns at the exact spacing, which keeps the difficulty at its minimum.
 */
import { existsSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { buildBody } from '../../node/chain/consensus/apply-block.ts';
import { NO_CONFLICTS } from '../../node/chain/consensus/conflicts.ts';
import { genesisRoot } from '../../node/chain/consensus/genesis.ts';
import { CLOCK_WINDOW, linkHeader } from '../../node/chain/consensus/header-chain.ts';
import type { PersistBatch } from '../../node/chain/core/events.ts';
import { SNAPSHOT_INTERVAL } from '../../node/chain/core/snapshots.ts';
import { openSteps, stepAt } from '../../node/chain/market/windows.ts';
import { type GenesisDocument, genesisFromJson } from '../../node/chain/protocol/genesis-file.ts';
import { headerMessage } from '../../node/chain/protocol/signing.ts';
import type { Transaction } from '../../node/chain/protocol/types.ts';
import { createChainStore } from '../../node/daemon/store/chain/chain-store.ts';
import { genesisAnchorOf } from '../../node/daemon/store/chain/restore.ts';
import { dataFolder } from '../../node/inputs/config/data-folder.ts';
import { loadVerifier } from '../../node/platform/crypto/ed25519.ts';
import { openLevelStore } from '../../node/platform/storage/level-store.ts';
import { createRng } from '../../node/platform/util/rng.ts';
import { createSigners, createTraffic, foundCommunity, MINERS } from './ageing-community.ts';
import { createFolder } from './ageing-node.ts';
import { fastWork } from './long-chain.ts';

/** A block this deep is final when the miners take turns. */
const FINAL_DEPTH = 32;
const PROGRESS_BLOCKS = 50_000;

interface Shape {
  members: number;
  blocks: number;
  /** Adds negotiated trades and missing readings. */
  isVaried?: boolean;
}

async function* mine(document: GenesisDocument, { blocks: length, isVaried = false }: Shape) {
  const { genesis } = document;
  const rules = { genesis, genesisRoot: genesisRoot(genesis), verifier: loadVerifier().verifier };
  const traffic = createTraffic(rules.genesisRoot, genesis.members.length, isVaried);
  const signers = createSigners('account', MINERS);
  const work = await fastWork();
  const rng = createRng(1n);
  const timeOf = (height: number) => genesis.timeMs + height * genesis.params.spacingMs;
  const beginning = genesisAnchorOf(document);
  let { state } = beginning;
  let node = linkHeader(null, beginning.block.signedHeader);
  const next = { orders: 0, readings: 0 };
  for (let height = 1; height <= length; height++) {
    const clockMs = timeOf((Math.max(0, height - CLOCK_WINDOW) + height - 1) >>> 1);
    const due: Transaction[] = [];
    while (next.orders < openSteps(genesis, clockMs).end) due.push(...traffic.orders(next.orders++));
    while (next.readings < stepAt(genesis, clockMs)) due.push(...traffic.readings(next.readings++));
    const author = height % MINERS;
    const { transactions, execution, refused } = buildBody(
      rules,
      { parentState: state, clockMs, height, author },
      due,
    );
    if (transactions.length < due.length)
      throw new Error(`block ${height}: ${refused[0]?.violation.message ?? 'full'}`);
    const { state: after, receipts, ...roots } = execution;
    const place = { height, author, parent: node.id, timestampMs: timeOf(height) };
    const body = { ...node.signed.header.body, ...roots, ...place, conflicts: NO_CONFLICTS };
    const header = { body, nonce: work.find(body, rng) };
    const signedHeader = {
      header,
      signature: signers[author]!.sign(headerMessage(rules.genesisRoot, header)),
    };
    node = linkHeader(null, signedHeader);
    state = after;
    yield { node, block: { signedHeader, transactions }, receipts, state };
  }
}

async function writeChain(dir: string, document: GenesisDocument, shape: Shape): Promise<void> {
  const length = shape.blocks;
  const log = { info() {}, warn: (_: object, message: string) => process.stderr.write(`${message}\n`) };
  const store = createChainStore(await openLevelStore(dir, { log }), 0n);
  store.index.enable();
  const blocks: PersistBatch['blocks'] = [];
  let kept: PersistBatch['snapshots'] = [];
  for await (const { state, ...stored } of mine(document, shape)) {
    const { height, id } = stored.node;
    blocks.push(stored);
    if (height % PROGRESS_BLOCKS === 0) process.stderr.write(`generated ${height} of ${length} blocks\n`);
    if (height % SNAPSHOT_INTERVAL !== 0 && height < length) continue;
    const snapshots = height % SNAPSHOT_INTERVAL === 0 ? [{ height, id, state: state.serialize() }] : [];
    const finalHeight = Math.max(0, height - FINAL_DEPTH);
    const snapshotHeight = finalHeight - (finalHeight % SNAPSHOT_INTERVAL);
    await store.persist({
      batch: height,
      blocks: blocks.splice(0),
      snapshots,
      dropSnapshots: kept.filter((snapshot) => snapshot.height < snapshotHeight),
      commit: { tipId: id, tipHeight: height, finalHeight, snapshotHeight },
      authored: null,
      forgetAuthored: [],
    });
    kept = [...kept.filter((snapshot) => snapshot.height >= snapshotHeight), ...snapshots];
  }
  await store.raw.close();
}

/**
 * Returns the text of a founded community's genesis, and a data folder with its chain, which is generated once and kept
 * in `dist`. The folder belongs to the first member that does not mine.
 */
export async function loadFoundedChain(
  dist: string,
  shape: Shape,
): Promise<{ root: string; genesis: string }> {
  const { genesisText: genesis, genesisHash } = foundCommunity(shape.members);
  const root = join(dist, `${shape.isVaried ? 'varied' : 'ageing'}-${shape.blocks}-${genesisHash.slice(-8)}`);

  if (!existsSync(root)) {
    const partial = `${root}.new`;
    rmSync(partial, { recursive: true, force: true });
    createFolder(partial, genesis, { member: MINERS });
    await writeChain(dataFolder(partial).chain, genesisFromJson(genesis), shape);
    renameSync(partial, root);
  }

  return { root, genesis };
}
