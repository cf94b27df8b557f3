/**
 * An inverted index from terms to block heights. Entries of abandoned branches stay, so a height is only a candidate:
 * the reader checks the block that its own branch has there.
 */

import type { PersistBatch } from '../../../../chain/core/events.ts';
import { MAX_REORG_DEPTH } from '../../../../chain/core/limits.ts';
import type { Receipts } from '../../../../chain/protocol/receipts.ts';
import type { Block } from '../../../../chain/protocol/types.ts';
import type { Store, StoreOp } from '../../../../platform/storage/interface.ts';
import { indexedHeightOf, indexKey, metaKey } from '../../../../platform/storage/layout.ts';
import { isDamage } from '../../../../platform/storage/store-errors.ts';
import { compareBytes } from '../../../../platform/util/bytes.ts';
import { assert, WattmeshError } from '../../../../platform/util/errors.ts';
import { createLru } from '../../../../platform/util/lru.ts';
import { boundIdTerms, termsOfBlock, termsOfReceipts } from './terms.ts';

/** Holds the height, in decimal, up to which every stored block is indexed. */
export const PROGRESS_KEY = metaKey('index');
const MAX_HEIGHT = 0xffff_ffff;
const EMPTY = new Uint8Array(0);

interface Content {
  block?: Pick<Block, 'transactions'> | null | undefined;
  receipts?: Receipts | null | undefined;
}

export interface BlockIndex {
  /** Starts indexing on an empty or migrated store. Not needed on a node that serves no queries. */
  enable(): void;
  isEnabled(): boolean;
  /** Writes the records of a batch and their index entries atomically, synced. */
  commit(batch: PersistBatch, records: StoreOp[]): Promise<void>;
  /** Candidate heights in [from, to], ascending, including in-flight commits. Throws INDEX_DAMAGED. */
  heights(term: Uint8Array, from: number, to: number): Promise<number[]>;
  /** The heights of up to `limit` entries whose id may begin with these hex digits. Throws INDEX_DAMAGED. */
  findIdPrefix(prefix: string, limit: number): Promise<number[]>;
  /** Makes the next start rebuild the index, and throws INDEX_DAMAGED. */
  reportDamage(reason: string): Promise<never>;
}

export function indexEntries(height: number, { block, receipts }: Content): StoreOp[] {
  const terms = [...(block ? termsOfBlock(block) : []), ...(receipts ? listTermsOnce(receipts) : [])];
  return terms.map((term) => ({ type: 'put', key: indexKey(term, height), value: EMPTY }));
}

/** The light nodes of a process index the same receipts, and each trade's term needs its hash. */
const receiptTerms = createLru<Receipts, Uint8Array[]>(8);

function listTermsOnce(receipts: Receipts): Uint8Array[] {
  const terms = receiptTerms.get(receipts) ?? termsOfReceipts(receipts);
  receiptTerms.set(receipts, terms);
  return terms;
}

/** Cached by block: simulated nodes index the same blocks. */
const known = new WeakMap<Block, StoreOp[]>();

function entriesOf(stored: PersistBatch['blocks'][number]): StoreOp[] {
  const entries = known.get(stored.block) ?? indexEntries(stored.node.height, stored);
  known.set(stored.block, entries);
  return entries;
}

/** Progress never passes this height: a release without the index may still replace the blocks above it. */
export function irreversibleHeight({ tipHeight, finalHeight }: { tipHeight: number; finalHeight: number }) {
  return Math.max(finalHeight, tipHeight - MAX_REORG_DEPTH);
}

export function progressRecord(height: number): StoreOp {
  return { type: 'put', key: PROGRESS_KEY, value: new TextEncoder().encode(String(height)) };
}

export function createBlockIndex(store: Store): BlockIndex {
  let isEnabled = false;
  let isDamaged = false;
  /** Entries of in-flight commits. A full disk can hold them up indefinitely, so readers do not wait. */
  const unwritten = new Set<readonly StoreOp[]>();

  async function reportDamage(reason: string): Promise<never> {
    isDamaged = true;
    // Without its progress record, the index is rebuilt at the next start.
    await store.write([{ type: 'del', key: PROGRESS_KEY }], { sync: true });
    throw new WattmeshError({
      code: 'INDEX_DAMAGED',
      message: `the block index is corrupt: ${reason}`,
      remedy: 'restart the node to rebuild the index from its blocks',
    });
  }

  async function readHeights(low: Uint8Array, high: Uint8Array, limit?: number): Promise<number[]> {
    assert(isEnabled, 'the index is enabled before it is read');
    const keys = [...unwritten]
      .flat()
      .map(({ key }) => key)
      .filter((key) => compareBytes(key, low) >= 0 && compareBytes(key, high) < 0);

    try {
      for await (const entry of store.range(low, high, limit)) {
        if ('damaged' in entry) return await reportDamage('checksum mismatch');
        keys.push(entry.key);
      }
    } catch (error) {
      if (!isDamage(error)) throw error;
      return reportDamage(error.message);
    }

    return keys.slice(0, limit).map(indexedHeightOf);
  }

  return {
    enable() {
      isEnabled = true;
    },
    isEnabled: () => isEnabled,
    reportDamage,
    commit({ blocks, commit }, records) {
      const entries = isEnabled ? blocks.flatMap(entriesOf) : [];
      if (isEnabled && !isDamaged) entries.push(progressRecord(irreversibleHeight(commit)));

      const written = store.write(entries.concat(records), { sync: true });
      const forget = () => unwritten.delete(entries);
      unwritten.add(entries);
      written.then(forget, forget);
      return written;
    },
    async heights(term, from, to) {
      const heights = await readHeights(indexKey(term, from), indexKey(term, to + 1));
      return [...new Set(heights)].sort((a, b) => a - b);
    },
    findIdPrefix(prefix, limit) {
      const [first, last] = boundIdTerms(prefix);
      return readHeights(indexKey(first, 0), indexKey(last, MAX_HEIGHT), limit);
    },
  };
}
