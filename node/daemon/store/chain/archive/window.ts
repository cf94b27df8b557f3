/** Moves the window of headers in memory forward as blocks are committed. */
import type { Chain } from '../../../../chain/core/chain.ts';
import type { PersistBatch } from '../../../../chain/core/events.ts';
import type { CommitRecord } from '../../../../platform/storage/commit.ts';
import { isLackOfSpace } from '../../../../platform/storage/retrying-store.ts';
import type { ChainStore } from '../chain-store.ts';
import type { Archive } from './archive.ts';
import { roundDown, SEGMENT_LENGTH } from './records.ts';

/** Covers the deepest reorganisation in memory (720) and the reach of a vote below it (720). */
export const HEADER_WINDOW = 1536;
/** A pruning node keeps at least this many headers, so that it can serve snapshot sync on a young chain. */
const MIN_KEPT_HEADERS = 65_536;
/** Segments deleted per commit. */
const PRUNED_AT_ONCE = 16;

type Commit = Omit<CommitRecord, 'sequence'>;
export type NodeKind = 'full' | 'pruning' | 'light';

/** How far the archive may reach. A full node restarts from its snapshot, which must lie in the window. */
export function archiveLimit({ tipHeight, snapshotHeight }: Commit, kind: NodeKind): number {
  return roundDown(Math.min(tipHeight - HEADER_WINDOW, kind === 'light' ? tipHeight : snapshotHeight));
}

/** Headers are deleted after their blocks, because deleting a block restores its header if that is missing. */
export function pruneLimit({ tipHeight, finalHeight }: Commit, prunedHeight: number): number {
  const belowBlocks = Math.min(prunedHeight, finalHeight) - HEADER_WINDOW;
  return roundDown(Math.min(tipHeight - MIN_KEPT_HEADERS, belowBlocks));
}

/** The store, with a `persist` that also archives the headers that leave the window. */
export function withWindow<S extends ChainStore>(
  store: S,
  { archive, chain, kind }: { archive: Archive; chain: Chain; kind: NodeKind },
): S {
  let moved = Promise.resolve();
  async function move(commit: Commit): Promise<void> {
    while (archive.extent.top < archiveLimit(commit, kind)) {
      const first = archive.extent.top + 1;
      const nodes = Array.from({ length: SEGMENT_LENGTH }, (_, i) => chain.mainChainAt(first + i)!);
      await archive.append(nodes, chain.baseHeight());
    }
    if (archive.extent.top > chain.archivedHeight()) chain.evictBelow(archive.top());
    if (kind !== 'pruning') return;
    const limit = pruneLimit(commit, store.prunedHeight());
    for (let i = 0; i < PRUNED_AT_ONCE && archive.extent.floor < limit; i++) await archive.prune();
  }
  async function persist(batch: PersistBatch): Promise<void> {
    await store.persist(batch);
    moved = moved
      .then(() => move(batch.commit))
      .catch((error: unknown) => {
        // The store reports a full disk itself, and the next commit moves the window.
        if (!isLackOfSpace(error)) throw error;
      });
    await moved;
  }
  /** The archive is truncated first: if the commit does not follow, the next start derives the same segments again. */
  async function switchBranch(
    batch: PersistBatch,
    forkHeight: number,
    earlier: Promise<void>,
  ): Promise<void> {
    await earlier;
    await archive.truncate(forkHeight);
    await store.persist(batch);
  }
  let latest = Promise.resolve();
  return {
    ...store,
    persist(batch) {
      latest = batch.abandoned ? switchBranch(batch, batch.abandoned.forkHeight, latest) : persist(batch);
      return latest;
    },
  };
}
