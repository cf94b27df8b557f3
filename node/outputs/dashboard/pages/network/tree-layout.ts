/** Lays out a testnet's branches: a row for each height, newest first, and a lane for each branch. */
import type { LabBranch } from '../../../../daemon/rpc/schema/lab.ts';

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
/** Of the branches that were dropped after a fault, the newest ones stay in view. */
const MAX_DROPPED = 2;
/** A dropped branch with unknown blocks leaves the picture once the final block is this far above its tip. */
const PARTIAL_BRANCH_HEIGHTS = 24;

/** Whether each of its blocks was read. Finality deletes a dropped branch from the nodes, which keep only its ends. */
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

export function layOutTree(
  branches: readonly LabBranch[],
  finalHeight: number,
): { rows: Row[]; lanes: Lane[] } {
  const isOld = ({ blocks }: LabBranch): boolean => finalHeight - blocks[0]!.height > PARTIAL_BRANCH_HEIGHTS;
  const lost = branches
    .filter((branch) => branch.dropped && !branch.race && (isWhole(branch) || !isOld(branch)))
    .slice(0, MAX_DROPPED);
  const lasting = [...branches.filter(({ dropped }) => !dropped), ...lost];
  const rows = chooseRows(lasting, finalHeight);

  const hasRow = (height: number) => rows.some(({ high, low }) => high === height && low === height);
  const isDrawn = (hash: string) => lasting.some(({ blocks }) => blocks.some((block) => block.hash === hash));
  const races = branches.filter(
    ({ race, fork, blocks }) =>
      race && hasRow(blocks[0]!.height) && hasRow(fork!.height) && isDrawn(fork!.hash),
  );

  const lanes: Lane[] = [];
  for (const branch of [...lasting, ...races]) {
    const tipHeight = branch.blocks[0]!.height;
    const from = branch.fork?.height ?? 0;

    // A followed branch keeps the lane above its tip free to grow into.
    const beside = lanes.filter(
      (other) =>
        (other.branch.fork?.height ?? -1) < tipHeight && (!other.branch.dropped || other.tipHeight > from),
    );
    let lane = 0;
    while (beside.some((other) => other.lane === lane)) lane++;
    lanes.push({ branch, lane, tipHeight });
  }
  return { rows, lanes };
}
