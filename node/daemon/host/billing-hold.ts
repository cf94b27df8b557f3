/** Passes a billing node's hold on pruning to its core. */
import { billingHold } from '../access/billing-hold.ts';
import type { OpenChain } from '../store/chain/open-chain.ts';
import type { Assembly } from './assembly.ts';

/**
 * Keeps the blocks that billing still needs from being pruned. Call it before the first block arrives, and at each new
 * tip, so that a closed month is noticed.
 */
export function holdBilledMonths({ config, folder, keys }: Assembly, { core }: OpenChain): void {
  const hold = billingHold({ config, dataDir: folder.root, regulator: keys.regulator ?? undefined, core });
  core.holdBlocks?.(hold?.fromMs ?? null);
}
