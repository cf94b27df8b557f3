/** Lane layout for the branches of the block tree. */
import type { Result } from '../../../../daemon/rpc/schema/methods.ts';

type Item = Pick<Result<'chain_getTree'>['items'][number], 'hash' | 'parent' | 'height' | 'mainChain'>;

/** Lane of each block: 0 for the main chain, and one below it for each side branch. */
export function lanesOf(items: readonly Item[]): Map<string, number> {
  const lanes = new Map<string, number>();
  const taken = new Map<number, number>();
  for (const item of items) {
    if (item.mainChain) {
      lanes.set(item.hash, 0);
      continue;
    }
    const ofParent = lanes.get(item.parent) ?? 0;
    const used = taken.get(item.height) ?? 0;
    const lane = Math.max(ofParent === 0 ? 1 : ofParent, used + 1);
    taken.set(item.height, lane);
    lanes.set(item.hash, lane);
  }
  return lanes;
}
