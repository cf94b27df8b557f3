/** The faults of a testnet, and its nodes' stops and starts. */

import type { Action } from '../../../node/daemon/testnet-support/actions.ts';
import type { Stamp } from '../../../node/daemon/testnet-support/journal.ts';
import { METERS } from '../../../node/inputs/community/folder.ts';
import { formatBuild } from '../../../node/platform/util/version.ts';
import type { TestnetEvent } from './events.ts';
import type { Sighting } from './merge.ts';
import { formatNames } from './names.ts';
import { compareStamps, type Entry, listEntries, type Sources } from './sources.ts';

/** One command acts on its nodes within this time of each other. A start takes longer. */
const SAME_COMMAND_MS = 2000;
const SAME_START_MS = 10_000;

const TYPES: Readonly<Record<string, TestnetEvent['type']>> = {
  end: 'faultEnded',
  start: 'start',
  stop: 'stop',
  down: 'stop',
  remove: 'stop',
  save: 'save',
};

/** The kinds of action after which their nodes do not run. */
const STOPS = ['kill', 'stop', 'corrupt', 'exit', 'down', 'remove', 'save'];

/** What is known of each node: `running`, `earlier` while an earlier release runs it, or the action that stopped it. */
type States = Map<string, string>;

const isUp = (state: string | undefined): boolean => state === 'running' || state === 'earlier';

function describeAction(action: Action & Stamp, nodes: readonly string[]): Sighting {
  const { kind } = action;
  const type = TYPES[kind] ?? 'fault';
  const text = action.text.replace(/\w+(?:,\w+){2,}/g, (list) => formatNames(list.split(',')));
  const content = { type, text, ...(type === 'fault' && { fault: kind }) };
  return { stamp: action, nodes, key: `${kind} ${text}`, withinMs: SAME_COMMAND_MS, content };
}

function onAction(states: States, action: Action & Stamp): Sighting[] {
  const { kind, nodes } = action;

  // A node's own journal has its start, however it was started.
  if (kind === 'start' && !nodes.includes(METERS)) return [];

  // Two commands may find one exit. Earlier releases also took a stop of the whole testnet for one.
  if (kind === 'exit' && nodes.every((node) => ['exit', 'down'].includes(states.get(node)!))) return [];

  const sightings: Sighting[] = [];
  if (kind === 'down') {
    const gone = [...states].flatMap(([node, state]) =>
      state === 'running' && !nodes.includes(node) ? node : [],
    );
    if (gone.length > 0)
      sightings.push(describeAction({ ...action, kind: 'exit', text: 'had exited' }, gone));
    for (const node of gone) states.set(node, 'exit');
  }

  // The meters keep no journal that would tell of their start.
  if (kind === 'start') states.delete(METERS);
  if (STOPS.includes(kind)) for (const node of nodes) states.set(node, kind);
  return [...sightings, describeAction(action, nodes)];
}

/** Notes the build of a node's start. Returns the words for it, if its last start was on another. */
function describeNewBuild(builds: Map<string, string>, node: string, entry: Entry<'started'>): string {
  const { version, build } = entry;
  if (version === undefined) return '';

  const before = builds.get(node);
  const now = formatBuild({ version, build });
  builds.set(node, now);
  return before === undefined || before === now ? '' : ` on build ${now}`;
}

function onStart(states: States, node: string, entry: Entry<'started'>, onBuild: string): Sighting[] {
  const before = states.get(node);
  states.set(node, entry.realMs === 0 ? 'earlier' : 'running');
  if (entry.isAfterSave && before === 'save') return [];

  const isUnexplained = before === 'running' && !entry.isAfterSave;
  const content = entry.isAfterSave
    ? ({ type: 'save', text: 'restarted after a save' } as const)
    : ({
        type: 'start',
        text: isUnexplained
          ? `started again${onBuild}; no testnet command had stopped it`
          : `started${onBuild}`,
      } as const);

  // A large testnet takes its time to come up.
  const isLaunch = entry.isAfterSave || before === 'down' || (before === undefined && !node.startsWith('x'));
  const withinMs = isLaunch ? Number.POSITIVE_INFINITY : SAME_START_MS;
  return [{ stamp: entry, nodes: [node], key: content.text, withinMs, content }];
}

/** Also lists the nodes that do not run at the end. */
export function listLifecycle(sources: Sources): { sightings: Sighting[]; stopped: string[] } {
  const states: States = new Map();
  const builds = new Map<string, string>();
  const steps = [
    ...sources.actions.map((action) => ({ stamp: action, take: () => onAction(states, action) })),
    ...[...listEntries(sources, 'started')].map(([node, entry]) => ({
      stamp: entry,
      take: () => onStart(states, node, entry, describeNewBuild(builds, node, entry)),
    })),
  ];

  const sightings = steps.sort((a, b) => compareStamps(a.stamp, b.stamp)).flatMap(({ take }) => take());
  return { sightings, stopped: [...states].flatMap(([node, state]) => (isUp(state) ? [] : node)) };
}
