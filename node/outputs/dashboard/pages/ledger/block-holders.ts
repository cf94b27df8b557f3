/** Tells from a testnet's branches which of its nodes have a block. */
import { parseHeight, parseIdPrefix } from '../../../../daemon/rpc/block-names.ts';
import type { LabBranch, LabNetwork, LabNode } from '../../../../daemon/rpc/schema/lab.ts';

type Network = Pick<LabNetwork, 'nodes' | 'branches'>;

export interface Whereabouts {
  /** Null: the branches do not name the block. */
  readonly height: number | null;
  readonly isDropped: boolean;
  /** The running full nodes that have it. */
  readonly holders: readonly string[];
}

export const listRunningFullNodes = ({ nodes }: Network): LabNode[] =>
  nodes.filter(({ state, roles }) => state === 'up' && !roles.includes('light'));

/** The whole hash of the only block in the branches that begins with this text. */
export function completeHash({ branches }: Network, text: string): string | undefined {
  const prefix = parseIdPrefix(text);
  if (prefix === null || (parseHeight(text) !== null && !text.startsWith('0'))) return undefined;

  const matches = branches.flatMap(({ blocks }) => blocks).filter(({ hash }) => hash.startsWith(prefix));
  return matches.length === 1 ? matches[0]!.hash : undefined;
}

const findBranch = ({ branches }: Network, wanted: string): LabBranch | undefined =>
  branches.find(({ blocks }) => blocks.some(({ hash }) => hash === wanted));

/** The nodes whose main chain passes through a followed branch at this height, or will once they reach it. */
function listFollowers(network: Network, branch: LabBranch, height: number): string[] {
  const offshoots = network.branches.filter(
    ({ dropped, fork }) =>
      !dropped && fork && fork.height >= height && findBranch(network, fork.hash) === branch,
  );
  return [...branch.nodes, ...offshoots.flatMap((offshoot) => listFollowers(network, offshoot, height))];
}

export function locateBlock(network: Network, hash: string): Whereabouts {
  const branch = findBranch(network, hash);
  if (branch === undefined) return { height: null, isDropped: false, holders: [] };

  const { height } = branch.blocks.find((block) => block.hash === hash)!;
  const names = branch.dropped ? (branch.holders ?? []) : listFollowers(network, branch, height);
  const hasBlock = (node: LabNode): boolean =>
    names.includes(node.name) && (branch.dropped || (node.height ?? 0) >= height);

  const holders = listRunningFullNodes(network).filter(hasBlock);
  return { height, isDropped: branch.dropped, holders: holders.map(({ name }) => name) };
}
