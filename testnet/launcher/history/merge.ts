/** Puts the events of all nodes in order, and makes one event of the same on several nodes. */
import type { Stamp } from '../../../node/daemon/testnet-support/journal.ts';
import type { TestnetEvent } from './events.ts';
import { sortNames } from './names.ts';
import { compareStamps } from './sources.ts';

/** An event as one file has it. */
export interface Sighting {
  /** `order` is that of a journal's entry. */
  readonly stamp: Stamp & { order?: number };
  readonly nodes: readonly string[];
  /** Equal for the same event on other nodes. */
  readonly key: string;
  /** It joins an earlier one only this soon after. Default: `SPREAD_MS`. */
  readonly withinMs?: number;
  /** Of those that are merged, the one with the most detail gives the content. */
  readonly detail?: number;
  readonly content: Omit<TestnetEvent, 'atMs' | 'lastAtMs' | 'nodes'>;
}

/** The time that nodes may take to reconnect and hear the same news. */
const SPREAD_MS = 30_000;

/** What somebody did to the network. Nothing that follows it is merged into a line before it. */
const ACTIONS: readonly TestnetEvent['type'][] = ['fault', 'faultEnded', 'start', 'stop', 'save'];

interface Group {
  readonly place: number;
  readonly atMs: number;
  lastAtMs: number;
  readonly nodes: Set<string>;
  best: Sighting;
}

function canJoin(group: Group, { stamp, nodes, withinMs = SPREAD_MS }: Sighting): boolean {
  const isNew = nodes.length > 0 && nodes.every((node) => !group.nodes.has(node));
  return isNew && stamp.atMs - group.lastAtMs <= withinMs;
}

/** Stamps are equal where a journal has no real times, or a clock was set back. */
function compareSightings({ stamp: a }: Sighting, { stamp: b }: Sighting): number {
  return compareStamps(a, b) || (a.order ?? 0) - (b.order ?? 0);
}

/** The sightings of one entry keep their order. */
export function mergeSightings(sightings: readonly Sighting[]): TestnetEvent[] {
  const groups: Group[] = [];
  const open = new Map<string, Group>();
  const lastPlaces = new Map<string, number>();
  let lastActionKey = '';

  for (const sighting of sightings.toSorted(compareSightings)) {
    const { stamp, nodes, key, detail = 0, content } = sighting;
    let group = open.get(key);

    // What a node tells of finality, a transaction or a block must not join a line above the last that it told of it.
    const subject = content.finalHeight === undefined ? (content.id ?? content.block?.hash) : 'finality';
    const minPlace = subject === undefined ? 0 : (lastPlaces.get(`${nodes[0]} ${subject}`) ?? 0);

    if (group === undefined || group.place < minPlace || !canJoin(group, sighting)) {
      if (ACTIONS.includes(content.type)) {
        open.clear();
        lastActionKey = key;
      }
      // A write between two kills must stay between them.
      if (content.type === 'accepted') open.delete(lastActionKey);

      group = {
        place: groups.length,
        atMs: stamp.atMs,
        lastAtMs: stamp.atMs,
        nodes: new Set(),
        best: sighting,
      };
      groups.push(group);
      open.set(key, group);
    }

    lastPlaces.set(`${nodes[0]} ${subject}`, group.place);
    group.lastAtMs = stamp.atMs;
    for (const node of nodes) group.nodes.add(node);
    if (detail > (group.best.detail ?? 0)) group.best = sighting;
  }

  return groups.map(({ atMs, lastAtMs, nodes, best: { content } }) => {
    const { type, ...rest } = content;
    return { atMs, lastAtMs, type, nodes: sortNames(nodes), ...rest };
  });
}
