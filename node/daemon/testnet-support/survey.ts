/** Asks every node of a testnet, and puts the answers together to one view of the network. */
import { readFileSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import * as z from 'zod';
import { accountName } from '../../chain/protocol/accounts.ts';
import { nodeFolder, readManifestAs } from '../../inputs/community/folder.ts';
import { keySeedsOf } from '../../inputs/community/genesis.ts';
import type { TestnetDescription } from '../../inputs/community/testnet-file.ts';
import { ROLES } from '../../inputs/config/node-config.ts';
import { readRunningFile } from '../../inputs/config/running-file.ts';
import { identityFromSeed } from '../../platform/p2p/identity.ts';
import { WattmeshError } from '../../platform/util/errors.ts';
import { getOrInsert } from '../../platform/util/maps.ts';
import { clientOf } from '../rpc/client-pool.ts';
import type { LabNetwork, LabNode } from '../rpc/schema/lab.ts';
import { createBlockLog, type Follower } from './block-log.ts';
import { findBranches } from './branches.ts';
import { readFaults } from './faults-file.ts';
import { isMarkedPaused } from './stop-marks.ts';
import { describeFaults, findGroups, findGuests } from './topology.ts';

/** A node that does not respond within this time is reported as silent. */
const ANSWER_LIMIT_MS = 4000;
/** Time to wait for all nodes before falling back to their last responses. */
const TIMEOUT_MS = 500;

const Listed = z.object({ name: z.string(), member: z.int().nullable(), roles: z.array(z.enum(ROLES)) });
const Listing = z.object({ nodes: z.array(Listed) });

/** Reads a process's state; a zombie is gone. Without /proc, a pause is known from its mark in one of the nodes' `folders`. */
export function readProcessState(pid: number, ...folders: string[]): 'running' | 'paused' | 'gone' {
  try {
    process.kill(pid, 0);
  } catch {
    return 'gone';
  }

  try {
    const stat = readFileSync(`/proc/${pid}/stat`, 'utf8');
    const [state, ...fields] = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
    const threads = Number(fields[16]);

    // The main thread becomes a zombie first; the ports are released when the last one exits.
    if (state === 'Z' && threads <= 1) return 'gone';
    return state === 'T' ? 'paused' : 'running';
  } catch {
    return folders.some((folder) => isMarkedPaused(folder, pid)) ? 'paused' : 'running';
  }
}

/** What the manifest says of a node. */
function listNode({ name, member, roles }: z.infer<typeof Listed>, url: string | null): LabNode {
  return {
    name,
    state: url === null ? 'down' : 'silent',
    paused: false,
    pid: null,
    url,
    member: member === null ? null : accountName(member),
    roles,
    peerId: null,
    height: null,
    hash: null,
    finalHeight: null,
    reorgs: null,
    maxReorgDepth: null,
    staleBlocks: null,
    hashesPerSecond: null,
    peers: [],
  };
}

/** What is known of a local node without asking it. */
function readNode(dir: string, listed: z.infer<typeof Listed>): LabNode {
  const folder = nodeFolder(dir, listed.name);
  const found = readRunningFile(folder);
  const state = found === null ? 'gone' : readProcessState(found.pid, folder);
  const running = state === 'gone' ? null : found;

  return {
    ...listNode(listed, running?.url ?? null),
    paused: state === 'paused',
    pid: running?.pid ?? null,
    peerId: found?.peerId ?? null,
  };
}

/** Gives the role of a miner to a node whose member has a seat on the chain, and to no other. */
export function applySeat(roles: Readonly<LabNode['roles']>, hasSeat: boolean): LabNode['roles'] {
  const others = roles.filter((role) => role !== 'miner');
  return hasSeat ? ['miner', ...others] : others;
}

async function askNode(node: LabNode): Promise<LabNode> {
  const answers = await clientOf({ url: node.url!, timeoutMs: ANSWER_LIMIT_MS })
    .batch([{ method: 'chain_getInfo' }, { method: 'net_peers' }, { method: 'mining_getInfo' }])
    .catch((error: unknown) => (error instanceof WattmeshError ? error.code : 'failed'));
  // Of a node on another machine, only the refused connection shows that it has no process.
  if (answers === 'NODE_UNREACHABLE' && node.pid === null) return { ...node, state: 'down' };
  if (typeof answers === 'string') return node;

  const [chain, linked, mining] = answers;
  if (!chain.ok || !linked.ok || !mining.ok) return node;

  const { height, hash, finalHeight, reorgs, maxReorgDepth, staleBlocks } = chain.result;
  const { hashesPerSecond, member: seat } = mining.result;
  const peers = linked.result.map(({ peerId, meshTopics, rttMs }) => ({
    peerId,
    mesh: meshTopics.length > 0,
    rttMs,
  }));

  return {
    ...node,
    state: 'up',
    roles: applySeat(node.roles, seat !== null),
    height,
    hash,
    finalHeight,
    reorgs,
    maxReorgDepth,
    staleBlocks,
    hashesPerSecond,
    peers,
  };
}

/**
 * Polls nodes without letting a silent one delay the others. `ask` must resolve by the time a node counts as silent;
 * `inspect` describes at once a node whose process has exited or is paused, and gives null for any other.
 */
export function createNodeWatch(
  ask: (name: string) => Promise<LabNode>,
  inspect: (name: string) => LabNode | null,
): (names: readonly string[]) => Promise<LabNode[]> {
  const known = new Map<string, LabNode>();
  const asked = new Map<string, Promise<void>>();

  const askOnce = (name: string): Promise<void> =>
    getOrInsert(asked, name, () =>
      ask(name).then((node) => {
        known.set(name, node);
        asked.delete(name);
      }),
    );

  return async (names) => {
    const stopped = new Map(names.map((name) => [name, inspect(name)]));
    const running = names.filter((name) => stopped.get(name) === null);
    for (const name of names) if (stopped.get(name) !== null) known.delete(name);

    await Promise.race([Promise.all(running.map(askOnce)), delay(TIMEOUT_MS, undefined, { ref: false })]);
    // A node's first response has no cached fallback, so wait for it.
    await Promise.all(running.filter((name) => !known.has(name)).map(askOnce));
    return names.map((name) => stopped.get(name) ?? known.get(name)!);
  };
}

function listRemoteNodes({ manifest, urls }: TestnetDescription): LabNode[] {
  return manifest.nodes.map((node, i) => ({
    ...listNode(node, urls[i]!),
    peerId: identityFromSeed(keySeedsOf(manifest, node).peer).peerId,
  }));
}

/**
 * Returns a function that surveys a testnet: the local one in a folder, or one across machines. It remembers blocks, so
 * calls must not overlap.
 */
export function createSurvey(testnet: string | TestnetDescription): () => Promise<LabNetwork> {
  const dir = typeof testnet === 'string' ? testnet : null;
  const remote = typeof testnet === 'string' ? [] : listRemoteNodes(testnet);
  const log = createBlockLog();
  let unasked = new Map<string, LabNode>();

  const pollNodes = createNodeWatch(
    (name) => askNode(unasked.get(name)!),
    (name) => {
      const node = unasked.get(name)!;
      return node.state === 'down' || node.paused ? node : null;
    },
  );

  return async () => {
    const listed =
      dir === null ? remote : (readManifestAs(Listing, dir)?.nodes ?? []).map((node) => readNode(dir, node));
    unasked = new Map(listed.map((node) => [node.name, node]));
    const nodes = await pollNodes([...unasked.keys()]);
    const groups = findGroups(nodes);

    const followers = nodes.filter((node): node is Follower => node.state === 'up');
    const finalHeight = Math.max(0, ...followers.map((node) => node.finalHeight));
    const tips = await log.update(followers);
    const branches = findBranches(log.blocks, groups, tips);
    const faults = describeFaults(nodes, dir === null ? { links: {}, skewsMs: {} } : readFaults(dir));
    return { nodes, guests: findGuests(nodes), groups, branches, finalHeight, faults };
  };
}
