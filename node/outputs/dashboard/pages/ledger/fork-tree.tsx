/** The newest blocks from left to right, with stale branches below the main chain. */

import { Link } from 'wouter';
import type { Result } from '../../../../daemon/rpc/schema/methods.ts';
import { useDisplayName } from '../../app/names.ts';
import { AccountLink, Await, HashLink } from '../../app/parts.tsx';
import { ledgerHref } from '../../app/urls.ts';
import { Chart } from '../../charts/chart.tsx';
import { type Size, useSize } from '../../charts/size.ts';
import { clock, count } from '../../format.ts';
import { messages } from '../../messages.ts';
import { useRpc } from '../../rpc/queries.ts';
import { lanesOf } from './lanes.ts';

const text = messages.ledger;
/** Maximum number of blocks drawn; a narrow page shows as many as fit. */
const MOST = 28;
const DEEPEST = 500;
/** Sizes in em. */
const STEP_X = 2.4;
const STEP_Y = 2.1;

type Item = Result<'chain_getTree'>['items'][number];

export function ForkTree() {
  const { ref, size } = useSize<HTMLDivElement>();
  const depth = Math.max(4, Math.min(MOST, Math.floor(size.width / (STEP_X * size.em)) - 1));
  const tree = useRpc('chain_getTree', { depth });

  // A side branch that enters from the left edge forks further back.
  const isCut = tree.data?.items.some(
    ({ height, mainChain }) => !mainChain && height === tree.data.items[0]!.height,
  );
  const deeper = useRpc('chain_getTree', { depth: DEEPEST }, { enabled: isCut === true }).data?.items ?? [];
  return (
    <div ref={ref}>
      <Await query={tree}>
        {({ items, finalHeight }) => {
          if (items.length === 0) return <p className="quiet">{messages.app.noBlocks}</p>;
          return (
            <Chart
              caption={[text.treeCaption(count(finalHeight)), ...describeForks(items, deeper)].join(' ')}
              rows={[...items].reverse()}
              columns={[
                { title: text.height, numeric: true, cell: (item) => count(item.height) },
                { title: text.hash, cell: ({ hash }) => <HashLink what="block" hash={hash} /> },
                { title: text.parent, cell: ({ parent }) => <HashLink what="block" hash={parent} /> },
                { title: text.author, cell: ({ author }) => <AccountLink account={author} /> },
                { title: text.state, cell: ({ mainChain }) => (mainChain ? text.onChain : text.offChain) },
              ]}
            >
              <Picture items={items} finalHeight={finalHeight} size={size} />
            </Chart>
          );
        }}
      </Await>
    </div>
  );
}

/** Names the fork point of each side branch that begins before the picture. */
function describeForks(items: readonly Item[], deeper: readonly Item[]): string[] {
  const byHash = new Map(deeper.map((item) => [item.hash, item]));
  const cut = items.filter(({ height, mainChain }) => !mainChain && height === items[0]!.height);

  return cut.flatMap((item) => {
    let block = byHash.get(item.parent);
    while (block?.mainChain === false) block = byHash.get(block.parent);
    return block === undefined ? [] : messages.network.forksAt(count(block.height));
  });
}

function Picture(given: { items: readonly Item[]; finalHeight: number; size: Size }) {
  const { items, finalHeight, size } = given;
  const { em } = size;
  const displayName = useDisplayName();
  const first = items[0]!.height;
  const lanes = lanesOf(items);
  const byHash = new Map(items.map((item) => [item.hash, item]));
  const place = ({ height, hash }: Item) => ({
    x: (1 + (height - first) * STEP_X) * em,
    y: (1.1 + (lanes.get(hash) ?? 0) * STEP_Y) * em,
  });
  return (
    <svg className="tree" width={size.width} height={(2.2 + Math.max(...lanes.values()) * STEP_Y) * em}>
      <title>{text.tree}</title>
      {items.map((item) => {
        const parent = byHash.get(item.parent);
        if (parent === undefined) return null;
        const from = place(parent);
        const to = place(item);
        return <line key={item.hash} x1={from.x} y1={from.y} x2={to.x} y2={to.y} />;
      })}
      {items.map((item) => {
        const { x, y } = place(item);
        const name = `${item.height} ${displayName(item.author)} ${clock(item.timestampMs)}`;
        const state = item.mainChain ? (item.height <= finalHeight ? 'final' : 'main') : 'lost';
        return (
          <Link key={item.hash} href={ledgerHref('block', item.hash)} aria-label={name}>
            <circle className={state} cx={x} cy={y} r={0.85 * em}>
              <title>{name}</title>
            </circle>
            <text x={x} y={y + 0.25 * em} textAnchor="middle">
              {String(item.height).slice(-3)}
            </text>
          </Link>
        );
      })}
    </svg>
  );
}
