/** A node of the peer graph. On a testnet it is a button that selects the node. */
import type { KeyboardEvent } from 'react';
import { nodes } from '../../messages/nodes.ts';
import { messages } from '../../messages.ts';
import type { GraphNode } from './graph.ts';
import type { Place } from './graph-layout.ts';
import { chooseTone } from './marks.tsx';
import type { Selection } from './selection.ts';

const text = messages.network;
/** In em. */
const MIN_LABELLED_RADIUS = 0.75;
/** A longer name overflows its circle, rather than become too small to read. */
const FITTED_CHARACTERS = 5;
/** In px, between a node and the ring that marks it as selected. */
const RING_GAP = 4;

interface NodeMarkProps {
  node: GraphNode;
  place: Place;
  em: number;
  selection: Selection | undefined;
  /** In a large graph, Tab passes the nodes by, and the search field selects them. */
  isTabStop: boolean;
}

/** What is wrong with a node; undefined if nothing is. */
function describeTrouble({ condition, fault }: GraphNode): string | undefined {
  return condition === 'up' ? fault && nodes.faultMarks[fault] : text.states[condition];
}

/** It repeats the visible words in their order, as voice control needs. */
const describeNode = (node: GraphNode): string => `${node.name}: ${describeTrouble(node) ?? text.states.up}`;

function makeButton(node: GraphNode, selection: Selection, isTabStop: boolean) {
  const { name } = node;
  return {
    role: 'button',
    tabIndex: isTabStop ? 0 : -1,
    'aria-label': describeNode(node),
    'aria-pressed': selection.names.includes(name),
    onClick: () => selection.toggle(name),
    onKeyDown(event: KeyboardEvent) {
      if (event.key === 'Escape') selection.replace([]);
      if (event.key !== 'Enter' && event.key !== ' ') return;

      event.preventDefault();
      selection.toggle(name);
    },
  };
}

/** A running node has close neighbours on its ring, so its fault must fit within its own width. */
function placeTrouble(isRunning: boolean, trouble: string, radius: number, em: number) {
  if (!isRunning) return { y: radius + 0.75 * em };
  return { y: 0.85 * radius, style: { fontSize: Math.min(0.7 * em, (3.8 * radius) / trouble.length) } };
}

export function NodeMark({ node, place: { x, y, radius }, em, selection, isTabStop }: NodeMarkProps) {
  const { name, condition, branch, isMiner } = node;
  const trouble = describeTrouble(node);
  const isLabelled = radius >= MIN_LABELLED_RADIUS * em;
  const fontSize = Math.min(0.85 * em, (2.7 * radius) / Math.min(FITTED_CHARACTERS, name.length));

  return (
    <g
      className={`node ${condition} ${chooseTone(branch)}${isMiner ? ' miner' : ''}`}
      transform={`translate(${x},${y})`}
      {...(selection && makeButton(node, selection, isTabStop))}
    >
      <title>{describeNode(node)}</title>
      <circle className="halo" r={radius + (isLabelled ? RING_GAP : RING_GAP / 2)} />
      <circle r={radius} />
      {isLabelled && <text style={{ fontSize }}>{name}</text>}{' '}
      {isLabelled && trouble !== undefined && (
        <text className="condition" {...placeTrouble(condition === 'up', trouble, radius, em)}>
          {trouble}
        </text>
      )}
    </g>
  );
}
