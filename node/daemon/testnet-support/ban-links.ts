/** A ban between two nodes of a testnet, in words and as a cut link. Pure. */
import { listNames } from '../../platform/util/list-names.ts';

export interface Ban {
  /** The node that refuses `peer`. */
  node: string;
  peer: string;
  /** `owner`: it was set with `peers ban`. `node`: it is automatic. */
  by: 'owner' | 'node';
}

const TITLES = { owner: 'banned by the owner', node: 'banned automatically' } as const;
const MAX_GROUPS = 3;

export const isOwnerBan = ({ by }: Ban): boolean => by === 'owner';

/** Returns a test of whether a ban keeps two nodes apart. */
export function indexBans(bans: readonly Ban[]): (a: { name: string }, b: { name: string }) => boolean {
  const links = new Set(bans.flatMap(({ node, peer }) => [`${node} ${peer}`, `${peer} ${node}`]));
  return (a, b) => links.size > 0 && links.has(`${a.name} ${b.name}`);
}

/** Such as "n03, n04 on n01, n02". Nodes that ban the same peers share a group. */
function describePairs(bans: readonly Ban[]): string {
  const rows = [...Map.groupBy(bans, ({ node }) => node)].map(([node, own]) => ({
    node,
    peers: own.map(({ peer }) => peer).sort(),
  }));
  const groups = [...Map.groupBy(rows, ({ peers }) => peers.join()).values()].map(
    (group) => `${listNames(group[0]!.peers)} on ${listNames(group.map(({ node }) => node))}`,
  );

  const more = groups.length > MAX_GROUPS ? ['and more'] : [];
  return [...groups.slice(0, MAX_GROUPS), ...more].join('; ');
}

/** One phrase for each kind of ban, such as "banned by the owner: n03 on n01, n02". */
export function describeBans(bans: readonly Ban[]): string[] {
  return [...Map.groupBy(bans, ({ by }) => by)].map(([by, same]) => `${TITLES[by]}: ${describePairs(same)}`);
}

export const formatUnban = ({ node, peer }: Ban): string => `wattmesh peers unban ${peer} --node ${node}`;
