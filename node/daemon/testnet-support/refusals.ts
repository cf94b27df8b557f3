/** The blocks that a testnet's nodes have refused, as `testnet status` and the verdict name them. */
import { listNames } from '../../platform/util/list-names.ts';

/** One node's refusal. `author` is a member id. */
export interface NodeRefusal {
  node: string;
  height: number;
  hash: string;
  author: string;
  rule: string;
}

export interface TestnetRefusal {
  height: number;
  hash: string;
  /** The node that mined the block; null for a guest. */
  miner: string | null;
  author: string;
  rule: string;
  /** The nodes that refused it. */
  nodes: string[];
}

/** Makes one entry for each block. The lowest comes first, because later disagreements may follow from it. */
export function groupRefusals(
  refusals: readonly NodeRefusal[],
  homes: readonly { name: string; member: string | null }[],
): TestnetRefusal[] {
  const groups = [...Map.groupBy(refusals, ({ hash }) => hash).values()].map((alike) => {
    const { height, hash, author, rule } = alike[0]!;
    const miner = homes.find(({ member }) => member === author)?.name ?? null;
    return { height, hash, miner, author, rule, nodes: [...new Set(alike.map(({ node }) => node))].sort() };
  });
  return groups.sort((a, b) => a.height - b.height || b.nodes.length - a.nodes.length);
}

/** Names a refusal, and the command that explains it. */
export function describeRefusal({ height, miner, author, rule, nodes }: TestnetRefusal): string {
  // A corrected build refuses the blocks that its own node has mined.
  const other = nodes.find((node) => node !== miner);
  const pair = other === undefined ? `${miner} NODE` : `${other} ${miner ?? 'URL'}`;

  const refusal = `${listNames(nodes)} refused block ${height} of ${miner ?? author} (${rule})`;
  return `${refusal}; to find the difference: wattmesh chain compare ${pair}`;
}
