/** A ban between two nodes of a testnet, in words and as a cut link. Pure. */
import { listNames } from '../../platform/util/list-names.ts';

export interface Ban {
  /** The node that refuses `peer`. */
  node: string;
  peer: string;
  /** `owner`: it was set with `peers ban`. `node`: it is automatic. */
  by: 'owner' | 'node';
  /** The two nodes' builds disagree about a block, so the ban returns if it is lifted. */
  isDisputed?: boolean;
}

const MAX_GROUPS = 3;

export const isOwnerBan = ({ by }: Ban): boolean => by === 'owner';

/** Returns a test of whether a ban keeps two nodes apart. */
export function indexBans(bans: readonly Ban[]): (a: { name: string }, b: { name: string }) => boolean {
  const links = new Set(bans.flatMap(({ node, peer }) => [`${node} ${peer}`, `${peer} ${node}`]));
  return (a, b) => links.size > 0 && links.has(`${a.name} ${b.name}`);
}

function nameBanners(by: Ban['by'], nodes: readonly string[]): string {
  if (by === 'node') return `automatically by ${listNames(nodes)}`;
  return `by the ${nodes.length === 1 ? 'owner' : 'owners'} of ${listNames(nodes)}`;
}

/** Describes bans of one kind. Nodes that ban the same peers share a group. */
function describePairs(by: Ban['by'], bans: readonly Ban[]): string {
  const rows = [...Map.groupBy(bans, ({ node }) => node)].map(([node, own]) => ({
    node,
    peers: own.map(({ peer }) => peer).sort(),
  }));
  const groups = [...Map.groupBy(rows, ({ peers }) => peers.join()).values()].map((group) => {
    const nodes = group.map(({ node }) => node);
    return `${listNames(group[0]!.peers)} banned ${nameBanners(by, nodes)}`;
  });

  const more = groups.length > MAX_GROUPS ? ['and more'] : [];
  return [...groups.slice(0, MAX_GROUPS), ...more].join('; ');
}

/** One phrase for each kind of ban, such as "n03 banned by the owners of n01, n02". */
export function describeBans(bans: readonly Ban[]): string[] {
  return [...Map.groupBy(bans, ({ by }) => by)].map(([by, same]) => describePairs(by, same));
}

export const formatUnban = ({ node, peer }: Ban): string => `wattmesh peers unban ${peer} --node ${node}`;
