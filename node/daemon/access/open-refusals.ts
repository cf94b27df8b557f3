/** Which refused blocks still point to a disagreement. The warning, the sync status and the API all read it here. */

import { DAY_MS } from '../../platform/util/time.ts';
import type { RefusedBlock } from '../store/chain/refused-blocks.ts';
import type { NodeAccess } from './node-access.ts';

/** A miner that never returns is reported for this long. */
const WARN_FOR_MS = DAY_MS;

export type RefusalAccess = Pick<NodeAccess, 'core' | 'refusedBlocks' | 'nowMs'>;

const isPassed = ({ core }: RefusalAccess, { height }: RefusedBlock): boolean =>
  core.chain.final().height >= height;

function isOpen(access: RefusalAccess, record: RefusedBlock): boolean {
  if (record.isResolved) return false;
  if (!isPassed(access, record)) return true;

  // A node that has left an invalid branch of its own is well again, whatever became of that branch's miner.
  return record.source === 'peer' && access.nowMs() < record.refusedAtMs + WARN_FOR_MS;
}

/** Newest first. */
export function listOpenRefusals(access: RefusalAccess): RefusedBlock[] {
  return access.refusedBlocks().filter((record) => isOpen(access, record));
}

/**
 * The refusal that explains why a node has lost its peers or its finality, if any. Once the chain has finalised another
 * block at that height, such trouble has another cause.
 */
export function findBlockingRefusal(access: RefusalAccess): RefusedBlock | undefined {
  return listOpenRefusals(access).find((record) => !isPassed(access, record));
}

/** Replaces advice about connections. */
export function blameRefusal(height: number): string {
  return `follow the warning BLOCK_REFUSED: nodes that disagree about block ${height} ban each other`;
}
