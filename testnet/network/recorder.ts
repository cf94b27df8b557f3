/** Records what is done to a testnet, for its history. */

import { existsSync } from 'node:fs';
import { callOf } from '../../node/daemon/rpc/client-pool.ts';
import { faultsPath } from '../../node/daemon/testnet-support/faults-file.ts';
import { readRealMs } from '../../node/daemon/testnet-support/journal.ts';
import { readPacedMark, refuseSaved } from '../../node/daemon/testnet-support/paced-file.ts';
import { listSeats } from '../../node/daemon/testnet-support/seats.ts';
import { WattmeshError } from '../../node/platform/util/errors.ts';
import { ignoreFailure } from '../checks/patient-call.ts';
import { type Action, appendAction } from '../launcher/history/record.ts';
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

  const result = fault === 'exit' ? 'had exited' : RESULTS[action];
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

function listMinorities(testnet: Testnet): Action['minorities'] {
  const { seated, quorum } = listSeats(testnet.manifest);

  return listSides(testnet)
    .map((side) => ({ nodes: side, miners: side.filter((name) => seated.includes(name)).length, quorum }))
    .filter(({ nodes, miners }) => nodes.length > 0 && miners < quorum);
}

/**
 * Takes the time of an action that is about to begin, because its effects may come before it has ended. Returns the
 * function that records it. A failed write only gives a note. Throws USAGE for a saved testnet.
 */
export async function beginAction(parts: Actor): Promise<(deed: Deed) => void> {
  const { testnet, start } = parts;
  refuseSaved(testnet.dir);

  const stamp = { atMs: await readChainMs(parts), realMs: readRealMs() };

  return (action) => {
    try {
      // No fault outlasts a stop of the whole testnet.
      const minorities = action.kind === 'down' || action.kind === 'save' ? [] : listMinorities(testnet);
      appendAction(testnet.dir, { ...stamp, ...action, minorities });
    } catch (error) {
      if (!(error instanceof WattmeshError) && (error as NodeJS.ErrnoException).syscall === undefined)
        throw error;
      start.onNote?.(`the testnet's history will lack "${action.text}": ${(error as Error).message}`);
    }
  };
}

/** Records that all running nodes are about to stop: for good, or for a save. */
export async function recordHalt(parts: Actor, kind: 'down' | 'save'): Promise<void> {
  const nodes = [...runningNodes(parts.testnet.dir, parts.testnet.manifest).keys()];
  const ending = existsSync(faultsPath(parts.testnet.dir)) ? ', which ends all faults' : '';
  const text = kind === 'save' ? 'restarted for a save' : `stopped with the testnet${ending}`;
  if (nodes.length > 0) (await beginAction(parts))({ kind, nodes, text });
}
