/** Injects faults into a testnet's processes, and remembers them so that they can be undone. */

import { existsSync } from 'node:fs';
import { isDeepStrictEqual } from 'node:util';
import pRetry from 'p-retry';
import { type Ban, describeBans } from '../../node/daemon/testnet-support/ban-links.ts';
import { type Faults, faultsPath, readFaults } from '../../node/daemon/testnet-support/faults-file.ts';
import { listLocalTestnet } from '../../node/daemon/testnet-support/listing.ts';
import {
  clearCorruptionMark,
  clearStopMark,
  listStopped,
  markCorrupted,
  markStopped,
} from '../../node/daemon/testnet-support/stop-marks.ts';
import { METERS, processFolder } from '../../node/inputs/community/folder.ts';
import { hasCode, WattmeshError } from '../../node/platform/util/errors.ts';
import { liftAutomaticBans } from '../launcher/bans.ts';
import { adminCall, killNode, notRunningError, shutDownNode } from '../launcher/control.ts';
import { type Death, describeExit, listDeaths, listExited } from '../launcher/deaths.ts';
import { runningMeters } from '../launcher/meters.ts';
import type { ProcessRecord } from '../launcher/processes.ts';
import { restartNode } from '../launcher/restart.ts';
import { runningNodes, type Testnet } from '../launcher/state.ts';
import { STOP_GRACE_MS } from '../launcher/up.ts';
import { corruptFiles, type Flip, moveDatabaseAway } from './corrupt.ts';
import * as faults from './faults.ts';
import { listRunning, type NetworkParts } from './parts.ts';
import { beginAction, describeFault, type FaultEvent, recordDeaths } from './recorder.ts';
import { listSplittingBans } from './sides.ts';

/** A port may linger for a moment after its process. */
const PORT_LIMIT_MS = 5000;
/** A node that is syncing on a busy machine can take longer than one call's timeout. */
const ANSWER_LIMIT_MS = 120_000;
const RETRY_MS = 250;

export interface Healed {
  silent: string[];
  /** Those of the owners, and the automatic ones of silent nodes. */
  remainingBans: readonly Ban[];
}

interface StartChoices {
  /** Moves away a database that the node reports as unusable. */
  resync?: boolean;
  /** The checkout or package that the node runs from, until the testnet stops. */
  build?: string | undefined;
}

/** Names are the nodes' own; `kill` and `start` also take `meters`. Throws NODE_NOT_RUNNING, NODE_RUNNING, NODE_SHARED. */
export interface Injector {
  kill(name: string): Promise<ProcessRecord>;
  /** Shuts a node down cleanly. */
  stop(name: string): Promise<void>;
  /** Lifts the automatic bans of the node, and returns its address. */
  start(name: string, choices?: StartChoices): Promise<string>;
  pause(name: string): Promise<void>;
  resume(name: string): Promise<void>;
  /** Stops the node if it runs, and flips bits of its database. */
  corrupt(name: string, options: { seed: bigint; count: number }): Promise<Flip[]>;
  setMining(name: string, isOn: boolean): Promise<unknown>;
  partition(
    sets: readonly (readonly string[])[],
    options: { oneWay: boolean },
  ): Promise<faults.ImposedFaults>;
  connect(links: readonly (readonly string[])[]): Promise<faults.ImposedFaults>;
  /** Removes the link faults, and the automatic bans between the testnet's nodes. */
  heal(): Promise<Healed>;
  slow(name: string, slowness: faults.Slowness): Promise<void>;
  throttle(name: string, kbitPerSecond: number): Promise<void>;
  blackHole(name: string): Promise<void>;
  skew(name: string, skewMs: number): Promise<void>;
  /** Records and reports the processes that have died since the last call. */
  noteDeaths(): Promise<void>;
  /** Keeps trying to send the stored faults to nodes that did not respond. */
  insist(names: readonly string[]): Promise<void>;
  /** Has `undo` restart a node that runs with a temporary setting. */
  restartOnUndo(name: string): void;
  /** Whether a fault of this injector, or of anybody else, is still in effect. */
  isActive(): boolean;
  /** Removes this injector's faults, and brings back those that it replaced. Ignores an interruption. */
  undo(): Promise<void>;
}

interface State extends NetworkParts {
  onEvent(event: FaultEvent): void;
  /** What this injector has done to each node, and not undone. */
  down: Set<string>;
  paused: Set<string>;
  idle: Set<string>;
  altered: Set<string>;
  changes: { before: Faults; after: Faults }[];
  /** The start time of each node's last process whose death was reported. */
  reportedDeaths: Map<string, number>;
}

async function noteDeaths(state: State): Promise<void> {
  const { testnet, reportedDeaths } = state;
  const isNew = ({ name, process }: Death): boolean => reportedDeaths.get(name) !== process.startedMs;
  if (!listDeaths(testnet).some(isNew)) return;

  const deaths = (await recordDeaths(state)).filter(isNew);
  for (const { name, process } of deaths) {
    reportedDeaths.set(name, process.startedMs);
    state.paused.delete(name);
    state.idle.delete(name);
    state.onEvent({
      fault: 'exit',
      text: `${name} ${describeExit(testnet, name)}`,
      node: name,
      action: 'exit of',
    });
  }

  // A dead node may have been the only way round a cut.
  if (deaths.length > 0) await updateCutOff(testnet, [], 'left');
}

/** Call it before a fault begins or ends. Returns the function that then records and reports it. */
async function prepareReport(state: State): Promise<(event: FaultEvent) => void> {
  await noteDeaths(state);
  const record = await beginAction(state);
  return (event) => {
    record(describeFault(event));
    state.onEvent(event);
  };
}

function retry<T>(state: State, code: 'PORT_BUSY' | 'RPC_TIMEOUT', act: () => Promise<T>): Promise<T> {
  return pRetry(act, {
    retries: Infinity,
    factor: 1,
    minTimeout: RETRY_MS,
    maxRetryTime: code === 'PORT_BUSY' ? PORT_LIMIT_MS : ANSWER_LIMIT_MS,
    shouldRetry: ({ error }) => hasCode(error, code),
    // The `signal` option would also discard a success, which must be recorded to be undone.
    onFailedAttempt: () => state.start.signal.throwIfAborted(),
  });
}

export function hasProcess({ dir, manifest }: Testnet, name: string): boolean {
  return name === METERS ? runningMeters(dir) !== null : runningNodes(dir, manifest).has(name);
}

/** Tells the nodes that a stop has cut off, or a start has joined again, so that they record it as their own fault. */
async function updateCutOff(
  testnet: Testnet,
  before: readonly string[],
  change: 'left' | 'returned',
): Promise<void> {
  const after = faults.listCutOff(testnet);
  const [more, fewer] = change === 'left' ? [after, before] : [before, after];
  const changed = more.filter((name) => !fewer.includes(name));
  if (changed.length > 0) await faults.imposeEverywhere(testnet, changed);
}

/** The mark comes first, so that nobody takes the exit for a crash. */
async function prepareStop({ testnet, down, paused, idle }: State, name: string): Promise<void> {
  if (!hasProcess(testnet, name)) throw notRunningError(name);

  const cutOff = faults.listCutOff(testnet);
  markStopped(processFolder(testnet.dir, name));
  down.add(name);
  paused.delete(name);
  idle.delete(name);
  await updateCutOff(testnet, cutOff, 'left');
}

async function stopNode(state: State, name: string): Promise<void> {
  await prepareStop(state, name);
  await shutDownNode(state.testnet, name, STOP_GRACE_MS);
}

async function startNode(state: State, name: string, { resync, build }: StartChoices = {}): Promise<string> {
  const { testnet } = state;
  const report = await prepareReport(state);
  const folder = processFolder(testnet.dir, name);

  const cutOff = faults.listCutOff(testnet);
  const launch = (): Promise<string> =>
    retry(state, 'PORT_BUSY', () => restartNode(testnet, name, state.start, build));
  const url = await launch().catch(async (error: unknown) => {
    const isDamaged =
      error instanceof WattmeshError && String(error.details.logLines).includes('STORE_DAMAGED');
    if (!resync || !isDamaged) throw error;

    report({
      fault: null,
      text: `${name} reported an unusable database; moved to ${moveDatabaseAway(testnet, name)}`,
    });

    // The node has now recorded its loss, and its new database has no damage.
    const restarted = await launch();
    clearCorruptionMark(folder);
    return restarted;
  });

  clearStopMark(folder);
  state.down.delete(name);

  const { links, skewsMs } = readFaults(testnet.dir);
  if (name in links || name in skewsMs) await insist(state, [name]);
  await updateCutOff(testnet, cutOff, 'returned');
  // Only now does the node count towards a quorum.
  (await prepareReport(state))({ fault: null, text: `start ${name}`, node: name, action: 'start' });
  return url;
}

async function insist(state: State, names: readonly string[]): Promise<void> {
  for (const { name } of listRunning(state.testnet)) {
    if (names.includes(name))
      await retry(state, 'RPC_TIMEOUT', () => faults.imposeFaults(state.testnet, name));
  }
}

function createProcessFaults(
  state: State,
): Pick<Injector, 'kill' | 'stop' | 'start' | 'pause' | 'resume' | 'corrupt' | 'setMining'> {
  const { testnet, paused, idle } = state;

  return {
    async kill(node) {
      const report = await prepareReport(state);
      await prepareStop(state, node);
      const record = await killNode(testnet, node);
      report({ fault: 'kill', text: `kill ${node}`, node, action: 'kill' });
      return record;
    },
    async stop(node) {
      const report = await prepareReport(state);
      await stopNode(state, node);
      report({ fault: 'stop', text: `stop ${node}`, node, action: 'stop' });
    },
    start: (node, choices) => startNode(state, node, choices),
    async pause(node) {
      const report = await prepareReport(state);
      const wasRunning = listRunning(testnet).some(({ name }) => name === node);
      const cutOff = faults.listCutOff(testnet);
      faults.pauseNode(testnet, node);
      if (wasRunning) paused.add(node);
      await faults.waitForPause(testnet, node);
      await updateCutOff(testnet, cutOff, 'left');
      report({ fault: 'pause', text: `pause ${node}`, node, action: 'pause' });
    },
    async resume(node) {
      const report = await prepareReport(state);
      paused.delete(node);
      const cutOff = faults.listCutOff(testnet);
      await retry(state, 'RPC_TIMEOUT', () => faults.resumeNode(testnet, node));
      await updateCutOff(testnet, cutOff, 'returned');
      report({ fault: null, text: `resume ${node}`, node, action: 'resume' });
    },
    async corrupt(node, options) {
      const report = await prepareReport(state);
      if (hasProcess(testnet, node)) await stopNode(state, node);
      const flips = corruptFiles(testnet, node, options);
      markCorrupted(processFolder(testnet.dir, node));

      const places = flips.map(({ file, offset }) => `${file}@${offset}`).join(' ');
      report({ fault: 'corrupt', text: `corrupt ${node}: ${places}`, node, action: 'corrupt' });
      return flips;
    },
    async setMining(node, isOn) {
      const report = await prepareReport(state);
      const call = adminCall(testnet, node);
      const result = await retry(state, 'RPC_TIMEOUT', async () => {
        if (!isOn && (await call('mining_getInfo', {})).enabled) idle.add(node);
        return call(isOn ? 'mining_start' : 'mining_stop', {});
      });
      if (isOn) idle.delete(node);

      const action = `${isOn ? 'start' : 'stop'} mining on`;
      report({ fault: isOn ? 'mining-on' : 'mining-off', text: `${action} ${node}`, node, action });
      return result;
    },
  };
}

function createStoredFaults(
  state: State,
): Pick<Injector, 'partition' | 'connect' | 'heal' | 'slow' | 'throttle' | 'blackHole' | 'skew'> {
  const { testnet } = state;

  /**
   * Runs `act`, and records how it changed the faults file. `act` stores its change before it waits for the nodes, so
   * nobody else's change is taken for its own.
   */
  const track = <T>(act: () => Promise<T>): Promise<T> => {
    const before = readFaults(testnet.dir);
    const result = act();
    const after = readFaults(testnet.dir);
    if (!isDeepStrictEqual(before, after)) state.changes.push({ before, after });
    return result;
  };

  return {
    async partition(sets, { oneWay }) {
      const report = await prepareReport(state);
      const imposed = await track(() => faults.partition(testnet, sets, { oneWay }));
      const sides = imposed.sets.map((set) => set.join(',')).join(' | ');
      report({
        fault: oneWay ? 'one-way' : 'partition',
        text: `${oneWay ? 'one-way ' : ''}partition ${sides}`,
      });
      return imposed;
    },
    async connect(links) {
      const report = await prepareReport(state);
      const imposed = await track(() => faults.connect(testnet, links));
      report({ fault: 'topology', text: `connect only ${links.map((link) => link.join(',')).join(' ')}` });
      return imposed;
    },
    async heal() {
      const report = await prepareReport(state);
      const [{ silent }] = await Promise.all([
        track(() => faults.healLinks(testnet)),
        liftAutomaticBans(
          testnet,
          testnet.manifest.nodes.map(({ name }) => name),
        ),
      ]);

      const remainingBans = listLocalTestnet(testnet.dir).faults.bans;
      report({ fault: null, text: ['heal', ...describeBans(remainingBans)].join('; still in force: ') });
      return { silent, remainingBans };
    },
    async slow(node, slowness) {
      const report = await prepareReport(state);
      await retry(state, 'RPC_TIMEOUT', () => track(() => faults.slowNode(testnet, node, slowness)));
      report({ fault: 'slow', text: `slow ${node} ${slowness.delayMs} ms +- ${slowness.jitterMs} ms` });
    },
    async throttle(node, kbitPerSecond) {
      const report = await prepareReport(state);
      await retry(state, 'RPC_TIMEOUT', () => track(() => faults.throttleNode(testnet, node, kbitPerSecond)));
      report({ fault: 'throttle', text: `throttle ${node} to ${kbitPerSecond} kbit/s` });
    },
    async blackHole(node) {
      const report = await prepareReport(state);
      await retry(state, 'RPC_TIMEOUT', () => track(() => faults.blackHoleNode(testnet, node)));
      report({ fault: 'black-hole', text: `black hole at ${node}`, node, action: 'black hole at' });
    },
    async skew(node, skewMs) {
      const report = await prepareReport(state);
      await retry(state, 'RPC_TIMEOUT', () => track(() => faults.skewNode(testnet, node, skewMs)));
      report({ fault: skewMs === 0 ? null : 'skew', text: `skew ${node} ${skewMs} ms` });
    },
  };
}

async function revertStoredFaults(state: State): Promise<void> {
  const before = readFaults(state.testnet.dir);
  const record = await beginAction(state);
  const silent = await faults.revertChanges(state.testnet, state.changes.splice(0));

  if (!isDeepStrictEqual(before, readFaults(state.testnet.dir)))
    record({ kind: 'end', nodes: [], text: "the scenario's link faults and skews are undone" });
  await insist(state, silent);
}

/** Tries everything, and then throws the first error. */
async function undoFaults(interrupted: State): Promise<void> {
  const state = { ...interrupted, start: { ...interrupted.start, signal: new AbortController().signal } };
  const { testnet, changes, paused, down, idle } = state;
  const { resume, start, setMining } = createProcessFaults(state);
  const runs = (name: string): boolean => hasProcess(testnet, name);

  await Promise.all([...state.altered].filter(runs).map((name) => stopNode(state, name)));
  const results = await Promise.allSettled([
    ...[...paused].filter(runs).map(resume),
    changes.length > 0 && revertStoredFaults(state),
    ...[...idle].filter(runs).map((name) => setMining(name, true)),
    ...[...down].filter((name) => !runs(name)).map((name) => start(name, { resync: true })),
  ]);
  for (const result of results) if (result.status === 'rejected') throw result.reason;
}

export function createInjector(parts: NetworkParts, onEvent: (event: FaultEvent) => void): Injector {
  const { testnet } = parts;
  const state: State = {
    ...parts,
    onEvent,
    down: new Set(),
    paused: new Set(),
    idle: new Set(),
    altered: new Set(),
    changes: [],
    reportedDeaths: new Map(),
  };
  return {
    ...createProcessFaults(state),
    ...createStoredFaults(state),
    noteDeaths: () => noteDeaths(state),
    insist: (names) => insist(state, names),
    restartOnUndo: (name) => void state.altered.add(name),
    isActive: () =>
      state.idle.size > 0 ||
      existsSync(faultsPath(testnet.dir)) ||
      listSplittingBans(testnet).length > 0 ||
      [...listStopped(testnet.dir, testnet.manifest.nodes), ...listExited(testnet)].length > 0,
    undo: () => undoFaults(state),
  };
}
