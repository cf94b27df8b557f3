/** What a testnet's files and processes tell of its nodes, without asking them. */

import * as z from 'zod';
import { accountName } from '../../chain/protocol/accounts.ts';
import { nodeFolder, readManifestAs } from '../../inputs/community/folder.ts';
import { keySeedsOf } from '../../inputs/community/genesis.ts';
import type { TestnetDescription } from '../../inputs/community/testnet-file.ts';
import { ROLES } from '../../inputs/config/node-config.ts';
import { readLinuxState, readRunningFile } from '../../inputs/config/running-file.ts';
import { identityFromSeed } from '../../platform/p2p/identity.ts';
import type { LabNode } from '../rpc/schema/lab.ts';
import { isOwnerBan } from './ban-links.ts';
import { listBans } from './bans.ts';
import { type FaultsInForce, readFaults } from './faults-file.ts';
import { isMarkedPaused, listStopped } from './stop-marks.ts';

const Listed = z.object({ name: z.string(), member: z.int().nullable(), roles: z.array(z.enum(ROLES)) });
const Manifest = z.object({ seed: z.string(), nodes: z.array(Listed), removed: z.array(Listed).default([]) });

export interface Listing {
  nodes: LabNode[];
  removed: LabNode[];
  /** The nodes that a command has stopped or paused. */
  stopped: string[];
  faults: FaultsInForce;
  isLocal: boolean;
}

/** Reads a process's state; a zombie is gone. Without /proc, a pause is known from its mark in one of the nodes' `folders`. */
export function readProcessState(pid: number, ...folders: string[]): 'running' | 'paused' | 'gone' {
  try {
    process.kill(pid, 0);
  } catch {
    return 'gone';
  }

  return (
    readLinuxState(pid) ?? (folders.some((folder) => isMarkedPaused(folder, pid)) ? 'paused' : 'running')
  );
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

export function listLocalTestnet(dir: string): Listing {
  const manifest = readManifestAs(Manifest, dir) ?? { seed: '', nodes: [], removed: [] };
  const nodes = manifest.nodes.map((node) => readNode(dir, node));
  const stopped = listStopped(dir, nodes);

  // A node's automatic bans end with it. One that was killed in a shared process has only its stop mark.
  const hasEnded = (node: LabNode): boolean =>
    node.state === 'down' || (stopped.includes(node.name) && !node.paused);
  const ended = nodes.filter(hasEnded).map(({ name }) => name);
  const bans = listBans({ dir, manifest }).filter((ban) => isOwnerBan(ban) || !ended.includes(ban.node));

  return {
    nodes,
    removed: manifest.removed.map((node) => listNode(node, null)),
    stopped,
    faults: { ...readFaults(dir), bans },
    isLocal: true,
  };
}

/** The nodes that are stopped, paused or dead, and `meters` if a command has stopped them. */
export function listAbsent(dir: string): string[] {
  const { nodes, stopped } = listLocalTestnet(dir);
  return [...stopped, ...nodes.flatMap(({ name, state }) => (state === 'down' ? name : []))];
}

/** A testnet across machines records no faults. */
export function listRemoteTestnet({ manifest, urls }: TestnetDescription): Listing {
  const nodes = manifest.nodes.map((node, i) => ({
    ...listNode(node, urls[i]!),
    peerId: identityFromSeed(keySeedsOf(manifest, node).peer).peerId,
  }));
  return { nodes, removed: [], stopped: [], faults: { links: {}, skewsMs: {}, bans: [] }, isLocal: false };
}
