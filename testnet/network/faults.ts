/** Fault injection for a running testnet. Active faults are stored in `faults.json` to survive a restart. */

import { rmSync } from 'node:fs';
import { isDeepStrictEqual } from 'node:util';
import {
  BYPASSED,
  type Faults,
  faultsPath,
  isGuestRule,
  RULE_NAMES,
  type RuleName,
  readFaults,
} from '../../node/daemon/testnet-support/faults-file.ts';
import { readProcessState } from '../../node/daemon/testnet-support/listing.ts';
import { clearStopMark, listStopped, markPaused } from '../../node/daemon/testnet-support/stop-marks.ts';
import { nodeFolder } from '../../node/inputs/community/folder.ts';
import type { Manifest } from '../../node/inputs/community/manifest.ts';
import { writeFileAtomic } from '../../node/platform/files/atomic-write.ts';
import { requireFolder } from '../../node/platform/files/folder-watch.ts';
import { ANY_PEER, EXCEPT, type LinkRule } from '../../node/platform/p2p/faults/link-rules.ts';
import { WattmeshError } from '../../node/platform/util/errors.ts';
import { usageError } from '../../node/platform/util/usage-error.ts';
import { adminCall, isSilence, notRunningError, sharersOf } from '../launcher/control.ts';
import { listDown } from '../launcher/deaths.ts';
import { requireNode } from '../launcher/locate.ts';
import { guardPaused } from '../launcher/pause-guard.ts';
import { type ProcessRecord, signalProcess, waitForExit } from '../launcher/processes.ts';
import { livingSupervisor, readNodeProcess, runningNodes, type Testnet } from '../launcher/state.ts';
import { listConnected, listSides, readPeerId } from './sides.ts';

export const MAX_DELAY_MS = 60_000;
export const MAX_SKEW_MS = 86_400_000;

const PAUSE_LIMIT_MS = 10_000;

function writeFaults(dir: string, faults: Faults): void {
  requireFolder(dir);

  const isEmpty = Object.keys(faults.links).length === 0 && Object.keys(faults.skewsMs).length === 0;
  if (isEmpty) rmSync(faultsPath(dir), { force: true });
  else writeFileAtomic(faultsPath(dir), `${JSON.stringify(faults, null, 2)}\n`);
}

/** Sends a running node its active faults. A cut that does not part it from a miner says so, because it excuses no loss. */
export async function imposeFaults(
  testnet: Testnet,
  name: string,
  connected = listConnected(testnet),
): Promise<void> {
  const { links, skewsMs } = readFaults(testnet.dir);
  const rules = (links[name] ?? []).map((rule) =>
    rule.drop && !isGuestRule(rule) && connected.includes(name)
      ? { ...rule, name: `${rule.name}${BYPASSED}` }
      : rule,
  );

  const call = adminCall(testnet, name);
  await call('dev_setLinks', { rules });
  await call('dev_setClockSkew', { skewMs: skewsMs[name] ?? 0 });
}

/** The nodes that have a cut, and no way round it to every miner that runs. */
export function listCutOff(testnet: Testnet): string[] {
  const cut = Object.entries(readFaults(testnet.dir).links).filter(([, rules]) =>
    rules.some((rule) => rule.drop && !isGuestRule(rule)),
  );
  const connected = cut.length === 0 ? [] : listConnected(testnet);
  const absent = listDown(testnet);
  return cut.flatMap(([name]) => (connected.includes(name) || absent.includes(name) ? [] : name));
}

/** Updates every running node, or only some; returns the unresponsive ones, which are updated on resume or start. */
export async function imposeEverywhere(testnet: Testnet, only?: readonly string[]): Promise<string[]> {
  const running = [...runningNodes(testnet.dir, testnet.manifest).keys()];
  const names = running.filter((name) => only?.includes(name) ?? true);
  const paused = listStopped(testnet.dir, testnet.manifest.nodes);
  const connected = listConnected(testnet);
  const outcomes = await Promise.allSettled(
    names.map((name) => paused.includes(name) || imposeFaults(testnet, name, connected)),
  );

  return names.filter((name, i) => {
    const outcome = outcomes[i]!;
    if (outcome.status === 'fulfilled') return paused.includes(name);
    if (isSilence(outcome.reason)) return true;
    throw outcome.reason;
  });
}

const untouched = { drop: false, swallow: false, delayMs: 0, jitterMs: 0, kbitPerSecond: null };

function setRule(faults: Faults, node: string, name: RuleName, rule: LinkRule | null): void {
  const rest = (faults.links[node] ?? []).filter((known) => known.name !== name);
  if (rule !== null) rest.push({ ...rule, peers: [...rule.peers] });
  if (rest.length > 0) faults.links[node] = rest;
  else delete faults.links[node];
}

function findRule({ links }: Faults, node: string, name: RuleName): LinkRule | null {
  return links[node]?.find((rule) => rule.name === name) ?? null;
}

function setSkew({ skewsMs }: Faults, node: string, skewMs = 0): void {
  if (skewMs === 0) delete skewsMs[node];
  else skewsMs[node] = skewMs;
}

/** Undoes changes, the last first, except where somebody has set another fault since. Returns the silent nodes. */
export function revertChanges(
  testnet: Testnet,
  changes: readonly { before: Faults; after: Faults }[],
): Promise<string[]> {
  const faults = readFaults(testnet.dir);
  for (const { before, after } of changes.toReversed()) {
    for (const { name } of testnet.manifest.nodes) {
      if (faults.skewsMs[name] === after.skewsMs[name]) setSkew(faults, name, before.skewsMs[name]);

      for (const rule of RULE_NAMES) {
        const isUnchanged = isDeepStrictEqual(findRule(faults, name, rule), findRule(after, name, rule));
        if (isUnchanged) setRule(faults, name, rule, findRule(before, name, rule));
      }
    }
  }

  writeFaults(testnet.dir, faults);
  return imposeEverywhere(testnet);
}

/**
 * Keeps guests from bridging a cut. A guest takes no rules, and may arrive later, so the nodes refuse unknown peers: all
 * that a partition parts from the first node, and with chosen links all but the first.
 */
function confineGuests(testnet: Testnet, faults: Faults): void {
  const nodes = testnet.manifest.nodes.map(({ name }) => ({ name, peerId: readPeerId(testnet, name) }));
  const host = nodes[0]!;
  const rule = {
    ...untouched,
    name: 'guests',
    drop: true,
    peers: nodes.map(({ peerId }) => EXCEPT + peerId),
  };
  const isCut = (from: typeof host, to: typeof host) =>
    findRule(faults, from.name, 'partition')?.peers.includes(to.peerId);

  for (const node of nodes) {
    const isClosed =
      isCut(node, host) || isCut(host, node) || findRule(faults, node.name, 'topology') !== null;
    setRule(faults, node.name, 'guests', isClosed && node !== host ? rule : null);
  }
}

/** Keeps a new node from the nodes that `host` is kept from, so that it bridges nothing. False if there is no partition. */
export async function joinSide(testnet: Testnet, name: string, host: string): Promise<boolean> {
  const faults = readFaults(testnet.dir);
  const rules = Object.values(faults.links).flat();
  if (rules.length === 0) return false;

  const hostId = readPeerId(testnet, host);
  const newId = readPeerId(testnet, name);
  for (const { peers } of rules) if (peers.includes(hostId)) peers.push(newId);
  for (const rule of ['partition', 'topology'] as const)
    setRule(faults, name, rule, findRule(faults, host, rule));

  confineGuests(testnet, faults);
  writeFaults(testnet.dir, faults);
  await imposeEverywhere(testnet);
  return rules.some((rule) => rule.name === 'partition');
}

/** The named sets plus one set of all remaining nodes; throws NODE_UNKNOWN, PARTITION_INVALID. */
export function partitionSets(testnet: Testnet, given: readonly (readonly string[])[]): string[][] {
  const named = given.map((set) => set.map((name) => requireNode(testnet, name).name));
  const seen = new Set<string>();
  for (const name of named.flat()) {
    if (seen.has(name)) throw badPartition(`node ${name} appears in two sets`);
    seen.add(name);
  }

  const rest = testnet.manifest.nodes.map(({ name }) => name).filter((name) => !seen.has(name));
  const sets = [...named, rest].filter((set) => set.length > 0);
  if (sets.length < 2) throw badPartition('a partition needs two sides');
  return sets;
}

function badPartition(why: string): WattmeshError {
  return new WattmeshError({
    code: 'PARTITION_INVALID',
    message: why,
    remedy: 'specify node sets: wattmesh testnet partition n01,n02 n03,n04; all others form one more set',
  });
}

/** Splits the nodes into two halves, with the miners divided as evenly as possible. `seated` names the chain's miners. */
export function halves({ nodes }: Manifest, seated?: readonly string[]): string[][] {
  const miners = nodes.filter(({ name, roles }) => seated?.includes(name) ?? roles.includes('miner'));
  const others = nodes.filter((node) => !miners.includes(node));

  const sides: string[][] = [[], []];
  [...miners, ...others].forEach(({ name }, i) => void sides[i % 2]!.push(name));
  return sides;
}

export interface ImposedFaults {
  sets: string[][];
  /** Nodes that did not respond; they receive the faults on resume or start. */
  silent: string[];
}

/**
 * Partitions the sets, replacing any earlier partition. With `oneWay`, the first set's messages to the others are
 * dropped, while it still receives theirs.
 */
export async function partition(
  testnet: Testnet,
  named: readonly (readonly string[])[],
  options: { oneWay: boolean },
): Promise<ImposedFaults> {
  const sets = partitionSets(testnet, named);
  const faults = readFaults(testnet.dir);
  const sender = sets[0]!;

  for (const set of sets) {
    const others = sets.filter((other) => other !== set).flat();
    const peers = others.map((name) => readPeerId(testnet, name));
    const rule = {
      ...untouched,
      name: 'partition',
      peers,
      ...(options.oneWay ? { swallow: true } : { drop: true }),
    };
    for (const name of set)
      setRule(faults, name, 'partition', options.oneWay && set !== sender ? null : rule);
  }

  confineGuests(testnet, faults);
  writeFaults(testnet.dir, faults);
  return { sets, silent: await imposeEverywhere(testnet) };
}

function listNeighbours(testnet: Testnet, links: readonly (readonly string[])[]): Map<string, Set<string>> {
  const neighbours = new Map(testnet.manifest.nodes.map(({ name }) => [name, new Set<string>()]));

  for (const link of links) {
    const [a, b] = link.map((name) => requireNode(testnet, name).name);
    if (link.length !== 2 || a === b) {
      throw usageError(
        `a link needs two different nodes, but got: ${link.join(', ') || 'none'}`,
        'list each link as a pair of nodes: wattmesh testnet connect n01,n02 n02,n03',
      );
    }

    neighbours.get(a!)!.add(b!);
    neighbours.get(b!)!.add(a!);
  }

  return neighbours;
}

/**
 * Allows only these links, replacing any earlier choice. The sets are the groups that can still follow one chain. Throws
 * NODE_UNKNOWN, USAGE.
 */
export async function connect(
  testnet: Testnet,
  links: readonly (readonly string[])[],
): Promise<ImposedFaults> {
  const neighbours = listNeighbours(testnet, links);
  const faults = readFaults(testnet.dir);
  const nodes = testnet.manifest.nodes.map(({ name, p2pPort }) => {
    const peerId = readPeerId(testnet, name);
    return { name, peerId, address: `/ip4/127.0.0.1/tcp/${p2pPort}/p2p/${peerId}` };
  });

  for (const [node, linked] of neighbours) {
    const others = nodes.filter(({ name }) => name !== node && !linked.has(name));
    setRule(faults, node, 'topology', {
      ...untouched,
      name: 'topology',
      drop: true,
      peers: others.map(({ peerId }) => peerId),
      addresses: nodes.filter(({ name }) => linked.has(name)).map(({ address }) => address),
    });
  }

  confineGuests(testnet, faults);
  writeFaults(testnet.dir, faults);
  return { sets: listSides(testnet), silent: await imposeEverywhere(testnet) };
}

/** Removes all link faults; clock skews remain. */
export async function healLinks(testnet: Testnet): Promise<{ silent: string[] }> {
  writeFaults(testnet.dir, { ...readFaults(testnet.dir), links: {} });
  return { silent: await imposeEverywhere(testnet) };
}

/** Deletes the faults of a removed node, so that a new node with its name does not get them. */
export function forgetFaults(dir: string, name: string): void {
  const faults = readFaults(dir);
  delete faults.links[name];
  delete faults.skewsMs[name];
  writeFaults(dir, faults);
}

export interface Slowness {
  delayMs: number;
  jitterMs: number;
  kbitPerSecond: number | null;
}

function isRunning(testnet: Testnet, name: string): boolean {
  return runningNodes(testnet.dir, testnet.manifest).has(requireNode(testnet, name).name);
}

/** Stores a fault of one node and applies it, or does neither. A paused or stopped node gets it on its return. */
async function changeNode(testnet: Testnet, name: string, change: (faults: Faults) => void): Promise<void> {
  const { dir, manifest } = testnet;
  const canAnswer = isRunning(testnet, name) && !listStopped(dir, manifest.nodes).includes(name);

  const before = readFaults(dir);
  const after = structuredClone(before);
  change(after);
  writeFaults(dir, after);

  try {
    if (canAnswer) await imposeFaults(testnet, name);
  } catch (error) {
    await revertChanges(testnet, [{ before, after }]);
    throw error;
  }
}

function changeLine(
  testnet: Testnet,
  node: string,
  fault: Partial<LinkRule> & { name: RuleName },
): Promise<void> {
  const rule = { ...untouched, peers: [ANY_PEER], ...fault };
  return changeNode(testnet, node, (faults) => setRule(faults, node, fault.name, rule));
}

/** Delays all of the node's outgoing traffic. Throws NODE_UNKNOWN, NODE_NOT_RUNNING. */
export async function slowNode(testnet: Testnet, name: string, slowness: Slowness): Promise<void> {
  if (!isRunning(testnet, name)) throw notRunningError(name);
  await changeLine(testnet, name, { name: 'slow', ...slowness });
}

/** Limits the node's download from all peers together. Throws NODE_UNKNOWN. */
export function throttleNode(testnet: Testnet, name: string, kbitPerSecond: number): Promise<void> {
  return changeLine(testnet, name, { name: 'throttle', downloadKbitPerSecond: kbitPerSecond });
}

/** Discards all bytes to and from the node, while its sockets stay open. Throws NODE_UNKNOWN. */
export function blackHoleNode(testnet: Testnet, name: string): Promise<void> {
  return changeLine(testnet, name, { name: 'black-hole', blackHole: true });
}

/** Sets the node's clock `skewMs` ahead of the machine's. Throws NODE_UNKNOWN, NODE_NOT_RUNNING. */
export async function skewNode(testnet: Testnet, name: string, skewMs: number): Promise<void> {
  if (!isRunning(testnet, name)) throw notRunningError(name);
  await changeNode(testnet, name, (faults) => setSkew(faults, name, skewMs));
}

/** Pauses the node with SIGSTOP; its connections stay open. Throws NODE_UNKNOWN, NODE_NOT_RUNNING, NODE_SHARED. */
export function pauseNode(testnet: Testnet, name: string): void {
  if (runningNodes(testnet.dir, testnet.manifest).get(name)?.slot !== undefined) {
    throw new WattmeshError({
      code: 'NODE_SHARED',
      message: `cannot pause ${name}: all nodes of this testnet share one process`,
      remedy:
        'drop its traffic with a black hole, kill it, or start the testnet without the single-process option',
      details: { node: name },
    });
  }

  const sharers = sharersOf(testnet, name);
  if (sharers.length > 0) {
    throw new WattmeshError({
      code: 'NODE_SHARED',
      message: `node ${name} shares its process with ${sharers.length} others, which would also be paused`,
      remedy: `stop only this node: wattmesh testnet kill ${name}; or pause a miner, which has its own process`,
      details: { node: name, sharers },
    });
  }

  const node = signal(testnet, name, 'SIGSTOP');
  const markPath = markPaused(nodeFolder(testnet.dir, name), node.pid);

  guardPaused(node, livingSupervisor(testnet.dir), markPath);
}

/**
 * Waits until a node that got SIGSTOP shows as paused, which takes a moment on a busy machine. At the limit it is stuck
 * in a system call, and pauses when that returns.
 */
export async function waitForPause({ dir }: Testnet, name: string): Promise<void> {
  const node = readNodeProcess(dir, name);
  const stillRuns = ({ pid }: ProcessRecord): boolean =>
    readProcessState(pid, nodeFolder(dir, name)) === 'running';

  if (node !== null) await waitForExit([node], PAUSE_LIMIT_MS, stillRuns);
}

/** Sends SIGCONT and applies the faults set during the pause. Throws NODE_UNKNOWN, NODE_NOT_RUNNING. */
export async function resumeNode(testnet: Testnet, name: string): Promise<void> {
  signal(testnet, name, 'SIGCONT');
  clearStopMark(nodeFolder(testnet.dir, name));
  await imposeFaults(testnet, name);
}

function signal(testnet: Testnet, name: string, what: 'SIGSTOP' | 'SIGCONT'): ProcessRecord {
  requireNode(testnet, name);
  const record = readNodeProcess(testnet.dir, name);
  if (record === null || !signalProcess(record, what)) throw notRunningError(name);
  return record;
}
