/** The bans between a testnet's own nodes, as their folders show them. A ban cuts its link in both directions. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import * as z from 'zod';
import { nodeFolder } from '../../inputs/community/folder.ts';
import { deriveNames, type NamedNode } from '../../inputs/community/node-names.ts';
import { dataFolder } from '../../inputs/config/data-folder.ts';
import { readJsonFile } from '../../inputs/config/json-file.ts';
import { readPeersFile } from '../../inputs/config/peers-file.ts';
import { readRunningFile } from '../../inputs/config/running-file.ts';
import { hasCode } from '../../platform/util/errors.ts';
import type { Ban } from './ban-links.ts';

const AutomaticBan = z.object({
  peerId: z.string(),
  reason: z.string(),
  /** When it began and ended, on the chain's clock. */
  fromMs: z.number(),
  endedMs: z.number().nullable(),
  /** When it expires, in real time. */
  untilMs: z.number(),
  /** The process that holds it in memory. */
  pid: z.int(),
});
export type AutomaticBan = z.infer<typeof AutomaticBan>;
const AutomaticBans = z.array(AutomaticBan);

interface NamedTestnet {
  dir: string;
  manifest: { seed: string; nodes: readonly NamedNode[] };
}

export const automaticBansPath = (dataDir: string): string => join(dataDir, 'automatic-bans.json');

/** The automatic bans that a node has made, oldest first. Throws CONFIG_INVALID. */
export function readAutomaticBans(dataDir: string): AutomaticBan[] {
  const path = automaticBansPath(dataDir);
  return existsSync(path) ? readJsonFile(path, AutomaticBans) : [];
}

const isInForce = ({ untilMs }: { untilMs: number | null }): boolean =>
  untilMs === null || Date.now() < untilMs;

function listAutomatic(dataDir: string): AutomaticBan[] {
  const open = readAutomaticBans(dataDir).filter((ban) => ban.endedMs === null && isInForce(ban));
  const pid = open.length === 0 ? null : readRunningFile(dataDir)?.pid;
  return open.filter((ban) => ban.pid === pid);
}

/** One node's damaged file must not break every command of its testnet. The node's start, or the verdict, reports it. */
function skipDamaged<T>(read: () => T[]): T[] {
  try {
    return read();
  } catch (error) {
    if (hasCode(error, 'CONFIG_INVALID')) return [];
    throw error;
  }
}

/** The nodes' names by peer id. The id of an added node is unknown after a clean stop. */
export function namePeers({ dir, manifest }: NamedTestnet): Map<string | null, string> {
  return new Map(
    manifest.nodes.map((node) => [
      readRunningFile(nodeFolder(dir, node.name))?.peerId ?? deriveNames(manifest.seed, node).peerId,
      node.name,
    ]),
  );
}

/** Lists the bans in force. It asks no node, so it can be polled. */
export function listBans(testnet: NamedTestnet): Ban[] {
  const held = testnet.manifest.nodes.flatMap(({ name: node }) => {
    const folder = dataFolder(nodeFolder(testnet.dir, node));
    const owners = skipDamaged(() => readPeersFile(folder.peers).bans).filter(isInForce);
    const automatic = skipDamaged(() => listAutomatic(folder.root));

    return [
      ...owners.map(({ peerId }) => ({ node, peerId, by: 'owner' as const })),
      ...automatic.map(({ peerId }) => ({ node, peerId, by: 'node' as const })),
    ];
  });
  if (held.length === 0) return [];

  const names = namePeers(testnet);
  return held.flatMap(({ node, peerId, by }) => {
    const peer = names.get(peerId);
    return peer === undefined ? [] : { node, peer, by };
  });
}
