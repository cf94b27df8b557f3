/** A light node's store: headers, each block's proven facts and the commit record, written in synced batches. */

import type { PersistBatch } from '../../../chain/core/events.ts';
import { expandReceipts } from '../../../chain/core/light/check.ts';
import type { RestoredBlock } from '../../../chain/core/light/machine.ts';
import { blockId, decode, encode, encodeOnce } from '../../../chain/protocol/codec.ts';
import { BlockFacts } from '../../../chain/protocol/follow-wire.ts';
import { SignedHeader, type SignedHeader as SignedHeaderType } from '../../../chain/protocol/types.ts';
import { SnapshotAnswer } from '../../../chain/protocol/wire.ts';
import { type CommitRecord, decodeCommit, encodeCommit } from '../../../platform/storage/commit.ts';
import type { Store, StoreOp } from '../../../platform/storage/interface.ts';
import { headerKey, receiptsKey, tipKey } from '../../../platform/storage/layout.ts';
import type { RetryControl } from '../../../platform/storage/retrying-store.ts';
import { equalBytes } from '../../../platform/util/bytes.ts';
import { EMPTY_EXTENT } from '../chain/archive/records.ts';
import type { ChainStore } from '../chain/chain-store.ts';
import { deepForkOperations } from '../chain/deep-fork/records.ts';
import { createBlockIndex } from '../chain/index/block-index.ts';
import { createPendingBlocks } from '../chain/pending-blocks.ts';
import { pruneFacts } from './pruning.ts';

/** Reads a block's stored facts. Null if absent or corrupt; they are then refetched from a full node. */
export async function readFacts(store: Store, id: Uint8Array): Promise<BlockFacts | null> {
  const bytes = await store.get(receiptsKey(id)).catch(() => null);
  return bytes === null ? null : decode(BlockFacts, bytes);
}

/** `recent` returns the facts of blocks that are being written or were written recently. */
export function createLightStore(
  store: Store & Partial<RetryControl>,
  given: { sequence: bigint; recent: (idHex: string) => BlockFacts | undefined },
): ChainStore {
  let next = given.sequence + 1n;
  let prunedHeight = 0;
  const loadFacts = async (id: Uint8Array) => given.recent(id.toHex()) ?? (await readFacts(store, id));
  const index = createBlockIndex(store);
  const pending = createPendingBlocks(store);

  return {
    raw: store,
    index,
    prunedHeight: () => prunedHeight,
    async pruneFacts(baseHeight) {
      await pruneFacts(store, baseHeight);
      prunedHeight = baseHeight;
    },
    isLight: true,
    waiting: store.waiting ?? (() => null),
    onWaiting: store.onWaiting ?? (() => {}),
    giveUp: store.giveUp ?? (() => {}),
    persist(batch) {
      const operations = buildOperations(batch, { sequence: next++, recent: given.recent });
      return pending.track(batch.blocks, index.commit(batch, operations));
    },
    // Start-up resumes below a gap in the window; the scrub repairs older records.
    rewrite: async () => {},
    discard: async () => {},
    // A light node stores no states to serve or to restart from.
    snapshot: async () => null,
    snapshotPart: async () => encode(SnapshotAnswer, SnapshotAnswer.defaultValue()),
    async block(height, id) {
      const unwritten = await pending.awaitWrite(id);
      if (unwritten !== undefined) return unwritten.block;

      const facts = await loadFacts(id);
      const header = await readHeader(store, { height, id });
      if (facts === null || header === null) return null;
      return { signedHeader: header, transactions: facts.own.map(({ transaction }) => transaction) };
    },
    async receipts(id) {
      const facts = await loadFacts(id);
      return facts === null ? null : expandReceipts(facts.receipts);
    },
  };
}

function buildOperations(
  batch: PersistBatch,
  { sequence, recent }: { sequence: bigint; recent: (idHex: string) => BlockFacts | undefined },
): StoreOp[] {
  const { blocks, commit } = batch;
  const ops = deepForkOperations(batch);
  for (const { node } of blocks) {
    const facts = recent(node.idHex)!;
    ops.push({
      type: 'put',
      key: headerKey(node.height, node.id),
      value: encodeOnce(SignedHeader, node.signed),
    });
    ops.push({ type: 'put', key: receiptsKey(node.id), value: encode(BlockFacts, facts) });
  }

  ops.push({ type: 'put', key: tipKey(), value: encodeCommit({ sequence, ...commit }) });
  return ops;
}

export async function readHeader(
  store: Store,
  { height, id }: { height: number; id: Uint8Array },
): Promise<SignedHeaderType | null> {
  const bytes = await store.get(headerKey(height, id)).catch(() => null);
  const header = bytes === null ? null : decode(SignedHeader, bytes);
  return header !== null && equalBytes(blockId(header.header), id) ? header : null;
}

export interface StoredHeaders {
  headers: SignedHeaderType[];
  /** Those of the blocks that hold transactions of the member, oldest first. */
  ownBlocks: RestoredBlock[];
  finalHeight: number;
  sequence: bigint;
}

/**
 * Loads the main chain from the archive up to the first missing or corrupt header or facts record. The rest is
 * refetched from full nodes.
 */
export async function loadHeaders(store: Store, { top, baseHeight } = EMPTY_EXTENT): Promise<StoredHeaders> {
  const bytes = await store.get(tipKey()).catch(() => null);
  const commit: CommitRecord | null = bytes === null ? null : decodeCommit(bytes);
  if (commit === null) return { headers: [], ownBlocks: [], finalHeight: 0, sequence: 0n };

  const down: (SignedHeaderType | null)[] = [];
  const own: RestoredBlock[] = [];
  let id = commit.tipId;
  for (let height = commit.tipHeight; height > top; height--) {
    const header = await readHeader(store, { height, id });
    // The branch below a missing header cannot be identified.
    if (header === null) return { headers: [], ownBlocks: [], finalHeight: 0, sequence: commit.sequence };

    const facts = height > baseHeight ? await readFacts(store, id) : undefined;
    const transactions = facts?.own.map(({ transaction }) => transaction) ?? [];
    if (transactions.length > 0) own.push({ height, idHex: id.toHex(), transactions });
    down.push(facts === null ? null : header);
    id = header.header.body.parent;
  }

  const all = down.reverse();
  const gap = all.indexOf(null);
  const headers = all.slice(0, gap < 0 ? undefined : gap) as SignedHeaderType[];
  const ownBlocks = own.reverse().filter(({ height }) => height <= top + headers.length);
  return { headers, ownBlocks, finalHeight: commit.finalHeight, sequence: commit.sequence };
}
