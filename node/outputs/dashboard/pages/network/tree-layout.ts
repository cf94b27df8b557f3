/** Lays out a testnet's branches: a row for each height, newest first, and a lane for each branch. */
import type { LabBranch, LabNetwork } from '../../../../daemon/rpc/schema/lab.ts';

/** The heights from `high` down to `low`; several share a row if there is no room for each. */
export interface Row {
  readonly high: number;
  readonly low: number;
}

export interface Lane {
  readonly branch: LabBranch;
  readonly lane: number;
  readonly tipHeight: number;
}

const MAX_ROWS = 15;
const MAX_LANES = 5;
/** Of the branches that were dropped after a fault, the newest ones stay in view. */
const MAX_DROPPED = 2;
/** A dropped branch with unknown blocks leaves the picture once the final block is this far above its tip. */
const PARTIAL_BRANCH_HEIGHTS = 24;

/** Whether each of its blocks was read. An ended testnet of an earlier release has only the ends of a dropped branch. */
export function isWhole({ blocks, fork }: LabBranch): boolean {
  return (
    blocks.length === blocks[0]!.height - (fork?.height ?? 0) && blocks.every(({ author }) => author !== null)
  );
}

function toRows(shown: ReadonlySet<number>): Row[] {
  const heights = [...shown].sort((a, b) => b - a);
  return heights.flatMap((height, i) => {
    const below = heights[i + 1] ?? height - 1;
    const row = { high: height, low: height };
    return below === height - 1 ? [row] : [row, { high: height - 1, low: below + 1 }];
  });
}

/** Tips, forks and the final block always have rows of their own; the newest blocks fill the other rows. */
function chooseRows(lasting: readonly LabBranch[], finalHeight: number): Row[] {
  const ends = lasting.flatMap(({ fork, blocks }) => [
    blocks[0]!.height,
    ...(fork ? [fork.height, fork.height + 1] : []),
  ]);
  const shown = new Set([...ends, finalHeight]);

  const known = lasting.flatMap(({ blocks }) => blocks.map(({ height }) => height));
  for (const height of known.sort((a, b) => b - a)) {
    if (toRows(new Set([...shown, height])).length > MAX_ROWS) break;
    shown.add(height);
  }
  return toRows(shown);
}

const findForkHeight = ({ fork }: LabBranch): number => fork?.height ?? 0;

/** A followed branch keeps the lane above its tip free to grow into. */
const findTop = ({ dropped, blocks }: LabBranch): number => (dropped ? blocks[0]!.height : Infinity);

export function isParent({ blocks }: LabBranch, { fork }: LabBranch): boolean {
  return blocks.some(({ hash }) => hash === fork?.hash);
}

/**
 * The highest block of a branch that some node holds final. The followers of a branch that leaves it share its blocks
 * only up to the fork.
 */
export function findFinalHeight(branch: LabBranch, network: LabNetwork): number {
  if (branch.dropped) return -1;

  const followers = network.nodes.filter(({ name }) => branch.nodes.includes(name));
  const children = network.branches.filter((other) => isParent(branch, other));
  return Math.max(
    -1,
    ...followers.flatMap(({ finalHeight }) => finalHeight ?? []),
    ...children.map((child) => Math.min(findForkHeight(child), findFinalHeight(child, network))),
  );
}

/**
 * Gives each branch a lane to the right of its parent. The higher it forks, the nearer it stands, so that the line to its
 * parent crosses no other branch.
 */
function assignLanes(branches: readonly LabBranch[]): Lane[] {
  const lanes = new Map<LabBranch, number>();

  const place = (branch: LabBranch): void => {
    const beside = [...lanes].filter(
      ([other]) => findForkHeight(other) <= findTop(branch) && findTop(other) >= findForkHeight(branch),
    );
    lanes.set(branch, Math.max(-1, ...beside.map(([, lane]) => lane)) + 1);

    const children = branches.filter((other) => isParent(branch, other));
    children.sort((a, b) => findForkHeight(b) - findForkHeight(a)).forEach(place);
  };
  branches.filter((branch) => !branches.some((other) => isParent(other, branch))).forEach(place);

  return branches.map((branch) => ({
    branch,
    lane: lanes.get(branch)!,
    tipHeight: branch.blocks[0]!.height,
  }));
}

export function layOutTree(
  branches: readonly LabBranch[],
  finalHeight: number,
): { rows: Row[]; lanes: Lane[] } {
  const isOld = ({ blocks }: LabBranch): boolean => finalHeight - blocks[0]!.height > PARTIAL_BRANCH_HEIGHTS;
  const dropped = branches.filter((branch) => branch.dropped && (isWhole(branch) || !isOld(branch)));
  const isTwig = (branch: LabBranch): boolean => dropped.some((other) => isParent(other, branch));
  const isSingle = ({ blocks, fork }: LabBranch): boolean => blocks[0]!.height === fork!.height + 1;

  // A single block must not push an incident out of the picture, nor for long the two blocks of two races in a row.
  const yields = (branch: LabBranch): number =>
    isSingle(branch) ? 2 : Number(branch.blocks.length === 2 && isOld(branch));
  const lost = dropped
    .filter((branch) => !branch.race && !isTwig(branch))
    .sort((a, b) => yields(a) - yields(b))
    .slice(0, MAX_DROPPED);
  const lasting = [...branches.filter(({ dropped }) => !dropped), ...lost];
  const rows = chooseRows(lasting, finalHeight);

  const hasRow = (height: number) => rows.some(({ high, low }) => high === height && low === height);
  const isDrawn = (hash: string) => lasting.some(({ blocks }) => blocks.some((block) => block.hash === hash));
  const minor = branches
    .filter((branch) => branch.dropped && !lost.includes(branch))
    .filter((branch) => branch.race || isTwig(branch) || isSingle(branch))
    .filter(({ fork, blocks }) => hasRow(blocks[0]!.height) && hasRow(fork!.height) && isDrawn(fork!.hash));

  // These come highest first, so the oldest give way when the lanes would be too narrow to read.
  let lanes = assignLanes([...lasting, ...minor]);
  while (lanes.length > lasting.length && lanes.some(({ lane }) => lane >= MAX_LANES))
    lanes = assignLanes(lanes.slice(0, -1).map(({ branch }) => branch));

  return { rows, lanes };
}
