/** Nodes that join a testnet after its genesis, and nodes that leave it. */
import { randomBytes } from 'node:crypto';
import { copyFileSync, existsSync, readFileSync, rmSync } from 'node:fs';
import { writeNodeFolder } from '../../node/daemon/setup/node-folder.ts';
import { keepJournal } from '../../node/daemon/testnet-support/actions.ts';
import { nodeFolder } from '../../node/inputs/community/folder.ts';
import {
  type Manifest,
  type ManifestNode,
  nameAddedNode,
  portsOf,
} from '../../node/inputs/community/manifest.ts';
import { readManifest, writeManifest } from '../../node/inputs/community/manifest-file.ts';
import { dataFolder } from '../../node/inputs/config/data-folder.ts';
import { NodeConfig, NodeKeys } from '../../node/inputs/config/node-config.ts';
import { WattmeshError } from '../../node/platform/util/errors.ts';
import { seedAddresses } from '../setup/folders.ts';
import { drawNewHome, writeNewcomerFolder } from '../setup/newcomer.ts';
import { reservePortsAfter } from '../setup/ports.ts';
import { shutDownNode } from './control.ts';
import { requireNode } from './locate.ts';
import { writeScrapeTargets } from './scrape-targets.ts';
import type { Testnet } from './state.ts';

const STOP_GRACE_MS = 10_000;

/** The first of x01, x02, ... that no node has, and no removed home had. */
export function newNodeName({ nodes, removed = [] }: Manifest): string {
  const taken = new Set([...nodes, ...removed].map(({ name }) => name));
  for (let i = 0; ; i++) if (!taken.has(nameAddedNode(i))) return nameAddedNode(i);
}

/** Writes the folder of a node that only follows the chain, with a random identity. */
async function writeFollowerFolder(
  dir: string,
  manifest: Manifest,
  node: ManifestNode,
  genesis: string,
): Promise<void> {
  writeNodeFolder(nodeFolder(dir, node.name), {
    genesis,
    config: NodeConfig.parse({
      name: node.name,
      roles: [],
      member: null,
      p2p: { port: node.p2pPort, seeds: await seedAddresses(manifest, node) },
      rpc: { port: node.rpcPort },
      mining: { enabled: false },
      feeds: {},
      log: {},
      dev: true,
      lab: '../..',
    }),
    keys: NodeKeys.parse({
      peer: randomBytes(32).toString('hex'),
      account: null,
      meter: null,
      oracle: null,
      regulator: null,
    }),
  });
}

/**
 * Writes the folder of one more full node, with `hasHome` that of a home that is yet to register; it is not started. The
 * given testnet is stale afterwards; use the returned one, which includes the node.
 */
export async function addNode(
  testnet: Testnet,
  { hasHome = false } = {},
): Promise<{ testnet: Testnet; node: ManifestNode }> {
  const { dir } = testnet;
  const ports = await reservePortsAfter(Math.max(...testnet.manifest.nodes.flatMap(portsOf)), 2);
  await ports.releaseAll();

  const manifest = readManifest(dir) ?? testnet.manifest;
  const name = newNodeName(manifest);
  const first = manifest.nodes[0]!;
  const node: ManifestNode = {
    name,
    roles: [],
    member: null,
    oracle: null,
    hashPower: 1,
    p2pPort: ports.base + 1,
    rpcPort: ports.base,
    mqttPort: null,
    home: null,
    ...(hasHome && {
      joined: true,
      roles: ['prosumer'],
      hashPower: first.hashPower,
      home: drawNewHome(manifest, name),
    }),
  };

  const firstFolder = dataFolder(nodeFolder(dir, first.name));
  const genesis = readFileSync(firstFolder.genesis, 'utf8');
  await (hasHome ? writeNewcomerFolder : writeFollowerFolder)(dir, manifest, node, genesis);

  // A home that joins another copy of this testnet gets the same keys, so its lock must name the copy.
  if (existsSync(firstFolder.copyId)) {
    copyFileSync(firstFolder.copyId, dataFolder(nodeFolder(dir, name)).copyId);
  }

  const next = { ...manifest, nodes: [...manifest.nodes, node] };
  writeManifest(dir, next);
  writeScrapeTargets({ dir, manifest: next });
  return { testnet: { dir, manifest: next }, node };
}

/** Notes in the manifest what the chain has granted a node. */
export function updateNode(testnet: Testnet, name: string, change: Partial<ManifestNode>): void {
  const manifest = readManifest(testnet.dir) ?? testnet.manifest;
  const nodes = manifest.nodes.map((node) => (node.name === name ? { ...node, ...change } : node));
  writeManifest(testnet.dir, { ...manifest, nodes });
}

/** Ends a node and deletes its folder, but for its journal; throws NODE_UNKNOWN, NODE_LAST. */
export async function removeNode(testnet: Testnet, name: string): Promise<Testnet> {
  const { dir } = testnet;
  const removed = requireNode(testnet, name);
  const manifest = readManifest(dir) ?? testnet.manifest;
  const nodes = manifest.nodes.filter((node) => node.name !== name);
  if (nodes.length === 0) {
    throw new WattmeshError({
      code: 'NODE_LAST',
      message: `cannot remove ${name}: it is the last node of this testnet`,
      remedy: 'stop the testnet instead: wattmesh testnet down',
      details: { node: name },
    });
  }

  await shutDownNode({ dir, manifest }, name, STOP_GRACE_MS);

  const next = {
    ...manifest,
    nodes,
    ...(removed.home && { removed: [...(manifest.removed ?? []), removed] }),
  };
  writeManifest(dir, next);
  writeScrapeTargets({ dir, manifest: next });
  keepJournal(dir, name);
  rmSync(nodeFolder(dir, name), { recursive: true, force: true });
  return { dir, manifest: next };
}
