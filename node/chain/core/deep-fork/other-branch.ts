/** A branch that forks below this node's final block, and what its headers prove (docs/adr/0063-stranded-nodes.md). */

import { equalBytes } from '../../../platform/util/bytes.ts';
import { VOTE_WINDOW } from '../../consensus/conflicts.ts';
import { listNewestByAuthor, quorumOf } from '../../consensus/finality.ts';
import type { HeaderNode } from '../../consensus/header-chain.ts';
import { authorsOf, heightOf, listChangesUpTo } from '../../consensus/miner-set.ts';
import { blockId } from '../../protocol/codec.ts';
import type { Miner } from '../../protocol/types.ts';
import type { Chain } from '../chain.ts';

/** Where this node's finality has stopped. */
export interface Standstill {
  readonly final: HeaderNode;
  /** The tip when that block became final, or when the node started. */
  readonly tip: HeaderNode;
}

export interface OtherBranch {
  /** The last common block, and the id of the other branch's block after it. */
  readonly fork: { readonly node: HeaderNode; readonly childIdHex: string };
  /** Those of this node's miners that have extended it since the standstill began: their member numbers, by key in hex. */
  readonly authors: Map<string, number>;
  /** A quorum of the miners in force at this node's final block has built on a higher final block there. */
  hasHigherFinal: boolean;
}

/** Authors count by their keys, because another branch can give a member's seat to any key. */
function readAuthorKey(chain: Chain, { parent, signed, author }: HeaderNode): Uint8Array {
  const miners = authorsOf(chain.minerSchedule(parent!), signed.header.body);
  return miners.find(({ member }) => member === author)!.key;
}

function provesHigherFinal(chain: Chain, final: HeaderNode, top: HeaderNode): boolean {
  const finalHeight = chain.finalHeight(top);
  if (finalHeight <= final.height) return false;

  // Keys that have been retired since the fork could finalise a history of their own.
  const miners = chain.miners(final);
  const lowest = Math.max(finalHeight + 1, top.height - VOTE_WINDOW);
  const keys = listNewestByAuthor(top, lowest, Number.POSITIVE_INFINITY).map((block) =>
    readAuthorKey(chain, block),
  );
  const builders = miners.filter((miner) => keys.some((key) => equalBytes(key, miner.key)));
  return builders.length >= quorumOf(miners.length);
}

/** Records what these valid headers of the branch prove. They are consecutive, and there is at least one. */
export function recordHeaders(
  chain: Chain,
  { final, tip }: Standstill,
  branch: OtherBranch,
  nodes: readonly HeaderNode[],
): void {
  // Before that, honest miners may have worked there, and then come over to finalise this node's block.
  const recent = nodes.filter(({ timestampMs }) => timestampMs > tip.timestampMs);
  const ownKeys = new Set([...chain.miners(final), ...chain.miners(tip)].map(({ key }) => key.toHex()));
  for (const node of recent) {
    const key = readAuthorKey(chain, node).toHex();
    if (ownKeys.has(key)) branch.authors.set(key, node.author);
  }

  branch.hasHigherFinal ||= provesHigherFinal(chain, final, nodes.at(-1)!);
}

/**
 * Whether so many miners extend the branch that the others are no quorum. Fewer prove nothing: they may be the minority
 * of a partition, which has yet to learn of this node's final block.
 */
export function hasTakenQuorum(chain: Chain, { final, tip }: Standstill, { authors }: OtherBranch): boolean {
  if (authors.size === 0) return false;

  const lacksQuorum = (miners: readonly Miner[]): boolean =>
    miners.filter(({ key }) => !authors.has(key.toHex())).length < quorumOf(miners.length);

  // During a change of miners, either set may have finalised the block.
  return lacksQuorum(chain.miners(final)) && lacksQuorum(chain.miners(tip));
}

/** Whether the operator has accepted a recovery on this node's chain that was not yet in force at the fork. */
export function lacksAcceptedRecovery(chain: Chain, { fork }: OtherBranch): boolean {
  const common = listChangesUpTo(chain.minerSchedule(fork.node).inForce).map(heightOf);
  return listChangesUpTo(chain.minerSchedule(chain.tip()).decreed).some(
    (set) => !common.includes(heightOf(set)) && chain.checkpoints.has(blockId(set.signed.header)),
  );
}
