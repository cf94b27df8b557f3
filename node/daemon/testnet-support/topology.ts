/** Which nodes of a testnet reach each other, and its faults. */

import { listNames } from '../../platform/util/list-names.ts';
import type { ActiveFault, LabGuest, LabNode } from '../rpc/schema/lab.ts';
import { type Ban, describeBans } from './ban-links.ts';
import type { Faults, FaultsInForce, RuleName } from './faults-file.ts';

export type LinkedNode = Pick<LabNode, 'name' | 'state' | 'paused' | 'peerId' | 'height'> & {
  peers: readonly { peerId: string }[];
};

/**
 * The connected components, in the order of their first nodes. Dead and paused nodes relay nothing and belong to none.
 * A node that is only slow to answer still relays, as does a peer from outside the testnet.
 */
export function findGroups(nodes: readonly LinkedNode[]): string[][] {
  const byId = new Map(nodes.map((node) => [node.peerId, node]));
  const isOut = (node: LinkedNode | undefined): boolean => node?.state === 'down' || node?.paused === true;
  const parents = new Map<string, string>();
  const findRoot = (id: string): string => (parents.has(id) ? findRoot(parents.get(id)!) : id);
  const identify = ({ peerId, name }: LinkedNode): string => peerId ?? name;

  const present = nodes.filter((node) => !isOut(node));
  for (const node of present) {
    for (const { peerId } of node.peers) {
      const other = byId.get(peerId);
      // A link that only one of two answering ends reports is being opened or closed.
      const isDenied = other?.state === 'up' && !other.peers.some((peer) => peer.peerId === node.peerId);
      const from = findRoot(peerId);
      const to = findRoot(identify(node));
      if (!isOut(other) && !isDenied && from !== to) parents.set(from, to);
    }
  }

  const groups = Map.groupBy(present, (node) => findRoot(identify(node)));

  // Without an answer from any member, nothing is known of a group's links.
  const known = [...groups.values()].filter((group) => group.some(({ state }) => state === 'up'));
  return known.map((group) => group.map(({ name }) => name));
}

/** The peers that are none of the testnet's nodes. */
export function findGuests(nodes: readonly Pick<LinkedNode, 'name' | 'peerId' | 'peers'>[]): LabGuest[] {
  const own = new Set(nodes.map(({ peerId }) => peerId));
  const links = nodes.flatMap(({ name, peers }) =>
    peers.flatMap(({ peerId }) => (own.has(peerId) ? [] : { name, peerId })),
  );

  const guests = [...Map.groupBy(links, ({ peerId }) => peerId)].sort(([a], [b]) => (a < b ? -1 : 1));
  return guests.map(([peerId, ends]) => ({ peerId, nodes: [...new Set(ends.map(({ name }) => name))] }));
}

/** The sides of the partition that a command has set. The nodes of one side are kept from the same peers. */
function listSides(nodes: readonly LinkedNode[], links: Faults['links']): string[][] {
  const cut = nodes.flatMap(({ name }) => {
    const rule = links[name]?.find((each) => each.name === 'partition' && each.drop);
    return rule === undefined ? [] : { name, side: rule.peers.join() };
  });

  return [...Map.groupBy(cut, ({ side }) => side).values()].map((side) => side.map(({ name }) => name));
}

function describePartition(nodes: readonly LinkedNode[], links: Faults['links']): string[] {
  const sides = listSides(nodes, links).map((side) => listNames(side));
  return sides.length === 0 ? [] : [`partition in force: ${sides.join('; ')}`];
}

function describeSplit(nodes: readonly LinkedNode[], links: Faults['links']): string[] {
  const groups = findGroups(nodes);
  // The connections do not show a partition whose other side is down.
  if (groups.length < 2) return describePartition(nodes, links);

  const sides = groups.map((names, i) => {
    const heights = nodes.filter(({ name }) => names.includes(name)).map(({ height }) => height ?? 0);
    return `${listNames(names)} at ${i === 0 ? 'height ' : ''}${Math.max(...heights)}`;
  });
  return [`split in ${groups.length}: ${sides.join('; ')}`];
}

/** One phrase for each kind of fault, the gravest first; none for a healthy network. */
export function describeFaults(
  nodes: readonly LinkedNode[],
  { links, skewsMs, bans }: FaultsInForce,
): string[] {
  const describe = (fault: string, applies: (node: LinkedNode) => boolean): string[] => {
    const names = nodes.filter(applies).map(({ name }) => name);
    return names.length === 0 ? [] : [`${fault}: ${listNames(names)}`];
  };
  const listRules = ({ name }: LinkedNode) => links[name] ?? [];
  const hasRule = (wanted: RuleName) => (node: LinkedNode) =>
    listRules(node).some(({ name }) => name === wanted);
  const skews = Object.entries(skewsMs).map(([name, ms]) => `${name} ${ms > 0 ? '+' : ''}${ms / 1000} s`);

  return [
    ...describeSplit(nodes, links),
    ...describe('down', ({ state }) => state === 'down'),
    ...describe('paused', ({ paused }) => paused),
    ...describe('not answering', ({ state, paused }) => state === 'silent' && !paused),
    ...describeBans(bans),
    ...describe('outgoing traffic dropped', (node) => listRules(node).some(({ swallow }) => swallow)),
    ...describe('black hole', hasRule('black-hole')),
    ...describe('slow links', hasRule('slow')),
    ...describe('download throttled', hasRule('throttle')),
    ...(nodes.some(hasRule('topology')) ? ['only selected links allowed'] : []),
    ...(skews.length === 0 ? [] : [`clock skewed: ${listNames(skews)}`]),
  ];
}

const LINK_FAULTS = ['partition', 'topology', 'black-hole', 'slow', 'throttle'] as const;

/** The faults that a command can end, each with all its nodes. A split that no command has set is not among them. */
export function listActiveFaults(
  nodes: readonly LinkedNode[],
  { links, skewsMs, bans }: FaultsInForce,
): ActiveFault[] {
  const collect = (kind: ActiveFault['kind'], applies: (node: LinkedNode) => boolean): ActiveFault => ({
    kind,
    nodes: nodes.filter(applies).map(({ name }) => name),
    ...(kind === 'partition' && { sides: listSides(nodes, links) }),
  });

  const hasBan =
    (kind: Ban['by']) =>
    ({ name }: LinkedNode) =>
      bans.some(({ node, peer, by }) => by === kind && (node === name || peer === name));

  return [
    collect('down', ({ state }) => state === 'down'),
    collect('paused', ({ paused }) => paused),
    ...LINK_FAULTS.map((kind) =>
      collect(kind, ({ name }) => links[name]?.some((rule) => rule.name === kind) === true),
    ),
    collect('ban', hasBan('owner')),
    collect('automatic-ban', hasBan('node')),
    collect('skew', ({ name }) => Object.hasOwn(skewsMs, name)),
  ].filter((fault) => fault.nodes.length > 0);
}
