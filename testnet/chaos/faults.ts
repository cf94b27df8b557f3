/** Fault injection for a running testnet. Active faults are stored in `faults.json` to survive a restart. */
import { rmSync } from 'node:fs';
import { type Faults, faultsPath, readFaults } from '../../node/daemon/testnet-support/faults-file.ts';
import { nodeFolder } from '../../node/inputs/community/folder.ts';
import { keySeedsOf } from '../../node/inputs/community/genesis.ts';
import type { Manifest } from '../../node/inputs/community/manifest.ts';
import { readRunningFile } from '../../node/inputs/config/running-file.ts';
import { writeFileAtomic } from '../../node/platform/files/atomic-write.ts';
import { identityFromSeed } from '../../node/platform/p2p/identity.ts';
import type { LinkRule } from '../../node/platform/p2p/link-rules.ts';
import { WattmeshError } from '../../node/platform/util/errors.ts';
import { adminCall, notRunning, sharersOf } from '../launcher/control.ts';
import { requireNode } from '../launcher/locate.ts';
import { guardPaused } from '../launcher/pause-guard.ts';
import { type ProcessRecord, signalProcess } from '../launcher/processes.ts';
import { livingSupervisor, readNodeProcess, runningNodes, type Testnet } from '../launcher/state.ts';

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
  const outcomes = await Promise.allSettled(names.map((name) => imposeFaults(testnet, name)));
  return names.filter((_, i) => {
    const outcome = outcomes[i]!;
    if (outcome.status === 'fulfilled') return false;
    if (outcome.reason instanceof WattmeshError && isSilence(outcome.reason.code)) return true;
    throw outcome.reason;
  });
}

const isSilence = (code: string): boolean =>
  code === 'RPC_TIMEOUT' || code === 'NODE_UNREACHABLE' || code === 'NODE_NOT_RUNNING';

/** The peer id of a node, running or not; null if it is down and its key does not derive from the seed. */
export function peerIdOf({ dir, manifest }: Testnet, name: string): string | null {
  const running = readRunningFile(nodeFolder(dir, name));
  if (running !== null) return running.peerId;
  const node = manifest.nodes.find((candidate) => candidate.name === name);
  if (node === undefined || node.member === null) return null;
  return identityFromSeed(keySeedsOf(manifest, node).peer).peerId;
}

const untouched = { drop: false, swallow: false, delayMs: 0, jitterMs: 0, kbitPerSecond: null };

function setRule(faults: Faults, node: string, name: string, rule: LinkRule | null): void {
  const rest = (faults.links[node] ?? []).filter((known) => known.name !== name);
  if (rule !== null) rest.push({ ...rule, peers: [...rule.peers] });
  if (rest.length > 0) faults.links[node] = rest;
  else delete faults.links[node];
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
    const peers = others.flatMap((name) => peerIdOf(testnet, name) ?? []);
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

/** Delays all of the node's outgoing traffic. Throws NODE_UNKNOWN, NODE_NOT_RUNNING. */
export async function slowNode(testnet: Testnet, name: string, slowness: Slowness): Promise<void> {
  requireNode(testnet, name);
  const faults = readFaults(testnet.dir);
  setRule(faults, name, 'slow', { ...untouched, name: 'slow', peers: ['*'], ...slowness });
  writeFaults(testnet.dir, faults);
  await imposeFaults(testnet, name);
}

/** Sets the node's clock `skewMs` ahead of the machine's. Throws NODE_UNKNOWN, NODE_NOT_RUNNING. */
export async function skewNode(testnet: Testnet, name: string, skewMs: number): Promise<void> {
  requireNode(testnet, name);
  const faults = readFaults(testnet.dir);
  if (skewMs === 0) delete faults.skewsMs[name];
  else faults.skewsMs[name] = skewMs;
  writeFaults(testnet.dir, faults);
  await imposeFaults(testnet, name);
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
  const supervisor = livingSupervisor(testnet.dir);
  if (supervisor !== null) guardPaused(node, supervisor);
}

/** Sends SIGCONT and applies the faults set during the pause. Throws NODE_UNKNOWN, NODE_NOT_RUNNING. */
export async function resumeNode(testnet: Testnet, name: string): Promise<void> {
  signal(testnet, name, 'SIGCONT');
  await imposeFaults(testnet, name);
}

function signal(testnet: Testnet, name: string, what: 'SIGSTOP' | 'SIGCONT'): ProcessRecord {
  requireNode(testnet, name);
  const record = readNodeProcess(testnet.dir, name);
  if (record === null || !signalProcess(record, what)) throw notRunning(name);
  return record;
}
