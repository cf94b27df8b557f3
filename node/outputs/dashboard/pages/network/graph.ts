/** What the peer graph shows of a testnet. */
import type { ActiveFault, LabNetwork } from '../../../../daemon/rpc/schema/lab.ts';
import { type Edge, unique } from './edges.ts';
import { nameGuests } from './guests.tsx';
import { type Condition, readCondition } from './marks.tsx';

export interface GraphNode {
  readonly name: string;
  readonly condition: Condition;
  /** The gravest of its faults that neither its condition nor its links show. */
  readonly fault?: ActiveFault['kind'] | undefined;
  readonly height: number | null;
  /** Index of the branch that it follows; -1: unknown. */
  readonly branch: number;
  readonly isMiner: boolean;
}

export interface Graph {
  readonly nodes: readonly GraphNode[];
  readonly edges: readonly Edge[];
  readonly groups: readonly (readonly string[])[];
  /** The newest block of each branch: its miner, and the nodes that have it. */
  readonly blocks: readonly { hash: string; miner: string; holders: ReadonlySet<string> }[];
}

const MARKED_FAULTS = ['black-hole', 'partition', 'slow', 'throttle', 'skew'] as const;

function findMarkedFault({ activeFaults, groups }: LabNetwork, name: string): GraphNode['fault'] {
  const kinds = activeFaults.filter(({ nodes }) => nodes.includes(name)).map(({ kind }) => kind);

  // A partition is drawn as separate groups, unless it is one-way and keeps its connections.
  return MARKED_FAULTS.find((kind) => kinds.includes(kind) && (kind !== 'partition' || groups.length < 2));
}

export function buildGraph(network: LabNetwork): Graph {
  const { nodes, branches } = network;
  const guests = nameGuests(network);
  const groups = network.groups.map((group) => [
    ...group,
    ...guests.flatMap((guest) => (group.includes(guest.nodes[0]!) ? guest.name : [])),
  ]);

  const names = new Map([...nodes, ...guests].map(({ peerId, name }) => [peerId, name]));
  const edges = nodes.flatMap(({ name, peers }) =>
    peers.map(({ peerId, mesh }) => ({ a: name, b: names.get(peerId) ?? '', mesh })),
  );
  const inGroup = edges.filter(({ a, b }) => groups.some((group) => group.includes(a) && group.includes(b)));

  const followed = branches.filter(({ dropped }) => !dropped);
  const blocks = followed.flatMap(({ blocks: [tip] }) => {
    const miner = nodes.find(({ member }) => member === tip!.author);
    const holders = new Set(nodes.filter(({ hash }) => hash === tip!.hash).map(({ name }) => name));
    return miner === undefined ? [] : [{ hash: tip!.hash, miner: miner.name, holders }];
  });

  const drawn = nodes.map(
    (node): GraphNode => ({
      name: node.name,
      condition: readCondition(node),
      fault: findMarkedFault(network, node.name),
      height: node.height,
      branch: followed.findIndex((branch) => branch.nodes.includes(node.name)),
      isMiner: node.roles.includes('miner'),
    }),
  );
  for (const { name } of guests)
    drawn.push({ name, condition: 'up', height: null, branch: -1, isMiner: false });

  return { nodes: drawn, edges: unique(inGroup), groups, blocks };
}

/** The nodes that have a link to the named one, in the graph's order. */
export function listPeers({ nodes, edges }: Graph, name: string): string[] {
  const linked = new Set(edges.flatMap(({ a, b }) => (a === name ? b : b === name ? a : [])));
  return nodes.map((node) => node.name).filter((other) => linked.has(other));
}
