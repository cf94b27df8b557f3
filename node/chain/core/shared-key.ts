/**
 * Notices that another running node signs with this miner's key. An unknown block under that key proves nothing by
 * itself: after a restore, a repair or a resync, peers return the blocks of this node's earlier runs.
 */
import { latestTimestampMs } from '../consensus/header.ts';
import type { HeaderNode } from '../consensus/header-chain.ts';
import { MAX_REORG_DEPTH } from './limits.ts';
import type { Machine } from './machine.ts';

/**
 * Records a block that shows another node signing with this key. Call it for each block under this node's key that
 * enters the block tree.
 */
export function checkSharedKey(machine: Machine, node: HeaderNode): void {
  const isForeign = !machine.minedIds.has(node.idHex) && descendsFromMined(machine, node);
  if (!isForeign && !hasSignedTwiceSinceStart(machine, node.author)) return;

  machine.sharedKey = { author: node.author, height: node.height, seenMs: machine.now.wallMs };
}

/**
 * Whether a block descends from one mined in this run. If so, it was signed during this run, whatever the clocks say.
 */
function descendsFromMined({ chain, minedIds }: Machine, node: HeaderNode): boolean {
  if (minedIds.size === 0) return false;

  const lowest = Math.max(node.height - MAX_REORG_DEPTH, chain.archivedHeight());
  for (let above = node; above.height > lowest; above = above.parent!) {
    if (minedIds.has(above.parent!.idHex)) return true;
  }
  return false;
}

function hasSignedTwiceSinceStart({ chain, now, startedMonoMs }: Machine, author: number): boolean {
  const pair = chain.doubleSigned().get(author);
  if (pair === undefined) return false;

  // The wall clock may have been corrected since the start, and the previous run may have dated a block ahead.
  const startedMs = now.wallMs - (now.monoMs - (startedMonoMs ?? now.monoMs));
  const latestMs = latestTimestampMs(startedMs, chain.rules.genesis.params.spacingMs);
  return [pair.first, pair.second].every(({ header }) => header.body.timestampMs > latestMs);
}
