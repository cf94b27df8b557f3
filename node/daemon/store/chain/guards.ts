/** Reads the guards that keep a miner from signing twice on one parent. */

import { MAX_REORG_DEPTH } from '../../../chain/core/limits.ts';
import type { OwnBlock } from '../../../chain/core/own-conflicts.ts';
import { indexOfKey } from '../../../chain/protocol/authorities.ts';
import { decodeSignal } from '../../../chain/protocol/miner-signal.ts';
import type { SignedHeader } from '../../../chain/protocol/types.ts';
import { decodeAuthored } from '../../../platform/storage/authored.ts';
import type { CommitRecord } from '../../../platform/storage/commit.ts';
import type { Store, StoreOp } from '../../../platform/storage/interface.ts';
import { familyRange, metaKey, parseKey } from '../../../platform/storage/layout.ts';
import { nullIfDamaged } from '../../../platform/storage/store-errors.ts';
import { fromHex } from '../../../platform/util/bytes.ts';
import { HEADER_WINDOW } from './archive/window.ts';
import type { Records } from './stored-records.ts';

/** Placeholder for a signing guard's unreadable block id. */
const UNREADABLE = new Uint8Array(32);
/** Holds a u32: up to this height, the database that this one replaced had deleted its guards. */
const UNGUARDED_KEY = metaKey('unguarded');

export async function readGuards(store: Store, tipHeight: number): Promise<OwnBlock[]> {
  const { from, to } = familyRange('authored');
  const own: OwnBlock[] = [];
  for await (const entry of store.range(from, to)) {
    const parsed = parseKey(entry.key);
    if (parsed?.family !== 'authored') continue;

    // The key alone is the guard: even with a corrupt value, it shows that the miner signed on this parent.
    const signed = 'damaged' in entry ? null : decodeAuthored(entry.value);
    own.push({ parent: parsed.id, ...(signed ?? { id: UNREADABLE, height: tipHeight }) });
  }

  return own;
}

/**
 * Adds guards for this member's stored non-final blocks, because a guard may be lost or corrupt while its block
 * survives. They follow any corrupt guard of the same parent, because the miner uses the last entry per parent.
 */
export function addStoredGuards(
  guards: readonly OwnBlock[],
  records: Records,
  { member, keys }: { member: number | null; keys: readonly Uint8Array[] },
  { commit, changes }: { commit: CommitRecord | null; changes: SignedHeader[] },
): OwnBlock[] {
  const guarded = new Set(guards.filter(({ id }) => id !== UNREADABLE).map(({ parent }) => parent.toHex()));
  const members = new Set([member]);
  for (const { header } of [...changes, ...records.headers.values()]) {
    const signal = decodeSignal(header.body);
    if (signal?.kind === 'change' && indexOfKey(keys, signal.newKey) >= 0) members.add(signal.member);
  }

  const own = [...guards];
  for (const [idHex, { header }] of records.headers) {
    const { author, height, parent, timestampMs } = header.body;
    if (!members.has(author) || height <= (commit?.finalHeight ?? 0) || guarded.has(parent.toHex())) continue;
    own.push({ parent, id: fromHex(idHex)!, height, timestampMs });
  }

  return own;
}

/**
 * Estimates the final height from the newest signing guard when the commit record is lost. Guards are pruned 720 blocks
 * below the final block.
 */
function estimateUnguarded(ownBlocks: readonly OwnBlock[]): number {
  return Math.max(0, ...ownBlocks.map(({ height }) => height - MAX_REORG_DEPTH));
}

async function readInheritedHeight(store: Store): Promise<number> {
  const bytes = await nullIfDamaged(store.get(UNGUARDED_KEY));
  return bytes?.length === 4 ? new DataView(bytes.buffer, bytes.byteOffset).getUint32(0) : 0;
}

/** The height up to which guards may have been deleted, in this database or in one that it replaced. */
async function findUnguardedHeight(
  store: Store,
  commit: CommitRecord | null,
  ownBlocks: readonly OwnBlock[],
): Promise<number> {
  const inherited = await readInheritedHeight(store);
  if (commit === null) return Math.max(inherited, estimateUnguarded(ownBlocks));

  // Release 8637beb also deleted guards below the window during a stall.
  return Math.max(inherited, commit.finalHeight - MAX_REORG_DEPTH, commit.tipHeight - HEADER_WINDOW);
}

/** The height up to which a miner must not sign: its blocks are final, or their guards are deleted. */
export async function findSignedUpTo(
  store: Store,
  commit: CommitRecord | null,
  ownBlocks: readonly OwnBlock[],
): Promise<number> {
  return Math.max(commit?.finalHeight ?? 0, await findUnguardedHeight(store, commit, ownBlocks));
}

/**
 * The record that stands for the deleted guards of `old` in its replacement `next`, whose chain may begin again at genesis.
 * It never lowers the height that `next` has inherited before.
 */
export async function inheritUnguardedHeight(
  old: Store,
  commit: CommitRecord | null,
  next: Store,
): Promise<StoreOp> {
  const ofOld = await findUnguardedHeight(old, commit, await readGuards(old, 0));
  const height = Math.max(ofOld, await readInheritedHeight(next));

  const value = new DataView(new ArrayBuffer(4));
  value.setUint32(0, height);
  return { type: 'put', key: UNGUARDED_KEY, value: new Uint8Array(value.buffer) };
}
