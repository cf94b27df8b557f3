/** Which nodes of a testnet can follow one chain now, and which bans keep them apart. */
import {
  type Ban,
  describeBans,
  formatUnban,
  isOwnerBan,
} from '../../node/daemon/testnet-support/ban-links.ts';
import { listBans } from '../../node/daemon/testnet-support/bans.ts';
import { findConnected, findSides, readNodePeerId } from '../../node/daemon/testnet-support/sides.ts';
import { listDown } from '../launcher/deaths.ts';
import { requireNode } from '../launcher/locate.ts';
import type { Testnet } from '../launcher/state.ts';

/** The peer id of a node, running or not. Throws NODE_UNKNOWN. */
export function readPeerId(testnet: Testnet, name: string): string {
  return readNodePeerId(testnet, requireNode(testnet, name));
}

/** The groups of nodes that can follow one chain. Stopped, paused and dead nodes relay nothing, and belong to none. */
export function listSides(testnet: Testnet, bans: readonly Ban[] = listBans(testnet)): string[][] {
  return findSides(testnet, listDown(testnet), bans);
}

/**
 * The nodes whose links, cut or not, still lead to every miner that runs. Being cut off excuses a loss, so an automatic
 * ban does not count here.
 */
export function listConnected(testnet: Testnet): string[] {
  return findConnected(testnet.manifest, listSides(testnet, listBans(testnet).filter(isOwnerBan)));
}

/** The bans between nodes on different sides. One that leaves another path is not among them. */
export function listSplittingBans(testnet: Testnet): Ban[] {
  const bans = listBans(testnet);
  const sides = bans.length === 0 ? [] : listSides(testnet, bans);
  const findSide = (name: string): number => sides.findIndex((side) => side.includes(name));

  return bans.filter(({ node, peer }) => {
    const ends = [node, peer].map(findSide);
    return !ends.includes(-1) && ends[0] !== ends[1];
  });
}

/** Names the bans that split the testnet, and a command that joins two of its sides; null if there are none. */
export function describeBanSplit(testnet: Testnet): { fault: string; command: string } | null {
  const bans = listSplittingBans(testnet);
  if (bans.length === 0) return null;

  const hasOwnerBan = ({ node, peer }: Ban): boolean =>
    bans.some((ban) => isOwnerBan(ban) && [node, peer].includes(ban.node) && [node, peer].includes(ban.peer));
  const ownerBan = bans.every(hasOwnerBan) ? bans.find(isOwnerBan) : undefined;

  return {
    fault: `bans split the network (${describeBans(bans).join('; ')})`,
    command: ownerBan === undefined ? 'wattmesh testnet heal' : formatUnban(ownerBan),
  };
}

/** Says what keeps the nodes apart; null if they can all follow one chain. */
export function describeSplitCause(testnet: Testnet): string | null {
  if (listSides(testnet).length < 2) return null;
  return describeBanSplit(testnet)?.fault ?? 'a partition or clock skew remains';
}
