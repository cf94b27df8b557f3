/** The members on a ring, with the newest block's miner and the current trades. A testnet's faults are marked. */

import { Link } from 'wouter';
import type { Result } from '../../../../daemon/rpc/schema/methods.ts';
import { COLOURS } from '../../../charts/palette.ts';
import { useDisplayName, useShortName } from '../../app/names.ts';
import { Await } from '../../app/parts.tsx';
import { Lacking } from '../../app/unknown.tsx';
import { Legend } from '../../charts/legend.tsx';
import { count } from '../../format.ts';
import { messages } from '../../messages.ts';
import { useEnding } from '../../rpc/ended.ts';
import { useLive } from '../../rpc/live.ts';
import { type Member, useMembers } from '../../rpc/members.ts';
import { useRpc } from '../../rpc/queries.ts';
import { type Testnet, useTestnet } from '../../rpc/testnet.ts';
import { useTrades } from '../../rpc/trades.ts';
import { chooseTone, readCondition } from '../network/marks.tsx';

const text = messages.live;
const RADIUS = 100;
const MAX_DOT_RADIUS = 15;
const MAX_LABELLED = 20;

export function NodesAtWork() {
  const members = useMembers();
  const step = useRpc('market_getStep', {});
  return (
    <Await query={members}>
      {(all) => <Await query={step}>{(now) => <Ring members={all} step={now} />}</Await>}
    </Await>
  );
}

/** A member's dot. On a testnet it shows the node's condition and, during a split, its side, and leads to that node. */
function describeDot(id: string, isMiner: boolean, testnet: Testnet | undefined) {
  const node = testnet?.nodes.find(({ member }) => member === id);
  const side = testnet?.groups.findIndex((group) => group.includes(node?.name ?? '')) ?? -1;
  const isSplit = (testnet?.groups.length ?? 0) > 1;
  const condition = node === undefined ? 'up' : readCondition(node);

  const tone = isSplit ? chooseTone(side) : isMiner ? 'tone-1' : 'tone-5';
  const state = node === undefined ? '' : `: ${messages.network.states[condition]}`;
  const href = node === undefined ? `/member?id=${id}` : `/network?nodes=${node.name}`;
  return { className: `node ${condition} ${tone}`, state, href };
}

/** A member id is longer than a node's name, so it is set on two lines. */
function DotLabel({ name }: { name: string }) {
  if (!name.startsWith('p-')) return <text y={4}>{name}</text>;
  return (
    <text style={{ fontSize: 9 }}>
      <tspan x={0} y={-3}>
        p-
      </tspan>
      <tspan x={0} y={7}>
        {name.slice(2)}
      </tspan>
    </text>
  );
}

function Ring({ members, step }: { members: readonly Member[]; step: Result<'market_getStep'> }) {
  // A miner that has left or was expelled keeps its seat.
  const ids = members.flatMap(({ id, status, miner }) =>
    ['left', 'expelled'].includes(status) && !miner ? [] : id,
  );
  const trades = useTrades(step);
  const peers = useRpc('net_peers', {}, { fresh: 'step' }).data;
  const hasEnded = useEnding() !== undefined;
  const displayName = useDisplayName();
  const shortName = useShortName();
  const miners = members.flatMap(({ id, miner }) => (miner ? id : []));
  const testnet = useTestnet().data;
  const block = useLive().blocks.findLast(({ orphaned }) => !orphaned);

  const isLabelled = ids.length <= MAX_LABELLED;
  const dotRadius = Math.min(MAX_DOT_RADIUS, (2.8 * RADIUS) / ids.length);
  const places = new Map(
    ids.map((id, i) => {
      const angle = (2 * Math.PI * i) / ids.length;
      return [id, `${RADIUS * Math.sin(angle)},${-RADIUS * Math.cos(angle)}`];
    }),
  );
  const local = (trades.data ?? []).filter(({ seller, buyer }) => places.has(seller) && places.has(buyer));

  const groups = testnet?.groups ?? [];
  const sides = groups.map((group, i) => ({
    swatch: chooseTone(i),
    name: text.side(i + 1, count(group.length)),
  }));
  const roles = [
    { swatch: 'round tone-1', name: text.miner },
    { swatch: 'round tone-5', name: text.home },
  ];
  const stopped = testnet?.faults.filter((fault) => !fault.startsWith('split')) ?? [];

  return (
    <>
      <Lacking what={text.stepTrades} requests={[trades]} />
      {/* biome-ignore lint/a11y/useSemanticElements: no HTML element can stand for a drawing that holds links */}
      <svg className="ring" viewBox="-120 -120 240 240" role="group" aria-label={text.nodes}>
        {local.map(({ id, kind, seller, buyer }) => (
          <path
            key={id}
            stroke={kind === 'P2P' ? COLOURS.p2p : COLOURS.auction}
            d={`M${places.get(seller)} Q0,0 ${places.get(buyer)}`}
          />
        ))}
        {ids.map((id) => {
          const { className, state, href } = describeDot(id, miners.includes(id), testnet);
          return (
            <g key={id} transform={`translate(${places.get(id)})`} className={className}>
              <Link href={href} aria-label={displayName(id) + state} tabIndex={isLabelled ? 0 : -1}>
                {id === block?.author && <circle className="newest" r={dotRadius + 3.5} />}
                <circle r={dotRadius} />
                {isLabelled && <DotLabel name={shortName(id)} />}
                <title>{displayName(id) + state}</title>
              </Link>
            </g>
          );
        })}
      </svg>
      <Legend
        entries={[
          ...(sides.length > 1 ? sides : roles),
          ...stopped.map((fault) => ({ swatch: 'dropped', name: fault })),
          { swatch: 'trades', name: text.tradesOf(count(step.step)) },
        ]}
      />
      <p className="legend">
        {block !== undefined && block.height > 0 && (
          <span>
            <i className="swatch round outline" aria-hidden="true" />
            {messages.app.block} {count(block.height)}, {text.minedBy(displayName(block.author))}
          </span>
        )}
        {peers && !hasEnded && (
          <Link href="/network">{text.nodesCaption(count(ids.length), count(peers.length))}</Link>
        )}
      </p>
    </>
  );
}
