/** The warning about a block that broke a rule of this build (docs/adr/0061-when-builds-disagree.md). */

import { listNewestByAuthor, quorumOf } from '../../chain/consensus/finality.ts';
import { accountName } from '../../chain/protocol/accounts.ts';
import { genesisOf, type NodeAccess } from '../access/node-access.ts';
import { listOpenRefusals } from '../access/open-refusals.ts';
import type { Warning } from '../rpc/schema/warnings.ts';
import type { RefusedBlock } from '../store/chain/refused-blocks.ts';
import { countWindowBlocks } from './finality.ts';

/** A block's hash begins with zeros. */
const HASH_DIGITS = 10;

/** Judges by the miners that have extended this node's chain since. A refusal alone does not show who is in the minority. */
function describeFinality(access: NodeAccess, refused: RefusedBlock, isStalled: boolean): string {
  const { chain } = access.core;
  const { params } = genesisOf(access);
  const tip = chain.tip();
  const minerCount = chain.miners(tip).length;
  const quorum = quorumOf(minerCount);
  const windowBlocks = countWindowBlocks(params, quorum);

  const lowest = Math.max(refused.height, tip.height - windowBlocks + 1);
  const authors = listNewestByAuthor(tip, lowest, minerCount).length;
  const isCatchingUp = access.core.sync.status().state === 'catching-up';
  if (isCatchingUp) return 'this node is catching up, and cannot tell yet whether its chain still finalises';
  if (authors >= quorum && !isStalled) return "this node's chain still finalises";

  const count = `it has since been extended by ${authors} of ${minerCount} miners, and ${quorum} are needed`;
  const isEarly = access.nowMs() < refused.refusedAtMs + windowBlocks * params.spacingMs;
  if (isEarly && !isStalled)
    return `it is too early to tell whether this node's chain still finalises: ${count}`;

  const stopped = `this node's chain has stopped finalising at block ${chain.final().height}`;
  return authors < quorum ? `${stopped}: ${count}` : stopped;
}

function adviseOnPeer({ config, network }: NodeAccess, author: number): string {
  // A testnet's commands take a member id for its node.
  const compare =
    config.lab === null
      ? "find where this node's rules differ from the miner's, giving both by folder or URL: wattmesh chain compare NODE NODE"
      : `find where this node's rules differ from the miner's: wattmesh chain compare ${config.name} ${accountName(author)}`;
  const advice = `${compare}; then restart the faulty node on a corrected build`;
  if (!network.bans().some(({ by }) => by === 'node')) return advice;

  return `${advice}; to lift this node's ban of a corrected peer: wattmesh peers unban PEER`;
}

function adviseOnStore({ network }: NodeAccess): string {
  const advice =
    'another build stored that block; if this one may be the faulty build, compare it with another node: wattmesh chain compare NODE NODE';
  if (network.peers().length > 0) return `${advice}; otherwise let this node sync`;

  return `${advice}; peers that refused the block ban this node for ten minutes, so wait, or run on each peer: wattmesh peers unban ${network.peerId}`;
}

/** `isStalled`: the node also warns that finality has stalled. */
export function checkRefusals(access: NodeAccess, isStalled: boolean): Warning[] {
  const [refused] = listOpenRefusals(access);
  if (refused === undefined) return [];

  const { height, hash, author, violation, source } = refused;
  const block = `block ${height} (${hash.slice(0, HASH_DIGITS)}) of miner ${accountName(author)}`;
  const event =
    source === 'peer'
      ? `this node refused ${block}, which breaks the rule ${violation.code}`
      : `this node ignores its stored ${block}, which breaks the rule ${violation.code}, and the blocks on top of it`;

  return [
    {
      code: 'BLOCK_REFUSED',
      message: `${event}; ${describeFinality(access, refused, isStalled)}`,
      remedy: source === 'peer' ? adviseOnPeer(access, author) : adviseOnStore(access),
    },
  ];
}
