/** Moves the window of headers in memory forward as blocks are committed. */
import type { Chain } from '../../../../chain/core/chain.ts';
import type { PersistBatch } from '../../../../chain/core/events.ts';
import { isLackOfSpace } from '../../../../platform/files/no-space.ts';
import type { CommitRecord } from '../../../../platform/storage/commit.ts';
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
export function computeArchiveLimit({ tipHeight, snapshotHeight }: Commit, kind: NodeKind): number {
  return roundDown(Math.min(tipHeight - HEADER_WINDOW, kind === 'light' ? tipHeight : snapshotHeight));
}

/** Headers are deleted after their blocks, because deleting a block restores its header if that is missing. */
export function computePruneLimit({ tipHeight, finalHeight }: Commit, prunedHeight: number): number {
  const belowBlocks = Math.min(prunedHeight, finalHeight) - HEADER_WINDOW;
  return roundDown(Math.min(tipHeight - MIN_KEPT_HEADERS, belowBlocks));
}

/** The store, with a `persist` that also archives the headers that leave the window. */
export function withWindow<S extends ChainStore>(
  store: S,
  { archive, chain, kind }: { archive: Archive; chain: Chain; kind: NodeKind },
): S {
  let lastMove = Promise.resolve();
  let lastWrite = Promise.resolve();

  async function moveWindow(commit: Commit): Promise<void> {
    while (archive.extent.top < computeArchiveLimit(commit, kind)) {
      const firstHeight = archive.extent.top + 1;
      const segment = Array.from({ length: SEGMENT_LENGTH }, (_, i) => chain.mainChainAt(firstHeight + i)!);

      // A light node that loses its window resumes from the archive's top, so only a checkpoint may lie above that.
      const maxBase =
        kind === 'light' ? Math.max(archive.extent.baseHeight, segment.at(-1)!.height) : Infinity;
      await archive.append(segment, Math.min(chain.baseHeight(), maxBase));
    }

    // A header leaves memory only once it can be read from the archive.
    if (archive.extent.top > chain.archivedHeight()) chain.evictBelow(archive.top());
    if (kind === 'full') return;

    const limit = computePruneLimit(commit, store.prunedHeight());
    for (let i = 0; i < PRUNED_AT_ONCE && archive.extent.floor < limit; i++) await archive.prune();
  }

  /** The commit comes first: segments derive from its headers, so a start after a crash completes them. */
  async function commitAndMove(batch: PersistBatch): Promise<void> {
    await store.persist(batch);

    // Moves run one at a time, because each continues from the archive's top.
    lastMove = lastMove
      .then(() => moveWindow(batch.commit))
      .catch((error: unknown) => {
        // The store reports a full disk itself, and the next commit moves the window.
        if (!isLackOfSpace(error)) throw error;
      });
    await lastMove;
  }

  /** The archive is truncated first: if the commit does not follow, the next start derives the same segments again. */
  async function switchBranch(
    batch: PersistBatch,
    forkHeight: number,
    earlierWrite: Promise<void>,
  ): Promise<void> {
    // The earlier write may still be archiving headers of the abandoned branch.
    await earlierWrite;
    await archive.truncate(forkHeight);
    await store.persist(batch);
  }

  return {
    ...store,
    persist(batch) {
      lastWrite = batch.abandoned
        ? switchBranch(batch, batch.abandoned.forkHeight, lastWrite)
        : commitAndMove(batch);
      return lastWrite;
    },
  };
}
