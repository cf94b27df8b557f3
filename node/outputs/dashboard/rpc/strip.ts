/** The newest blocks, oldest first, with those that left the main chain marked. */
import type { TopicData } from '../../../daemon/rpc/schema/rpc.ts';

type BlockEvent = TopicData<'newBlock'>;
export type StripBlock = BlockEvent & { readonly orphaned: boolean };

/** Number of blocks kept, and fetched in one request. */
export const STRIP = 60;

/** Adds a new main-chain block, and marks other blocks at or above its height as orphaned. */
export function withNew(blocks: readonly StripBlock[], block: BlockEvent): StripBlock[] {
  const others = blocks
    .filter(({ hash }) => hash !== block.hash)
    .map((known) => (known.height >= block.height ? { ...known, orphaned: true } : known));
  return [...others, { ...block, orphaned: false }].slice(-STRIP);
}

/** Merges fetched main-chain blocks: fills gaps, and marks the blocks they replaced as orphaned. */
export function withRead(blocks: readonly StripBlock[], read: readonly BlockEvent[]): StripBlock[] {
  const hashes = new Set(read.map(({ hash }) => hash));
  const heights = new Set(read.map(({ height }) => height));
  const others = blocks
    .filter(({ hash }) => !hashes.has(hash))
    .map((known) => (heights.has(known.height) ? { ...known, orphaned: true } : known));
  return [...others, ...read.map((block) => ({ ...block, orphaned: false }))]
    .sort((a, b) => a.height - b.height || Number(b.orphaned) - Number(a.orphaned))
    .slice(-STRIP);
}
