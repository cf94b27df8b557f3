/** Every branch that a testnet's nodes follow or have dropped, with the newest blocks at the top. */

import { Link } from 'wouter';
import type { LabBranch, LabNetwork, LabNode } from '../../../../daemon/rpc/schema/lab.ts';
import { listNames } from '../../../../platform/util/list-names.ts';
import { AccountLink, HashLink } from '../../app/parts.tsx';
import { ledgerHref } from '../../app/urls.ts';
import { Chart } from '../../charts/chart.tsx';
import { Legend, type LegendEntry } from '../../charts/legend.tsx';
import { useSize } from '../../charts/size.ts';
import { count } from '../../format.ts';
import { messages } from '../../messages.ts';
import { chooseTone } from './marks.tsx';
import { findFinalHeight, isParent, isWhole, type Lane, layOutTree, type Row } from './tree-layout.ts';

const text = messages.network;
/** Sizes in em. */
const HEIGHT = 22.5;
const MAX_ROW_HEIGHT = 1.7;
const FINAL_MARK_WIDTH = 3;
const DIGIT_WIDTH = 0.6;
const LABEL_SIZE = 0.85;
/** Room for this many lanes is kept, so that a race between miners does not move the others. */
const MIN_LANES = 2;
const MAX_NAMED_HEIGHTS = 3;

/** What the parts of the picture share. */
interface Grid {
  readonly rows: readonly Row[];
  readonly lanes: readonly Lane[];
  readonly em: number;
  readonly left: number;
  readonly laneWidth: number;
  readonly rowHeight: number;
  /** The highest block that all nodes have. */
  readonly commonHeight: number;
  nameMiner(author: string | null): string;
}

const findX = ({ left, laneWidth }: Grid, lane: number): number => left + (lane + 0.5) * laneWidth;
const findY = ({ rows, rowHeight }: Grid, height: number): number =>
  (rows.findIndex(({ low }) => low <= height) + 0.5) * rowHeight;

/** Such as "6 nodes at height 174, 6 at 172". The nodes of one branch need not have its tip. */
function describeFollowers(branch: LabBranch, nodes: readonly LabNode[]): string {
  const followers = nodes.filter(({ name }) => branch.nodes.includes(name));
  const byHeight = [...Map.groupBy(followers, ({ height }) => height ?? 0)].sort(([a], [b]) => b - a);
  const lower = byHeight.slice(MAX_NAMED_HEIGHTS).flatMap(([, group]) => group);

  const parts = byHeight
    .slice(0, MAX_NAMED_HEIGHTS)
    .map(([height, { length }], i) => (i === 0 ? text.followed : text.alsoAt)(count(length), count(height)));
  return [...parts, ...(lower.length > 0 ? [text.lower(count(lower.length))] : [])].join(', ');
}

function describeLanes(lanes: readonly Lane[], nodes: readonly LabNode[]): LegendEntry[] {
  return lanes.flatMap(({ branch }, i) => {
    if (!branch.dropped) return { swatch: chooseTone(i), name: describeFollowers(branch, nodes) };
    if (branch.race) return [];
    return (branch.depths ?? []).map(({ blocks, nodes: names }) => ({
      swatch: 'dropped',
      name: text.droppedBy(count(blocks), listNames(names, 2)),
    }));
  });
}

export function BlockTree({ network }: { network: LabNetwork }) {
  const { branches, nodes, finalHeight } = network;
  const { ref, size } = useSize<HTMLDivElement>();
  const { rows, lanes } = layOutTree(branches, finalHeight);
  const left = (FINAL_MARK_WIDTH + DIGIT_WIDTH * String(rows[0]!.high).length) * size.em;
  const forks = branches.flatMap(({ dropped, fork }) => (dropped || fork === null ? [] : fork.height));
  const grid: Grid = {
    rows,
    lanes,
    em: size.em,
    left,
    laneWidth: (size.width - left) / Math.max(MIN_LANES, ...lanes.map(({ lane }) => lane + 1)),
    rowHeight: size.em * Math.min(MAX_ROW_HEIGHT, HEIGHT / rows.length),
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
          { title: messages.ledger.hash, cell: ({ hash }) => <HashLink what="block" hash={hash} /> },
          {
            title: text.miner,
            cell: ({ author }) => (author === null ? '–' : <AccountLink account={author} />),
          },
          {
            title: text.branch,
            wrap: true,
            cell: ({ branch }) => (branch.dropped ? text.dropped : text.leadsTo(listNames(branch.nodes, 2))),
          },
        ]}
      >
        {/* biome-ignore lint/a11y/useSemanticElements: no HTML element can stand for a drawing that holds links */}
        <svg
          className="branches"
          width={size.width}
          height={HEIGHT * size.em}
          role="group"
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
              <Branch
                key={lane.branch.blocks.at(-1)!.hash}
                grid={grid}
                lane={lane}
                index={i}
                finalHeight={findFinalHeight(lane.branch, network)}
              />
            ))
            .reverse()}
        </svg>
        <Legend entries={describeLanes(lanes, nodes)} />
      </Chart>
    </div>
  );
}

function Branch({
  grid,
  lane: { branch, lane, tipHeight },
  index,
  finalHeight,
}: {
  grid: Grid;
  lane: Lane;
  index: number;
  finalHeight: number;
}) {
  const { rows, lanes, laneWidth, rowHeight, commonHeight } = grid;
  const { fork, dropped, race, blocks } = branch;
  const x = findX(grid, lane);
  const lowest = fork === null ? 0 : fork.height + 1;

  const parent = lanes.find((other) => isParent(other.branch, branch));
  const bottom = findY(grid, fork?.height ?? rows.at(-1)!.low);
  const line = `M${x},${findY(grid, tipHeight)}V${bottom}H${findX(grid, parent?.lane ?? lane)}`;

  const drawRow = (row: Row) => {
    const high = Math.min(row.high, tipHeight);
    const low = Math.max(row.low, lowest);
    if (high < low) return null;

    const block = high === low ? blocks.find(({ height }) => height === high) : undefined;
    const isBox = block !== undefined || (dropped && high === low);
    const miner = high === 0 ? text.genesis : grid.nameMiner(block?.author ?? null);
    const label = isBox ? miner : text.moreBlocks(count(high - low + 1));
    const isFinal = high <= finalHeight;
    const isCommon = !dropped && Number.isFinite(commonHeight) && high <= commonHeight;
    const width = (isBox ? 0.86 : 0.98) * laneWidth;

    const shape = (
      <>
        <rect x={-width / 2} y={-0.4 * rowHeight} width={width} height={0.8 * rowHeight} rx={4} />
        <text
          style={{ fontSize: Math.min(LABEL_SIZE * grid.em, width / (DIGIT_WIDTH * (label.length + 0.5))) }}
        >
          {label}
        </text>
      </>
    );

    return (
      <g
        key={block?.hash ?? high}
        className={[isBox ? 'block' : 'more', isFinal && 'final', isCommon && 'tone-5']
          .filter(Boolean)
          .join(' ')}
        transform={`translate(${x},${findY(grid, high)})`}
      >
        {block === undefined ? (
          shape
        ) : (
          <Link href={ledgerHref('block', block.hash)} aria-label={`${messages.app.block} ${high}, ${label}`}>
            <title>{`${messages.app.block} ${high}, ${label}: ${block.hash}`}</title>
            {shape}
          </Link>
        )}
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
