/** Start-up: loads the records needed to resume the chain, checks them and reports damage. */

import type { Finality } from '../../../chain/consensus/finality.ts';
import { ancestorAt, type HeaderNode, linkHeader } from '../../../chain/consensus/header-chain.ts';
import { ifReadable } from '../../../chain/core/header-archive.ts';
import type { OwnBlock } from '../../../chain/core/own-conflicts.ts';
import { blockId, decode } from '../../../chain/protocol/codec.ts';
import { Block, type Genesis, type SignedHeader } from '../../../chain/protocol/types.ts';
import { type CommitRecord, decodeCommit } from '../../../platform/storage/commit.ts';
import type { Store } from '../../../platform/storage/interface.ts';
import { familyRange, parseKey, snapshotKey, tipKey } from '../../../platform/storage/layout.ts';
import { recordDamagedError } from '../../../platform/storage/store-errors.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';
import { changesAt } from './archive/records.ts';
import { HEADER_WINDOW } from './archive/window.ts';
import { chooseValidTip, findLeftBranch, type LeftBranch, witnessBranch } from './choose-tip.ts';
import { readWitness } from './deep-fork/records.ts';
import { addStoredGuards, findSignedUpTo, readGuards } from './guards.ts';
import { traceOwnBlocks } from './own-blocks.ts';
import type { StoredChain } from './restore.ts';
import { type Damage, noteMissing, type Records, readBodies, readHeaders } from './stored-records.ts';

export interface LoadedChain {
  /** Null: nothing is stored yet. */
  stored: StoredChain | null;
  snapshotHeights: number[];
  ownBlocks: OwnBlock[];
  /** The miner must not sign up to this height again, even if the loaded chain is shorter. */
  signedUpTo: number;
  damage: Damage[];
  /** Heights below the restart snapshot whose bodies must be refetched from peers. */
  damagedHeights: number[];
  /** Blocks up to this height, and all receipts, are unread; `checkRecords` reads them in the background. */
  unreadTo: number;
  /** Blocks up to this height are not stored. */
  baseHeight: number;
  /** The committed branch, if the start chose another. */
  left?: LeftBranch | undefined;
  /** The blocks of `ignoredIds`. */
  ignored: HeaderNode[];
  /** The miners in force at the tip. */
  minerCount: number;
  /** Sequence of the last commit record. */
  sequence: bigint;
}

export interface LoadOptions {
  /** Used to find the branch with the highest justified block. */
  finality: Finality;
  /** The member to guard against signing a second block on the same parent; null for none. */
  member: number | null;
  /** This node's mining keys: a member that a miner change gave one of them is guarded too. */
  keys?: readonly Uint8Array[];
  /** The store lost records, or was recreated, when it was opened. */
  hasLosses?: boolean;
  /** Absent: no header is archived. */
  archived?: Archived;
  /** Invalid blocks above the final one. No branch through them is loaded, but its signatures are. */
  ignoredIds?: ReadonlySet<string>;
}

interface Archived {
  /** Only records above this header are read. */
  top: HeaderNode;
  /** Used if the commit record is lost. */
  baseHeight: number;
  /** Stores and returns the state after `top`, given the intact snapshots by height. */
  rebuildState(snapshots: ReadonlyMap<number, Uint8Array>): Promise<Uint8Array>;
}

/** A chain with several miners is expected to have blocks by this age. */
const FIRST_BLOCKS_MS = 60_000;

/** Whether the miner may have signed blocks that are missing locally, so that it must sync from peers first. */
export function mayHaveLost(
  { damage, stored }: Pick<LoadedChain, 'damage' | 'stored'>,
  { genesis, nowMs }: { genesis: Genesis; nowMs: number },
): boolean {
  const hasBlocks = genesis.miners.length > 1 && nowMs > genesis.timeMs + FIRST_BLOCKS_MS;
  return damage.length > 0 || (stored === null && hasBlocks);
}

/** Founders who start within this time, and before the first step, do not wait for an existing chain. */
const LAUNCH_MS = 600_000;

/** Whether the folder is empty although the chain should be running by now. */
export function needsResync(
  { stored }: Pick<LoadedChain, 'stored'>,
  { genesis, nowMs }: { genesis: Genesis; nowMs: number },
): boolean {
  return stored === null && nowMs > genesis.timeMs + Math.min(genesis.params.firstStepDelayMs, LAUNCH_MS);
}

/**
 * Reads the unarchived headers and the blocks above the commit record's snapshot. If none is missing, older blocks are
 * checked later: a batch writes a block with its header, so losses from a torn or corrupt log show in the headers.
 * Throws archive errors, and store errors for an unusable folder.
 */
export async function loadChain(
  store: Store,
  genesis: SignedHeader,
  options: LoadOptions,
): Promise<LoadedChain> {
  const { finality, member, keys = [], hasLosses = false, archived, ignoredIds = [] } = options;
  const root = archived?.top ?? linkHeader(null, genesis);
  const commitDamage: Damage[] = [];
  const commit = await readCommit(store, commitDamage);

  // A torn batch may extend slightly above the commit. Higher records belong to other branches, of any length.
  const upTo = commit === null ? undefined : commit.tipHeight + HEADER_WINDOW;
  const records = await readHeaders(store, root.height, upTo);
  records.damage.push(...commitDamage);
  let nodes = linkAll(root, records.headers);

  const isSound = !hasLosses && records.damage.length === 0 && isLinked(commit, nodes);
  const committedBase = (commit ?? archived)?.baseHeight ?? 0;
  const unreadTo = isSound ? commit.snapshotHeight : Math.max(committedBase, root.height);
  const { size } = records.headers;
  await readBodies(store, records, { above: unreadTo, upTo });

  // Blocks awaiting pruning may hold the only copy of a header; only their headers are needed.
  const forHeaders = { ...records, bodies: new Map(), damage: [] };
  if (!isSound) await readBodies(store, forHeaders, { above: root.height, upTo: committedBase });
  if (records.headers.size > size) nodes = linkAll(root, records.headers);

  const guards = await readGuards(store, commit?.tipHeight ?? 0);
  const changes = changesAt(finality, root);
  const ownBlocks = addStoredGuards(guards, records, { member, keys }, { commit, changes });
  const signedUpTo = await findSignedUpTo(store, commit, ownBlocks);

  const ignored = [...ignoredIds].map((idHex) => nodes.get(idHex)!);
  const choice = chooseValidTip(nodes, records, { commit, finality, ignored });
  const { tip } = choice;
  if (choice.commit !== null) noteGap(tip, records, choice.commit);

  return {
    ...(await loadBranch(store, { ...choice, nodes, records, root, unreadTo, committedBase }, options)),
    ownBlocks: await traceOwnBlocks(store, ownBlocks, { root, tip }),
    signedUpTo,
    damage: records.damage,
    ignored,
    minerCount: finality.minerSchedule(tip).inForce.miners.length,
    sequence: commit?.sequence ?? 0n,
  };
}

interface Chosen extends ReturnType<typeof chooseValidTip> {
  nodes: ReadonlyMap<string, HeaderNode>;
  records: Records;
  root: HeaderNode;
  unreadTo: number;
  committedBase: number;
}

/** Finds the state from which the chosen branch starts, and the blocks to execute on it. */
async function loadBranch(store: Store, chosen: Chosen, { finality, archived, ignoredIds }: LoadOptions) {
  const { tip, finalHeight, justifier, commit, nodes, records, root, committedBase } = chosen;
  const { damage } = records;
  let { unreadTo } = chosen;
  if (tip.height === 0) {
    noteLostTip(records, commit, tip);
    return NOTHING;
  }

  const path = pathTo(tip, root);
  const between = (above: number, upTo = tip.height) =>
    path.filter(({ height }) => height > above && height <= upTo);

  const snapshots = await readSnapshots(store, tip);
  let start = startHeight(snapshots, { tip, commit, damage });
  if (start < root.height) start = await replaceSnapshot(snapshots, archived!, commit);
  // Without the state after the last pruned block, nothing above it can be executed: resync from peers.
  if (start < committedBase) return NOTHING;

  const baseHeight = committedBase === 0 || snapshots.has(committedBase) ? committedBase : start;
  if (start < unreadTo) {
    const above = Math.max(baseHeight, root.height);
    await readBodies(store, records, { above, upTo: unreadTo });
    unreadTo = above;
  }
  unreadTo = Math.max(unreadTo, baseHeight);

  const blocks = replayable(between(start), records);
  const reached = ancestorAt(tip, start + blocks.length)!;
  noteLostTip(records, commit, reached);
  noteMissing(damage, path, { header: records.headersAlone });
  noteMissing(damage, between(unreadTo), { block: records.bodies });
  const witness = await readWitness(store, damage);

  return {
    stored: {
      headers: between(0, start).map((node) => node.signed),
      blocks,
      sideBlocks: replayable(witnessBranch(reached, justifier, { finality, snapshotHeight: start }), records),
      witness: witness.some(({ header }) => ignoredIds?.has(blockId(header).toHex())) ? [] : witness,
      // Nothing below a snapshot is reverted; a greater height requires the committed final block on this branch.
      finalHeight: finalHeight ?? Math.min(commit?.finalHeight ?? finality.finalHeight(root), start),
      snapshot: snapshots.get(start) ?? null,
      baseHeight,
    },
    snapshotHeights: [...snapshots.keys()].filter((height) => height <= reached.height),
    damagedHeights: listMissingBodies(between(unreadTo, start), records),
    unreadTo,
    baseHeight,
    left: findLeftBranch(nodes, commit, reached),
  };
}

function listMissingBodies(path: readonly HeaderNode[], { bodies }: Records): number[] {
  return path.filter((node) => !bodies.has(node.idHex)).map((node) => node.height);
}

const NOTHING = { stored: null, snapshotHeights: [], damagedHeights: [], unreadTo: 0, baseHeight: 0 };

/** The headers that lead to `root`, by id, parents first. */
function linkAll(root: HeaderNode, headers: Records['headers']): Map<string, HeaderNode> {
  const nodes = new Map([[root.idHex, root]]);
  const byHeight = [...headers.values()].sort((a, b) => a.header.body.height - b.header.body.height);
  for (const signed of byHeight) {
    const parent = nodes.get(signed.header.body.parent.toHex());
    if (parent === undefined) continue;
    const node = linkHeader(parent, signed);
    nodes.set(node.idHex, node);
  }

  return nodes;
}

function isLinked(
  commit: CommitRecord | null,
  nodes: ReadonlyMap<string, HeaderNode>,
): commit is CommitRecord {
  return commit !== null && nodes.get(commit.tipId.toHex())?.height === commit.tipHeight;
}

async function readCommit(store: Store, damage: Damage[]): Promise<CommitRecord | null> {
  try {
    const bytes = await store.get(tipKey());
    const commit = bytes === null ? null : decodeCommit(bytes);
    if (bytes !== null && commit === null) {
      damage.push({ what: 'tip', height: null, hash: null, reason: 'cannot decode the commit record' });
    }
    return commit;
  } catch (error) {
    if (!(error instanceof WattmeshError)) throw error;
    damage.push({ what: 'tip', height: null, hash: null, reason: error.message });
    return null;
  }
}

function pathTo(tip: HeaderNode, root: HeaderNode): HeaderNode[] {
  const path: HeaderNode[] = [];
  for (let node = tip; node !== root; node = node.parent!) path.push(node);
  return path.reverse();
}

/** The intact snapshots of a branch, by height. */
async function readSnapshots(store: Store, tip: HeaderNode): Promise<Map<number, Uint8Array>> {
  const { from, to } = familyRange('snapshot');
  const states = new Map<number, Uint8Array>();
  for await (const entry of store.range(from, to)) {
    const parsed = parseKey(entry.key);
    if (parsed?.family !== 'snapshot' || 'damaged' in entry) continue;
    if (ifReadable(() => ancestorAt(tip, parsed.height))?.idHex === parsed.id.toHex())
      states.set(parsed.height, entry.value);
  }

  return states;
}

/** Height of the start-up state: the commit record's snapshot, else the state after the last pruned block. */
function startHeight(
  states: ReadonlyMap<number, Uint8Array>,
  { tip, commit, damage }: { tip: HeaderNode; commit: CommitRecord | null; damage: Damage[] },
): number {
  const wanted = [commit?.snapshotHeight ?? 0, commit?.baseHeight ?? 0].filter(
    (height) => height > 0 && height <= tip.height,
  );
  for (const height of new Set(wanted)) {
    if (states.has(height)) continue;
    const hash = ancestorAt(tip, height)!.idHex;
    damage.push({ what: 'snapshot', height, hash, reason: 'it is missing or corrupt' });
  }

  return wanted.find((height) => states.has(height)) ?? 0;
}

/** The height to start from when the commit record names no usable snapshot in the window. */
async function replaceSnapshot(
  snapshots: Map<number, Uint8Array>,
  archived: Archived,
  commit: CommitRecord | null,
): Promise<number> {
  const { top } = archived;
  const { baseHeight = 0 } = commit ?? archived;
  const oldest = [...snapshots.keys()].find((height) => height >= Math.max(top.height, baseHeight));
  if (oldest !== undefined && oldest <= (commit?.snapshotHeight ?? oldest)) return oldest;

  if (baseHeight > top.height) throw recordDamagedError(snapshotKey(top.height, top.id));
  snapshots.set(top.height, await archived.rebuildState(snapshots));
  return top.height;
}

/** The blocks of `path` up to the first missing body. The rest is refetched from peers. */
function replayable(path: readonly HeaderNode[], records: Records): Block[] {
  const blocks: Block[] = [];
  for (const node of path) {
    const bytes = records.bodies.get(node.idHex);
    const block = bytes === undefined ? null : decode(Block, bytes);
    // An intact record may still hold the wrong block.
    if (block === null || blockId(block.signedHeader.header).toHex() !== node.idHex) break;
    blocks.push(block);
  }

  return blocks;
}

/**
 * Records as missing the blocks between the branch that links to genesis and the remains of the committed branch. Only
 * the last has a known id.
 */
function noteGap(reached: HeaderNode, records: Records, commit: CommitRecord): void {
  let hash = commit.tipId.toHex();
  if (hash === reached.idHex) return;

  let last = commit.tipHeight;
  for (let header = records.headers.get(hash); header !== undefined; header = records.headers.get(hash)) {
    hash = header.header.body.parent.toHex();
    last = header.header.body.height - 1;
  }

  const noted = new Set(records.damage.map((damage) => damage.hash));
  for (let height = reached.height + 1; height <= last; height++) {
    const known = height === last ? hash : null;
    if (known !== null && noted.has(known)) continue;
    records.damage.push({ what: 'block', height, hash: known, reason: 'it is missing' });
  }
}

function noteLostTip(records: Records, commit: CommitRecord | null, reached: HeaderNode): void {
  if (commit === null || commit.tipHeight === reached.height) return;

  // A crash can store a block without its commit record, which loses nothing.
  if (
    commit.tipHeight < reached.height &&
    ancestorAt(reached, commit.tipHeight)?.idHex === commit.tipId.toHex()
  )
    return;

  records.damage.push({
    what: 'tip',
    height: commit.tipHeight,
    hash: commit.tipId.toHex(),
    reason: `blocks above ${reached.height} must be refetched from peers`,
  });
}
