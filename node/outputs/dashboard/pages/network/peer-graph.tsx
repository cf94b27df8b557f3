/** The peer graph: a testnet's nodes, grouped by who reaches whom and coloured by branch, or else this node's peers. */
import { findHome } from '../../../../chain/protocol/home-names.ts';
import { useHomes } from '../../app/names.ts';
import { Await } from '../../app/parts.tsx';
import { Chart } from '../../charts/chart.tsx';
import { useSize } from '../../charts/size.ts';
import { count } from '../../format.ts';
import { messages } from '../../messages.ts';
import { useRpc } from '../../rpc/queries.ts';
import { type Edge, traceSpread, unique } from './edges.ts';
import type { Graph } from './graph.ts';
import { layOutGraph, type Place } from './graph-layout.ts';
import { NodeMark } from './node-mark.tsx';
import type { Selection } from './selection.ts';

const text = messages.network;
const POLL_MS = 2000;
/** In em. */
const HEIGHT = 24;
/** A block crosses a link in milliseconds, so its way is replayed slowly. */
const HOP_MS = 350;
const MAX_BOLD_EDGES = 100;
const MAX_TAB_STOPS = 30;
/** In em, of a group's title with its margins. */
const TITLE_WIDTH = 12.5;

export function OwnPeers() {
  const homes = useHomes();
  const self = useRpc('node_info', {}, { fresh: 'never' }).data?.name ?? text.thisNode;
  const peers = useRpc('net_peers', {}, { fresh: { everyMs: POLL_MS } });
  return (
    <Await query={peers}>
      {(rows) => {
        const edges = unique(
          rows.map(({ peerId, meshTopics }) => ({
            a: self,
            b: findHome(homes, peerId)?.node ?? peerId.slice(-5),
            mesh: meshTopics.length > 0,
          })),
        );
        const names = [...new Set([self, ...edges.flatMap(({ a, b }) => [a, b])])];
        const nodes = names.map((name) => ({
          name,
          condition: 'up' as const,
          height: null,
          branch: name === self ? 0 : -1,
          isMiner: false,
        }));
        return <PeerGraph graph={{ nodes, edges, groups: [names], blocks: [] }} note={text.noTestnet} />;
      }}
    </Await>
  );
}

/** With a `selection`, its nodes are buttons, and the links of the one that was selected last stand out. */
export function PeerGraph({ graph, note, selection }: { graph: Graph; note: string; selection?: Selection }) {
  const { nodes, edges, groups } = graph;
  const { ref, size } = useSize<HTMLDivElement>();
  const { width, em } = size;
  const height = Math.min(HEIGHT * em, width);

  // Unless the network is split, a stopped node keeps its place, so that nothing moves under the pointer.
  const names = nodes.map(({ name }) => name);
  const rings = groups.length > 1 ? groups : [names];
  const apart = names.filter((name) => !rings.some((ring) => ring.includes(name)));
  const miners = new Set(nodes.filter(({ isMiner }) => isMiner).map(({ name }) => name));
  const { places, frames } = layOutGraph({ groups: rings, apart, miners }, { width, height, em });
  const countLinks = (name: string) => edges.filter(({ a, b }) => a === name || b === name).length;

  return (
    <div ref={ref}>
      <Chart
        caption={`${text.graphCaption(count(nodes.length), count(edges.length))} ${note}`}
        rows={nodes}
        columns={[
          { title: text.node, cell: ({ name }) => name },
          { title: text.state, cell: ({ condition }) => text.states[condition] },
          {
            title: text.group,
            numeric: true,
            cell: ({ name }) => groups.findIndex((group) => group.includes(name)) + 1 || '–',
          },
          { title: text.height, numeric: true, cell: (node) => count(node.height) },
          {
            title: text.links,
            numeric: true,
            cell: ({ name, condition }) => count(condition === 'up' ? countLinks(name) : null),
          },
        ]}
      >
        <svg
          className="peers"
          width={width}
          height={height}
          role={selection ? 'group' : 'img'}
          aria-label={text.graph}
        >
          {frames.map((frame, i) => (
            <g key={rings[i]![0]} className="group">
              <rect {...frame} rx={0.6 * em} />
              {groups.length > 1 && (
                <text
                  x={frame.x + 0.6 * em}
                  y={frame.y + 1.3 * em}
                  style={{ fontSize: Math.min(0.85 * em, frame.width / TITLE_WIDTH) }}
                >
                  {text.groupTitle(groups[i]!.length, groups[i]!.filter((name) => miners.has(name)).length)}
                </text>
              )}
            </g>
          ))}
          <Links graph={graph} places={places} chosen={selection?.names.at(-1)} />
          {nodes.map((node) => (
            <NodeMark
              key={node.name}
              node={node}
              place={places.get(node.name)!}
              em={em}
              selection={selection}
              isTabStop={nodes.length <= MAX_TAB_STOPS}
            />
          ))}
        </svg>
      </Chart>
    </div>
  );
}

/** While a node is `chosen`, its links take the place of the newest block's spread. */
function Links(given: { graph: Graph; places: Map<string, Place>; chosen: string | undefined }) {
  const {
    graph: { edges, blocks },
    places,
    chosen,
  } = given;
  const classes = ['links', edges.length > MAX_BOLD_EDGES && 'many', chosen !== undefined && 'dimmed'];

  return (
    <g className={classes.filter(Boolean).join(' ')}>
      {edges.map(({ a, b, mesh }) => (
        <path
          key={`${a}|${b}`}
          className={a === chosen || b === chosen ? 'chosen' : mesh ? 'mesh' : ''}
          d={drawLink(places.get(a)!, places.get(b)!)}
        />
      ))}
      {chosen === undefined &&
        blocks.map((block) => <Spread key={block.hash} block={block} edges={edges} places={places} />)}
    </g>
  );
}

const drawLink = (from: Place, to: Place): string => `M${from.x},${from.y}L${to.x},${to.y}`;

/** The links by which a new block can have reached the nodes that have it, lit one hop after another. */
function Spread(given: {
  block: Graph['blocks'][number];
  edges: readonly Edge[];
  places: Map<string, Place>;
}) {
  const { block, edges, places } = given;
  const miner = places.get(block.miner)!;
  const ways = [...traceSpread(edges, block.miner, block.holders)].slice(1);
  return (
    <g className="spread">
      {ways.map(([name, { from, hops }]) => (
        <path
          key={name}
          d={drawLink(places.get(from)!, places.get(name)!)}
          pathLength={1}
          style={{ animationDelay: `${(hops - 1) * HOP_MS}ms`, animationDuration: `${HOP_MS}ms` }}
        />
      ))}
      <circle cx={miner.x} cy={miner.y} r={1.3 * miner.radius} />
    </g>
  );
}
