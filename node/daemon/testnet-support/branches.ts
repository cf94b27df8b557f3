/** Divides the blocks that a testnet's nodes hold, or once held, into branches. */
import type { LabBranch } from '../rpc/schema/lab.ts';

export interface SeenBlock {
  height: number;
  hash: string;
  /** An earlier ancestor if the blocks between are unknown. */
  parent: string;
  /** Null: only an earlier release's record of a reorganisation names the block. */
  author: string | null;
  /** Nodes that had this block as their tip, and left it in a reorganisation. */
  leftBy?: Set<string>;
  /** Those of them that still store it. Finality deletes a dropped branch, and a restart may. */
  keptBy?: Set<string>;
  /** It was still a node's tip when others were well ahead. */
  wasBehind?: boolean;
}

/** A block that is followed this far behind the highest tip is more than a race between miners. */
export const LONG_LAG = 4;

export type SeenBlocks = ReadonlyMap<string, SeenBlock>;

/** A block and its known ancestors, newest first. */
export function* walkBack(blocks: SeenBlocks, hash: string): Generator<SeenBlock> {
  for (let block = blocks.get(hash); block !== undefined; block = blocks.get(block.parent)) yield block;
}

interface FollowedTip {
  tip: SeenBlock;
  path: Set<string>;
  nodes: string[];
}

/**
 * The tips that no node has built on, each with its followers. Each group's most followed tip comes first, in the order
 * of the groups, so that a side keeps its place and colour when the lead changes or two of its miners race.
 */
function findFollowedTips(
  blocks: SeenBlocks,
  groups: readonly string[][],
  tips: ReadonlyMap<string, string>,
): FollowedTip[] {
  const held: FollowedTip[] = [];
  const known = [...tips.values()].flatMap((hash) => blocks.get(hash) ?? []);
  for (const tip of known.sort((a, b) => b.height - a.height)) {
    if (held.some(({ path }) => path.has(tip.hash))) continue;
    held.push({ tip, path: new Set(Array.from(walkBack(blocks, tip.hash), ({ hash }) => hash)), nodes: [] });
  }

  const leading = groups.flatMap((group) => {
    const countAtTip = ({ tip }: FollowedTip) => group.filter((name) => tips.get(name) === tip.hash).length;
    const ranked = [...held].sort((a, b) => countAtTip(b) - countAtTip(a));

    const followed = group.flatMap((name) => {
      const branch = ranked.find(({ path }) => path.has(tips.get(name) ?? ''));
      branch?.nodes.push(name);
      return branch ?? [];
    });
    return ranked.find((branch) => followed.includes(branch)) ?? [];
  });

  return [...new Set([...leading, ...held])];
}

/**
 * By block, the nodes that left it or a block after it, each with the height of the highest: a side's nodes may be on
 * rival tips when it loses.
 */
function findLeavers(
  blocks: SeenBlocks,
  left: readonly SeenBlock[],
  followed: ReadonlySet<string>,
): Map<string, Map<string, number>> {
  const leavers = new Map<string, Map<string, number>>();
  for (const tip of left) {
    for (const { hash } of walkBack(blocks, tip.hash)) {
      if (followed.has(hash)) break;

      const heights = leavers.getOrInsertComputed(hash, () => new Map());
      for (const name of tip.leftBy!) heights.set(name, Math.max(tip.height, heights.get(name) ?? 0));
    }
  }

  return leavers;
}

function listDepths(
  heights: ReadonlyMap<string, number>,
  forkHeight: number,
): NonNullable<LabBranch['depths']> {
  const byDepth = Map.groupBy([...heights.keys()].sort(), (name) => heights.get(name)! - forkHeight);
  return Array.from(byDepth, ([blocks, nodes]) => ({ blocks, nodes })).sort((a, b) => b.blocks - a.blocks);
}

/**
 * The branches that nodes follow, then the dropped ones, highest first. The first is the trunk; each other has only the
 * blocks that no earlier one has. `tips` gives each answering node's tip.
 */
export function findBranches(
  blocks: SeenBlocks,
  groups: readonly string[][],
  tips: ReadonlyMap<string, string>,
): LabBranch[] {
  const placed = new Set<string>();
  const branches: LabBranch[] = [];

  const addBranch = (tip: SeenBlock, followers: string[] | null): void => {
    const own: SeenBlock[] = [];
    for (const block of walkBack(blocks, tip.hash)) {
      if (placed.has(block.hash)) break;
      placed.add(block.hash);
      own.push(block);
    }

    const fork = blocks.get(own.at(-1)?.parent ?? '');
    // What hangs on no known block is the rest of an old branch, or a part of the chain that a node is syncing.
    if (followers === null && fork === undefined) return;

    const isBrief = tip.height === (fork?.height ?? 0) + 1 && !tip.wasBehind;
    const heights = followers === null ? leavers.get(own.at(-1)!.hash)! : undefined;
    // A twig's nodes count with the dropped branch that it grew from.
    const isTwig = heights !== undefined && leavers.has(fork!.hash);
    branches.push({
      fork: fork === undefined ? null : { height: fork.height, hash: fork.hash },
      dropped: followers === null,
      race: followers === null && isBrief,
      nodes: followers ?? [...heights!.keys()].sort(),
      ...(heights && !isTwig && { depths: listDepths(heights, fork!.height) }),
      ...(followers === null && { holders: [...(tip.keptBy ?? [])].sort() }),
      blocks: own.map(({ height, hash, author }) => ({ height, hash, author })),
    });
  };

  for (const { tip, nodes } of findFollowedTips(blocks, groups, tips)) addBranch(tip, nodes);

  const left = [...blocks.values()].filter(({ leftBy }) => leftBy !== undefined);
  const leavers = findLeavers(blocks, left, placed);
  for (const tip of left.sort((a, b) => b.height - a.height)) addBranch(tip, null);
  return branches;
}

/** Blocks of the trunk that are always reported, from its tip down. */
const RECENT_BLOCKS = 24;

/** Leaves out old lost races, and the parts of the trunk that have nothing beside them. */
export function trimBranches(branches: readonly LabBranch[], finalHeight: number): LabBranch[] {
  const [trunk, ...others] = branches;
  if (trunk === undefined) return [];

  const recentFrom = trunk.blocks[0]!.height - RECENT_BLOCKS;
  const kept = others.filter(({ race, blocks }) => !race || blocks[0]!.height > recentFrom);

  const isNeeded = (height: number): boolean =>
    height > recentFrom ||
    height === finalHeight ||
    kept.some(
      ({ dropped, fork, blocks }) =>
        height >= (fork?.height ?? 0) && (!dropped || height <= blocks[0]!.height + 1),
    );
  return [{ ...trunk, blocks: trunk.blocks.filter(({ height }) => isNeeded(height)) }, ...kept];
}
