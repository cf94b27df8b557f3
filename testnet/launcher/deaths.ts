/** Finds the processes of a testnet that have ended without one of its commands, and describes that for its history. */
import { statSync } from 'node:fs';
import { type Action, actionsPath } from '../../node/daemon/testnet-support/actions.ts';
import { listBans } from '../../node/daemon/testnet-support/bans.ts';
import { journalPath } from '../../node/daemon/testnet-support/journal.ts';
import { findSides, listMinorities } from '../../node/daemon/testnet-support/sides.ts';
import { isMarkedPaused, listStopped } from '../../node/daemon/testnet-support/stop-marks.ts';
import { METERS, processFolder } from '../../node/inputs/community/folder.ts';
import { explainExit } from './exits.ts';
import { hasMeters, runningMeters } from './meters.ts';
import { findEnding } from './processes.ts';
import { type NodeProcess, readNodeProcess, runningNodes, type Testnet } from './state.ts';
import { findHandStarted } from './unverified-stop.ts';

export interface Death {
  /** A node, or `meters`. */
  name: string;
  process: NodeProcess;
}

/** A file's time comes from a coarse clock, and may be this much earlier than its last write. */
const FILE_TIME_LAG_MS = 20;

/** The processes that neither run nor were stopped by a command. */
export function listExited({ dir, manifest }: Testnet): string[] {
  const running = runningNodes(dir, manifest);
  const lacksMeters = hasMeters(manifest) && runningMeters(dir) === null;
  const gone = manifest.nodes.filter(({ name }) => !running.has(name));
  if (gone.length === 0 && !lacksMeters) return [];

  // A pause leaves a stop mark too, but does not end a process.
  const stopped = listStopped(dir, gone).filter(
    (name) => !isMarkedPaused(processFolder(dir, name), readNodeProcess(dir, name)?.pid ?? 0),
  );
  const names = gone.map(({ name }) => name).filter((name) => findHandStarted(dir, name) === null);
  return [...names, ...(lacksMeters ? [METERS] : [])].filter((name) => !stopped.includes(name));
}

/** Those of them that were started in this folder. A node that was just added has no process either. */
export function listDeaths(testnet: Testnet): Death[] {
  return listExited(testnet).flatMap((name) => {
    const process = readNodeProcess(testnet.dir, name);
    return process === null ? [] : { name, process };
  });
}

/** The processes that are stopped, paused or dead. */
export function listDown(testnet: Testnet): string[] {
  const dead = listDeaths(testnet).map(({ name }) => name);
  return [...new Set([...listStopped(testnet.dir, testnet.manifest.nodes), ...dead])];
}

/** Whether a stop of the whole testnet, or a save, came after the start of the process, and so explains its end. */
export function wasHalted({ process }: Death, actions: readonly Action[]): boolean {
  return actions.some(
    ({ kind, realMs }) => (kind === 'down' || kind === 'save') && realMs >= process.startedMs,
  );
}

function isRecorded({ name, process }: Death, actions: readonly Action[]): boolean {
  return actions.some(
    ({ kind, nodes, realMs }) => kind === 'exit' && nodes.includes(name) && realMs >= process.startedMs,
  );
}

/**
 * The real time of a death. Only its parent sees it; for anybody else it is the last sign of life. Every command first
 * records the deaths so far, so one that is still unrecorded follows the last action.
 */
function estimateRealMs({ dir }: Testnet, { name, process }: Death): number {
  const seenMs = findEnding(process)?.realMs;
  if (seenMs !== undefined) return seenMs;

  const writtenMs = [journalPath(processFolder(dir, name)), actionsPath(dir)].map(
    (path) => statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0,
  );
  return Math.min(Date.now(), Math.max(process.startedMs, ...writtenMs) + FILE_TIME_LAG_MS);
}

/** Describes those of the deaths that `actions` lacks, oldest first. */
export function describeNewDeaths(
  testnet: Testnet,
  found: readonly Death[],
  actions: readonly Action[],
): Action[] {
  const deaths = found
    .filter((death) => !wasHalted(death, actions) && !isRecorded(death, actions))
    .map((death) => ({ name: death.name, realMs: estimateRealMs(testnet, death) }))
    .sort((a, b) => a.realMs - b.realMs);
  if (deaths.length === 0) return [];

  const down = listDown(testnet);
  const bans = listBans(testnet);
  return deaths.map(({ name, realMs }, i) => {
    const later = new Set(deaths.slice(i + 1).map((death) => death.name));
    const absent = down.filter((each) => !later.has(each));
    const minorities = listMinorities(testnet.manifest, findSides(testnet, absent, bans));
    return { atMs: null, realMs, kind: 'exit', nodes: [name], text: describeExit(testnet, name), minorities };
  });
}

/** One line, to follow the name of a process that has exited. */
export function describeExit({ dir }: Testnet, name: string): string {
  return explainExit(dir, name)?.text ?? 'has no process';
}
