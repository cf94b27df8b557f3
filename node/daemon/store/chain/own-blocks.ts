/** Reads from stored headers what a miner needs to recognise its dead blocks (docs/adr/0053-dead-branches.md). */
import { ancestorAt, type HeaderNode } from '../../../chain/consensus/header-chain.ts';
import { ifReadable } from '../../../chain/core/header-archive.ts';
import type { BlockLink, OwnBlock } from '../../../chain/core/own-conflicts.ts';
import { decodeStoredHeader } from '../../../chain/protocol/codec.ts';
import type { HeaderBody } from '../../../chain/protocol/types.ts';
import type { Store } from '../../../platform/storage/interface.ts';
import { headerKey } from '../../../platform/storage/layout.ts';
import { isDamage } from '../../../platform/storage/store-errors.ts';
import { equalBytes } from '../../../platform/util/bytes.ts';

/**
 * Adds the timestamp and the start of its branch to each own block above `root`. A block whose header is lost gets
 * neither, and its conflicts are declared in full.
 */
export async function traceOwnBlocks(
  store: Store,
  blocks: readonly OwnBlock[],
  { root, tip }: { root: HeaderNode; tip: HeaderNode },
): Promise<OwnBlock[]> {
  const starts = new Map<string, BlockLink>();
  const traced: OwnBlock[] = [];

  for (const block of blocks) {
    const body = block.height > root.height ? await readHeader(store, block.height, block.id) : null;
    if (body === null) traced.push(block);
    else {
      const isOnMain = isOnBranch(tip, block.height, block.id);
      const branchStart = isOnMain ? undefined : await findBranchStart(store, block, { tip, starts });
      traced.push({ ...block, timestampMs: body.timestampMs, branchStart });
    }
  }
  return traced;
}

/**
 * Follows parent ids down to the branch of `tip`, or to the first lost header, and returns the last block before it.
 * `starts` caches the result for every block on the way, so that a branch is read once.
 */
async function findBranchStart(
  store: Store,
  { parent, id, height }: BlockLink,
  { tip, starts }: { tip: HeaderNode; starts: Map<string, BlockLink> },
): Promise<BlockLink> {
  const passed = [id.toHex()];
  let lowest: BlockLink = { parent, id, height };

  while (!starts.has(lowest.parent.toHex())) {
    if (isOnBranch(tip, lowest.height - 1, lowest.parent)) break;
    const body = await readHeader(store, lowest.height - 1, lowest.parent);
    if (body === null) break;

    lowest = { parent: body.parent, id: lowest.parent, height: body.height };
    passed.push(lowest.id.toHex());
  }

  const start = starts.get(lowest.parent.toHex()) ?? lowest;
  for (const idHex of passed) starts.set(idHex, start);
  return start;
}

function isOnBranch(tip: HeaderNode, height: number, id: Uint8Array): boolean {
  const held = ifReadable(() => ancestorAt(tip, height));
  return held ? equalBytes(held.id, id) : false;
}

async function readHeader(store: Store, height: number, id: Uint8Array): Promise<HeaderBody | null> {
  const bytes = await store.get(headerKey(height, id)).catch((error: unknown) => {
    if (isDamage(error)) return null;
    throw error;
  });
  return (bytes && decodeStoredHeader(bytes, id))?.header.body ?? null;
}
