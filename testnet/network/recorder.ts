/** Records what is done to a testnet, for its history. */

import { existsSync } from 'node:fs';
import { callOf } from '../../node/daemon/rpc/client-pool.ts';
import {
  type Action,
  actionsPath,
  appendAction,
  readActions,
} from '../../node/daemon/testnet-support/actions.ts';
import { faultsPath } from '../../node/daemon/testnet-support/faults-file.ts';
import { readRealMs } from '../../node/daemon/testnet-support/journal.ts';
import { readPacedMark, refuseSaved } from '../../node/daemon/testnet-support/paced-file.ts';
import { listMinorities } from '../../node/daemon/testnet-support/sides.ts';
import { WattmeshError } from '../../node/platform/util/errors.ts';
import { ignoreFailure } from '../checks/patient-call.ts';
import { type Death, describeNewDeaths, listDeaths, wasHalted } from '../launcher/deaths.ts';
import { awaitEnding } from '../launcher/processes.ts';
import { runningNodes, type Testnet } from '../launcher/state.ts';
import { listRunning, type NetworkParts } from './parts.ts';
import { listSides } from './sides.ts';

const ANSWER_LIMIT_MS = 1000;

type Deed = Pick<Action, 'kind' | 'nodes' | 'text'>;

/** A command that owns no testnet has no clock. */
interface Actor {
  readonly testnet: Testnet;
  readonly clock?: NetworkParts['clock'];
  readonly start: Pick<NetworkParts['start'], 'onNote'>;
}

/** What happened to a node, by the action of its event. These need no more words, and so can share a line. */
const RESULTS: Readonly<Record<string, string>> = {
  kill: 'killed',
  stop: 'stopped',
  start: 'started',
  pause: 'paused',
  resume: 'resumed',
  corrupt: 'stopped, and its database corrupted',
  'start mining on': 'mining started',
  'stop mining on': 'mining stopped',
};

export interface FaultEvent {
  /** The kind of a new fault; null when one ends. `exit`: a process was found to have ended by itself. */
  fault: string | null;
  text: string;
  node?: string;
  /** What was done to `node`, such as `kill`, if that says all that a short label needs. */
  action?: string;
}

export function describeFault({ fault, text, node, action = '' }: FaultEvent): Deed {
  const end = action === 'start' ? 'start' : 'end';
  const kind = fault === null || fault === 'mining-on' ? end : fault;

  const result = RESULTS[action];
  return result === undefined ? { kind, nodes: [], text } : { kind, nodes: [node!], text: result };
}

/**
 * Reads the chain's time. A command asks a node for it where that clock may stand. Otherwise the result is null, and
 * the history finds the time from the journals.
 */
async function readChainMs({ testnet, clock }: Actor): Promise<number | null> {
  if (clock?.pacer !== undefined) return Math.floor(clock.nowMs());

  const [node] = readPacedMark(testnet.dir) === null ? [] : listRunning(testnet);
  if (node === undefined) return null;

  const call = callOf({ url: node.url, timeoutMs: ANSWER_LIMIT_MS });
  return (await call('node_info', {}).catch(ignoreFailure))?.pacedClock?.nowMs ?? null;
}

/** A failed write only gives a note. */
function tryRecording({ start }: Actor, what: string, write: () => void): void {
  try {
    write();
  } catch (error) {
    if (!(error instanceof WattmeshError) && (error as NodeJS.ErrnoException).syscall === undefined)
      throw error;
    start.onNote?.(`the testnet's history will lack ${what}: ${(error as Error).message}`);
  }
}

/** A testnet of an earlier release has no such file. */
function readStoredActions({ dir }: Testnet): Action[] {
  return existsSync(actionsPath(dir)) ? readActions(dir).actions : [];
}

/** Records the deaths that the history lacks. Returns all processes that are dead, and were not stopped with the testnet. */
export async function recordDeaths(parts: Actor): Promise<Death[]> {
  const { testnet } = parts;
  const deaths = listDeaths(testnet);
  if (deaths.length === 0) return [];

  await Promise.all(deaths.map(({ process }) => awaitEnding(process)));
  const actions = readStoredActions(testnet);
  tryRecording(parts, 'an exit', () => {
    for (const action of describeNewDeaths(testnet, deaths, actions)) appendAction(testnet.dir, action);
  });
  return deaths.filter((death) => !wasHalted(death, actions));
}

/**
 * Takes the time of an action that is about to begin, because its effects may come before it has ended. Returns the
 * function that records it. Throws USAGE for a saved testnet.
 */
export async function beginAction(parts: Actor): Promise<(deed: Deed) => void> {
  const { testnet } = parts;
  refuseSaved(testnet.dir);
  await recordDeaths(parts);

  const stamp = { atMs: await readChainMs(parts), realMs: readRealMs() };

  return (action) =>
    tryRecording(parts, `"${action.text}"`, () => {
      // No fault outlasts a stop of the whole testnet.
      const isHalt = action.kind === 'down' || action.kind === 'save';
      const minorities = isHalt ? [] : listMinorities(testnet.manifest, listSides(testnet));
      appendAction(testnet.dir, { ...stamp, ...action, minorities });
    });
}

/** Records that all running nodes are about to stop: for good, or for a save. */
export async function recordHalt(parts: Actor, kind: 'down' | 'save'): Promise<void> {
  const nodes = [...runningNodes(parts.testnet.dir, parts.testnet.manifest).keys()];
  const ending = existsSync(faultsPath(parts.testnet.dir)) ? ', which ends all faults' : '';
  const text = kind === 'save' ? 'restarted for a save' : `stopped with the testnet${ending}`;
  if (nodes.length > 0) (await beginAction(parts))({ kind, nodes, text });
  else await recordDeaths(parts);
}
