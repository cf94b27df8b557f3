/** Fault injection for a running testnet. Active faults are stored in `faults.json` to survive a restart. */

import { readFileSync, rmSync } from 'node:fs';
import { isDeepStrictEqual } from 'node:util';
import { type Faults, faultsPath, readFaults } from '../../node/daemon/testnet-support/faults-file.ts';
import { clearStopMark, listStopped, markStopped } from '../../node/daemon/testnet-support/stop-marks.ts';
import { nodeFolder } from '../../node/inputs/community/folder.ts';
import { keySeedsOf } from '../../node/inputs/community/genesis.ts';
import type { Manifest } from '../../node/inputs/community/manifest.ts';
import { dataFolder } from '../../node/inputs/config/data-folder.ts';
import { NodeKeys } from '../../node/inputs/config/node-config.ts';
import { readRunningFile } from '../../node/inputs/config/running-file.ts';
import { writeFileAtomic } from '../../node/platform/files/atomic-write.ts';
import { identityFromSeed } from '../../node/platform/p2p/identity.ts';
import type { LinkRule } from '../../node/platform/p2p/link-rules.ts';
import { fromHex } from '../../node/platform/util/bytes.ts';
import { WattmeshError } from '../../node/platform/util/errors.ts';
import { getOrInsert } from '../../node/platform/util/maps.ts';
import { adminCall, notRunning, sharersOf } from '../launcher/control.ts';
import { requireNode } from '../launcher/locate.ts';
import { guardPaused } from '../launcher/pause-guard.ts';
import { type ProcessRecord, signalProcess } from '../launcher/processes.ts';
import { livingSupervisor, readNodeProcess, runningNodes, type Testnet } from '../launcher/state.ts';

export const MAX_DELAY_MS = 60_000;
export const MAX_SKEW_MS = 86_400_000;
/** Nodes defer blocks that are further ahead of their clock. */
const TOLERATED_SKEW_MS = 10_000;

function writeFaults(dir: string, faults: Faults): void {
  const isEmpty = Object.keys(faults.links).length === 0 && Object.keys(faults.skewsMs).length === 0;
  if (isEmpty) rmSync(faultsPath(dir), { force: true });
  else writeFileAtomic(faultsPath(dir), `${JSON.stringify(faults, null, 2)}\n`);
}

/** Sends a running node its active faults. */
export async function imposeFaults(testnet: Testnet, name: string): Promise<void> {
  const { links, skewsMs } = readFaults(testnet.dir);
  const call = adminCall(testnet, name);
  await call('dev_setLinks', { rules: links[name] ?? [] });
  await call('dev_setClockSkew', { skewMs: skewsMs[name] ?? 0 });
}

/** Updates every running node; returns the unresponsive ones, which are updated on resume or start. */
async function imposeEverywhere(testnet: Testnet): Promise<string[]> {
  const names = [...runningNodes(testnet.dir, testnet.manifest).keys()];
  const paused = listStopped(testnet.dir, testnet.manifest.nodes);
  const outcomes = await Promise.allSettled(
    names.map((name) => paused.includes(name) || imposeFaults(testnet, name)),
  );

  return names.filter((name, i) => {
    const outcome = outcomes[i]!;
    if (outcome.status === 'fulfilled') return paused.includes(name);
    if (outcome.reason instanceof WattmeshError && isSilence(outcome.reason.code)) return true;
    throw outcome.reason;
  });
}

const isSilence = (code: string): boolean =>
  code === 'RPC_TIMEOUT' || code === 'NODE_UNREACHABLE' || code === 'NODE_NOT_RUNNING';

/** The peer id of a node, running or not. The key of a node that was added does not derive from the seed. */
function readPeerId(testnet: Testnet, name: string): string {
  const root = nodeFolder(testnet.dir, name);
  const running = readRunningFile(root);
  if (running !== null) return running.peerId;

  const node = requireNode(testnet, name);
  if (node.member !== null) return identityFromSeed(keySeedsOf(testnet.manifest, node).peer).peerId;

  const { peer } = NodeKeys.parse(JSON.parse(readFileSync(dataFolder(root).keys, 'utf8')));
  return identityFromSeed(fromHex(peer)!).peerId;
}

const untouched = { drop: false, swallow: false, delayMs: 0, jitterMs: 0, kbitPerSecond: null };

function setRule(faults: Faults, node: string, name: string, rule: LinkRule | null): void {
  const rest = (faults.links[node] ?? []).filter((known) => known.name !== name);
  if (rule !== null) rest.push({ ...rule, peers: [...rule.peers] });
  if (rest.length > 0) faults.links[node] = rest;
  else delete faults.links[node];
}

function findRule({ links }: Faults, node: string, name: string): LinkRule | null {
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

      for (const rule of ['partition', 'slow']) {
        const isUnchanged = isDeepStrictEqual(findRule(faults, name, rule), findRule(after, name, rule));
        if (isUnchanged) setRule(faults, name, rule, findRule(before, name, rule));
      }
    }
  }

  writeFaults(testnet.dir, faults);
  return imposeEverywhere(testnet);
}

/** The groups of nodes that the stored faults allow to follow one chain. */
export function listSides({ dir, manifest }: Testnet): string[][] {
  const faults = readFaults(dir);
  const sides = new Map<string, string[]>();
  for (const { name } of manifest.nodes) {
    const isSkewed = Math.abs(faults.skewsMs[name] ?? 0) > TOLERATED_SKEW_MS;
    const side = isSkewed ? name : String(findRule(faults, name, 'partition')?.peers);
    getOrInsert(sides, side, () => []).push(name);
  }

  return [...sides.values()];
}

/** Puts a new node on the side of `host`, so that it bridges no partition. False if there is none. */
export async function joinSide(testnet: Testnet, name: string, host: string): Promise<boolean> {
  const faults = readFaults(testnet.dir);
  const rules = Object.values(faults.links)
    .flat()
    .filter((rule) => rule.name === 'partition');
  if (rules.length === 0) return false;

  const [hostId, newId] = [readPeerId(testnet, host), readPeerId(testnet, name)];
  for (const { peers } of rules) if (peers.includes(hostId)) peers.push(newId);
  setRule(faults, name, 'partition', findRule(faults, host, 'partition'));

  writeFaults(testnet.dir, faults);
  await imposeEverywhere(testnet);
  return true;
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

/** Splits the nodes into two halves, with the miners divided as evenly as possible. */
export function halves({ nodes }: Manifest): string[][] {
  const miners = nodes.filter((node) => node.roles.includes('miner'));
  const others = nodes.filter((node) => !node.roles.includes('miner'));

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

  writeFaults(testnet.dir, faults);
  return { sets, silent: await imposeEverywhere(testnet) };
}

/** Removes all partitions and link delays; clock skews remain. */
export async function healLinks(testnet: Testnet): Promise<{ silent: string[] }> {
  writeFaults(testnet.dir, { ...readFaults(testnet.dir), links: {} });
  return { silent: await imposeEverywhere(testnet) };
}

export interface Slowness {
  delayMs: number;
  jitterMs: number;
  kbitPerSecond: number | null;
}

/** Stores a fault of one node and applies it, or does neither. A paused node gets it on resuming. */
async function changeNode(testnet: Testnet, name: string, change: (faults: Faults) => void): Promise<void> {
  const { dir, manifest } = testnet;
  requireNode(testnet, name);
  if (!runningNodes(dir, manifest).has(name)) throw notRunning(name);

  const before = readFaults(dir);
  const after = structuredClone(before);
  change(after);
  writeFaults(dir, after);

  try {
    if (!listStopped(dir, manifest.nodes).includes(name)) await imposeFaults(testnet, name);
  } catch (error) {
    await revertChanges(testnet, [{ before, after }]);
    throw error;
  }
}

/** Delays all of the node's outgoing traffic. Throws NODE_UNKNOWN, NODE_NOT_RUNNING. */
export function slowNode(testnet: Testnet, name: string, slowness: Slowness): Promise<void> {
  const rule = { ...untouched, name: 'slow', peers: ['*'], ...slowness };
  return changeNode(testnet, name, (faults) => setRule(faults, name, 'slow', rule));
}

/** Sets the node's clock `skewMs` ahead of the machine's. Throws NODE_UNKNOWN, NODE_NOT_RUNNING. */
export function skewNode(testnet: Testnet, name: string, skewMs: number): Promise<void> {
  return changeNode(testnet, name, (faults) => setSkew(faults, name, skewMs));
}

/** Pauses the node with SIGSTOP; its connections stay open. Throws NODE_UNKNOWN, NODE_NOT_RUNNING, NODE_SHARED. */
export function pauseNode(testnet: Testnet, name: string): void {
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
  markStopped(nodeFolder(testnet.dir, name));

  const supervisor = livingSupervisor(testnet.dir);
  if (supervisor !== null) guardPaused(node, supervisor);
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
  if (record === null || !signalProcess(record, what)) throw notRunning(name);
  return record;
}
