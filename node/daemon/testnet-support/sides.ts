/** Which nodes of a local testnet can follow one chain, under its stored faults and bans. */
import { readFileSync } from 'node:fs';
import { nodeFolder } from '../../inputs/community/folder.ts';
import { keySeedsOf } from '../../inputs/community/genesis.ts';
import type { Manifest, ManifestNode } from '../../inputs/community/manifest.ts';
import { dataFolder } from '../../inputs/config/data-folder.ts';
import { NodeKeys } from '../../inputs/config/node-config.ts';
import { readRunningFile } from '../../inputs/config/running-file.ts';
import { identityFromSeed } from '../../platform/p2p/identity.ts';
import { fromHex } from '../../platform/util/bytes.ts';
import type { Action } from './actions.ts';
import { type Ban, indexBans } from './ban-links.ts';
import { readFaults } from './faults-file.ts';
import { canLink, findComponents, listCutPeers } from './reach.ts';
import { listSeats } from './seats.ts';

interface Testnet {
  dir: string;
  manifest: Manifest;
}

/** The peer id of a node, running or not. The key of a node that was added does not derive from the seed. */
export function readNodePeerId({ dir, manifest }: Testnet, node: ManifestNode): string {
  const root = nodeFolder(dir, node.name);
  const running = readRunningFile(root);
  if (running !== null) return running.peerId;
  if (node.member !== null) return identityFromSeed(keySeedsOf(manifest, node).peer).peerId;

  const { peer } = NodeKeys.parse(JSON.parse(readFileSync(dataFolder(root).keys, 'utf8')));
  return identityFromSeed(fromHex(peer)!).peerId;
}

/** The groups of nodes that can follow one chain. The `absent` nodes relay nothing, and belong to none. */
export function findSides(testnet: Testnet, absent: readonly string[], bans: readonly Ban[]): string[][] {
  const { links, skewsMs } = readFaults(testnet.dir);
  const nodes = testnet.manifest.nodes.filter(({ name }) => !absent.includes(name));
  if (bans.length + Object.keys({ ...links, ...skewsMs }).length === 0)
    return [nodes.map(({ name }) => name)];

  const vertices = nodes.map((node) => ({
    name: node.name,
    peerId: readNodePeerId(testnet, node),
    isLight: node.roles.includes('light'),
    cutOff: new Set(listCutPeers({ links }, node.name)),
    skewMs: skewsMs[node.name] ?? 0,
  }));
  type Vertex = (typeof vertices)[number];
  const isBanned = indexBans(bans);
  const isLinked = (a: Vertex, b: Vertex): boolean => canLink(a, b) && !isBanned(a, b);

  // A light node relays no blocks, so it joins no two sides. Between two, it may follow either.
  const sides = findComponents(
    vertices.filter(({ isLight }) => !isLight),
    isLinked,
  );
  const stranded: Vertex[] = [];
  for (const light of vertices.filter(({ isLight }) => isLight)) {
    const reached = sides.filter((side) => side.some((node) => !node.isLight && isLinked(node, light)));
    (reached.length === 1 ? reached[0]! : stranded).push(light);
  }

  return [...sides, ...findComponents(stranded, isLinked)].map((side) => side.map(({ name }) => name));
}

/** The side that holds every miner that runs; empty if the miners are split. */
export function findConnected({ nodes }: Manifest, sides: readonly string[][]): string[] {
  const miners = nodes.filter(({ roles }) => roles.includes('miner'));
  const mining = sides.filter((side) => miners.some(({ name }) => side.includes(name)));
  return mining.length === 1 ? mining[0]! : [];
}

/** The sides that reach too few miners for finality. */
export function listMinorities(manifest: Manifest, sides: readonly string[][]): Action['minorities'] {
  const { seated, quorum } = listSeats(manifest);

  return sides
    .map((side) => ({ nodes: side, miners: side.filter((name) => seated.includes(name)).length, quorum }))
    .filter(({ nodes, miners }) => nodes.length > 0 && miners < quorum);
}
