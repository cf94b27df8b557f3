/** Every branch that a testnet's nodes follow or have dropped, with the newest blocks at the top. */
import type { LabBranch, LabNetwork } from '../../../../daemon/rpc/schema/lab.ts';
import { listNames } from '../../../../platform/util/list-names.ts';
import { AccountLink, Hash } from '../../app/parts.tsx';
import { Chart } from '../../charts/chart.tsx';
import { useSize } from '../../charts/size.ts';
import { count } from '../../format.ts';
import { messages } from '../../messages.ts';
import { chooseTone, Legend } from './marks.tsx';
import { isWhole, type Lane, layOutTree, type Row } from './tree-layout.ts';

const text = messages.network;
/** Sizes in em. */
const HEIGHT = 22.5;
const MAX_ROW_HEIGHT = 1.7;
const FINAL_MARK_WIDTH = 3;
const DIGIT_WIDTH = 0.6;
/** Room for this many lanes is kept, so that a race between miners does not move the others. */
const MIN_LANES = 3;

/** What the parts of the picture share. */
interface Grid {
  readonly rows: readonly Row[];
  readonly lanes: readonly Lane[];
  readonly left: number;
  readonly laneWidth: number;
  readonly rowHeight: number;
  readonly finalHeight: number;
  /** The highest block that all nodes have. */
  readonly commonHeight: number;
  nameMiner(author: string | null): string;
}

const countBlocks = ({ blocks, fork }: LabBranch): number => blocks[0]!.height - (fork?.height ?? 0);
const findX = ({ left, laneWidth }: Grid, lane: number): number => left + (lane + 0.5) * laneWidth;
const findY = ({ rows, rowHeight }: Grid, height: number): number =>
  (rows.findIndex(({ low }) => low <= height) + 0.5) * rowHeight;

function describeLanes(lanes: readonly Lane[]): [string, string][] {
  return lanes.flatMap(({ branch, tipHeight }, i): [string, string][] => {
    if (!branch.dropped)
      return [[chooseTone(i), text.followed(count(branch.nodes.length), count(tipHeight))]];
    return branch.race
      ? []
      : [['dropped', text.droppedBy(count(countBlocks(branch)), listNames(branch.nodes, 2))]];
  });
}

export function BlockTree({ network: { branches, nodes, finalHeight } }: { network: LabNetwork }) {
  const { ref, size } = useSize<HTMLDivElement>();
  const { rows, lanes } = layOutTree(branches, finalHeight);
  const left = (FINAL_MARK_WIDTH + DIGIT_WIDTH * String(rows[0]!.high).length) * size.em;
  const forks = branches.flatMap(({ dropped, fork }) => (dropped || fork === null ? [] : fork.height));
  const grid: Grid = {
    rows,
    lanes,
    left,
    laneWidth: (size.width - left) / Math.max(MIN_LANES, ...lanes.map(({ lane }) => lane + 1)),
    rowHeight: size.em * Math.min(MAX_ROW_HEIGHT, HEIGHT / rows.length),
    finalHeight,
    commonHeight: Math.min(...forks),
    nameMiner: (author) =>
      (author && nodes.find(({ member }) => member === author)?.name) ?? author ?? text.unknownMiner,
  };
  const hasGaps = lanes.some(({ branch }) => branch.dropped && !isWhole(branch));
  const blocks = branches.flatMap((branch) => branch.blocks.map((block) => ({ ...block, branch })));

  return (
    <div ref={ref}>
      <Chart
        caption={[text.treeCaption(count(finalHeight)), ...(hasGaps ? [text.deletedBlocks] : [])].join(' ')}
        rows={blocks.sort((a, b) => b.height - a.height)}
        columns={[
          { title: text.height, numeric: true, cell: ({ height }) => count(height) },
          { title: messages.ledger.hash, cell: ({ hash }) => <Hash hash={hash.slice(0, 10)} /> },
          {
            title: text.miner,
            cell: ({ author }) => (author === null ? '–' : <AccountLink account={author} />),
          },
          {
            title: text.branch,
            wrap: true,
            cell: ({ branch }) => text.branchOf(branch.dropped, listNames(branch.nodes, 2)),
          },
        ]}
      >
        <svg
          className="branches"
          width={size.width}
          height={HEIGHT * size.em}
          role="img"
          aria-label={text.tree}
        >
          {rows.map(({ high, low }) => (
            <text
              key={high}
              className={high === finalHeight ? 'height final' : 'height'}
              x={left - 4}
              y={findY(grid, high)}
            >
              {high === low ? `${high === finalHeight ? `${text.finalMark} ` : ''}${high}` : '⋮'}
            </text>
          ))}
          {/* A branch is drawn before the one that it leaves, whose block then covers the end of its line. */}
          {lanes
            .map((lane, i) => (
              <Branch key={lane.branch.blocks.at(-1)!.hash} grid={grid} lane={lane} index={i} />
            ))
            .reverse()}
        </svg>
        <Legend entries={describeLanes(lanes)} />
      </Chart>
    </div>
  );
}

function Branch({
  grid,
  lane: { branch, lane, tipHeight },
  index,
}: {
  grid: Grid;
  lane: Lane;
  index: number;
}) {
  const { rows, lanes, laneWidth, rowHeight, finalHeight, commonHeight } = grid;
  const { fork, dropped, race, blocks } = branch;
  const x = findX(grid, lane);
  const lowest = fork === null ? 0 : fork.height + 1;

  const parent = lanes.find((other) => other.branch.blocks.some(({ hash }) => hash === fork?.hash));
  const bottom = findY(grid, fork?.height ?? rows.at(-1)!.low);
  const line = `M${x},${findY(grid, tipHeight)}V${bottom}H${findX(grid, parent?.lane ?? lane)}`;

  const drawRow = (row: Row) => {
    const [high, low] = [Math.min(row.high, tipHeight), Math.max(row.low, lowest)];
    if (high < low) return null;

    const block = high === low ? blocks.find(({ height }) => height === high) : undefined;
    const isBox = block !== undefined || (dropped && high === low);
    const miner = high === 0 ? text.genesis : grid.nameMiner(block?.author ?? null);
    const label = isBox ? miner : text.moreBlocks(count(high - low + 1));
    const isFinal = !dropped && high <= finalHeight;
    const isCommon = !dropped && Number.isFinite(commonHeight) && high <= commonHeight;
    const width = (isBox ? 0.7 : 0.94) * laneWidth;

    return (
      <g
        key={block?.hash ?? high}
        className={[isBox ? 'block' : 'more', isFinal && 'final', isCommon && 'tone-5']
          .filter(Boolean)
          .join(' ')}
        transform={`translate(${x},${findY(grid, high)})`}
      >
        <rect x={-width / 2} y={-0.4 * rowHeight} width={width} height={0.8 * rowHeight} rx={4} />
        <text>{label}</text>
        {block && <title>{`${block.height} ${label} ${block.hash}`}</title>}
      </g>
    );
  };

  return (
    <g className={dropped ? `branch dropped${race ? ' race' : ''}` : `branch followed ${chooseTone(index)}`}>
      <path className="line" d={line} />
      {rows.map(drawRow)}
    </g>
  );
}
