/** The peer graph: a testnet's nodes, grouped by who reaches whom and coloured by branch, or else this node's peers. */
import { findHome } from '../../../../chain/protocol/home-names.ts';
import type { LabNetwork } from '../../../../daemon/rpc/schema/lab.ts';
import { useHomes } from '../../app/names.ts';
import { Await } from '../../app/parts.tsx';
import { Chart } from '../../charts/chart.tsx';
import { useSize } from '../../charts/size.ts';
import { count } from '../../format.ts';
import { messages } from '../../messages.ts';
import { useRpc } from '../../rpc/queries.ts';
import { type Edge, traceSpread, unique } from './edges.ts';
import { layOutGraph, type Place } from './graph-layout.ts';
import { nameGuests } from './guests.tsx';
import { type Condition, chooseTone, readCondition } from './marks.tsx';

const text = messages.network;
const POLL_MS = 2000;
/** Sizes in em. */
const HEIGHT = 24;
const MIN_LABELLED_RADIUS = 0.75;
/** A block crosses a link in milliseconds, so its way is replayed slowly. */
const HOP_MS = 350;
/** A longer name overflows its circle, rather than become too small to read. */
const FITTED_CHARACTERS = 5;
const MAX_BOLD_EDGES = 100;

interface GraphNode {
  readonly name: string;
  readonly condition: Condition;
  readonly height: number | null;
  /** Index of the branch that it follows; -1: unknown. */
  readonly branch: number;
  readonly isMiner: boolean;
}

interface Graph {
  readonly nodes: readonly GraphNode[];
  readonly edges: readonly Edge[];
  readonly groups: readonly (readonly string[])[];
  /** The newest block of each branch: its miner, and the nodes that have it. */
  readonly blocks: readonly { hash: string; miner: string; holders: ReadonlySet<string> }[];
}

export function TestnetGraph({ network }: { network: LabNetwork }) {
  const { nodes, branches } = network;
  const guests = nameGuests(network);
  const groups = network.groups.map((group) => [
    ...group,
    ...guests.flatMap((guest) => (group.includes(guest.nodes[0]!) ? guest.name : [])),
  ]);

  const names = new Map([...nodes, ...guests].map(({ peerId, name }) => [peerId, name]));
  const edges = nodes.flatMap(({ name, peers }) =>
    peers.map(({ peerId, mesh }) => ({ a: name, b: names.get(peerId) ?? '', mesh })),
  );
  const inGroup = edges.filter(({ a, b }) => groups.some((group) => group.includes(a) && group.includes(b)));

  const followed = branches.filter(({ dropped }) => !dropped);
  const blocks = followed.flatMap(({ blocks: [tip] }) => {
    const miner = nodes.find(({ member }) => member === tip!.author);
    const holders = new Set(nodes.filter(({ hash }) => hash === tip!.hash).map(({ name }) => name));
    return miner === undefined ? [] : [{ hash: tip!.hash, miner: miner.name, holders }];
  });

  const drawn = nodes.map(
    (node): GraphNode => ({
      name: node.name,
      condition: readCondition(node),
      height: node.height,
      branch: followed.findIndex((branch) => branch.nodes.includes(node.name)),
      isMiner: node.roles.includes('miner'),
    }),
  );
  for (const { name } of guests)
    drawn.push({ name, condition: 'up', height: null, branch: -1, isMiner: false });

  return <Picture graph={{ nodes: drawn, edges: unique(inGroup), groups, blocks }} note={text.spread} />;
}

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
        return <Picture graph={{ nodes, edges, groups: [names], blocks: [] }} note={text.noTestnet} />;
      }}
    </Await>
  );
}

function Picture({ graph, note }: { graph: Graph; note: string }) {
  const { nodes, edges, groups, blocks } = graph;
  const { ref, size } = useSize<HTMLDivElement>();
  const { width, em } = size;
  // Two groups stand side by side, and need less height.
  const height = Math.min(HEIGHT * em, groups.length === 2 ? 0.8 * width : width);

  const apart = nodes.map(({ name }) => name).filter((name) => !groups.some((group) => group.includes(name)));
  const miners = new Set(nodes.filter(({ isMiner }) => isMiner).map(({ name }) => name));
  const { places, frames } = layOutGraph({ groups, apart, miners }, { width, height, em });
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
          {
            title: text.height,
            numeric: true,
            cell: (node) => (node.height === null ? '–' : count(node.height)),
          },
          { title: text.links, numeric: true, cell: ({ name }) => count(countLinks(name)) },
        ]}
      >
        <svg className="peers" width={width} height={height} role="img" aria-label={text.graph}>
          {frames.map((frame, i) => (
            <g key={groups[i]![0]} className="group">
              <rect {...frame} rx={0.6 * em} />
              {groups.length > 1 && (
                <text x={frame.x + 0.6 * em} y={frame.y + 1.3 * em}>
                  {text.groupTitle(groups[i]!.length, groups[i]!.filter((name) => miners.has(name)).length)}
                </text>
              )}
            </g>
          ))}
          <g className={edges.length > MAX_BOLD_EDGES ? 'links many' : 'links'}>
            {edges.map(({ a, b, mesh }) => (
              <path
                key={`${a}|${b}`}
                className={mesh ? 'mesh' : ''}
                d={drawLink(places.get(a)!, places.get(b)!)}
              />
            ))}
            {blocks.map((block) => (
              <Spread key={block.hash} block={block} edges={edges} places={places} />
            ))}
          </g>
          {nodes.map((node) => (
            <NodeMark key={node.name} node={node} place={places.get(node.name)!} em={em} />
          ))}
        </svg>
      </Chart>
    </div>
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

function NodeMark({ node, place: { x, y, radius }, em }: { node: GraphNode; place: Place; em: number }) {
  const { name, condition, branch, isMiner } = node;
  const isLabelled = radius >= MIN_LABELLED_RADIUS * em;
  return (
    <g
      className={`node ${condition} ${chooseTone(branch)}${isMiner ? ' miner' : ''}`}
      transform={`translate(${x},${y})`}
    >
      <circle r={radius} />
      {isLabelled && (
        <text
          style={{ fontSize: Math.min(0.85 * em, (2.7 * radius) / Math.min(FITTED_CHARACTERS, name.length)) }}
        >
          {name}
        </text>
      )}
      {isLabelled && condition !== 'up' && (
        <text className="condition" y={radius + 0.6 * em}>
          {text.states[condition]}
        </text>
      )}
      <title>{`${name}: ${text.states[condition]}`}</title>
    </g>
  );
}
