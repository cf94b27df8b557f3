/** Writes what the nodes of a testnet start from: genesis, configuration and keys in one data folder per node. */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { setHasher } from '@chainsafe/persistent-merkle-tree';
import { hasher } from '@chainsafe/persistent-merkle-tree/hasher/as-sha256';
import { presetOf } from '../../node/community/configured.ts';
import { buildGenesis, keySeedsOf } from '../../node/community/genesis.ts';
import { type Manifest, type ManifestNode, parseManifest } from '../../node/community/manifest.ts';
import { dataFolder } from '../../node/config/data-folder.ts';
import { NodeConfig, NodeKeys } from '../../node/config/node-config.ts';
import { createGenesisBlock, createGenesisState, requireGenesis } from '../../node/consensus/genesis.ts';
import { pickReadOptions } from '../../node/feeds/wholesale/options.ts';
import { createFiles, writeFileAtomic } from '../../node/files/atomic-write.ts';
import { MAX_BYTES, readTextFile, rethrowTooLarge } from '../../node/files/read-file.ts';
import { identityFromSeed } from '../../node/p2p/identity.ts';
import { genesisToJson } from '../../node/protocol/genesis-file.ts';
import type { Genesis } from '../../node/protocol/types.ts';
import { toHex } from '../../node/util/bytes.ts';
import { WattmeshError } from '../../node/util/errors.ts';
import { deriveSeed } from '../../node/util/rng.ts';

/** How many nodes everybody knows from the start; the others are found through them. */
const SEED_NODES = 3;
/** Of a light node: its seeds, and neighbours that pass on what members would like to trade. */
const LIGHT_TARGET_PEERS = 6;

export function manifestPath(dir: string): string {
  return join(dir, 'manifest.json');
}

/** The data folder of one node of the testnet in `dir`. */
export function nodeFolder(dir: string, name: string): string {
  return join(dir, 'nodes', name);
}

/** Reads the manifest of the testnet in `dir`; null where there is none; throws MANIFEST_DAMAGED. */
export function readManifest(dir: string): Manifest | null {
  const path = manifestPath(dir);
  let text: string;
  try {
    text = readTextFile(path, MAX_BYTES.document);
  } catch (cause) {
    rethrowTooLarge(cause, 'MANIFEST_DAMAGED');
    if ((cause as NodeJS.ErrnoException).code === 'ENOENT') return null;
    throw cause;
  }
  return parseManifest(text, path);
}

/** The text of `genesis.json`: the genesis with the nonce of its block. Throws the genesis rule that is broken. */
export function genesisFileText(genesis: Genesis, options: { development: boolean }): string {
  requireGenesis(genesis, options);
  setHasher(hasher);
  const block = createGenesisBlock(genesis, createGenesisState(genesis));
  return genesisToJson({ genesis, nonce: block.signedHeader.header.nonce });
}

/** Where a node of the testnet is dialled, with its peer id. */
export async function peerAddress(manifest: Manifest, node: ManifestNode): Promise<string> {
  const { peerId } = identityFromSeed(keySeedsOf(manifest, node).peer);
  return `/ip4/127.0.0.1/tcp/${node.p2pPort}/p2p/${peerId}`;
}

/** The nodes that a node dials first, never itself. */
export function seedsOf({ nodes }: Manifest, node: ManifestNode): ManifestNode[] {
  // Light nodes begin at different miners: the first ones could not hold links to all of them.
  const known = node.roles.includes('light')
    ? turned(
        nodes.filter(({ roles }) => roles.includes('miner')),
        nodes.findIndex(({ name }) => name === node.name),
      )
    : nodes;
  return known.filter(({ name }) => name !== node.name).slice(0, SEED_NODES);
}

/** Where a node of a testnet on this machine dials those. */
export function seedAddresses(manifest: Manifest, node: ManifestNode): Promise<string[]> {
  return Promise.all(seedsOf(manifest, node).map((seed) => peerAddress(manifest, seed)));
}

/** The list from another beginning. */
const turned = <T>(list: readonly T[], by: number): T[] => [
  ...list.slice(by % list.length),
  ...list.slice(0, by % list.length),
];

export function configOf(manifest: Manifest, node: ManifestNode, seeds: readonly string[]): NodeConfig {
  return NodeConfig.parse({
    name: node.name,
    roles: node.roles,
    member: node.member,
    oracle: node.oracle,
    p2p: {
      port: node.p2pPort,
      seeds,
      ...(node.roles.includes('light') ? { targetPeers: LIGHT_TARGET_PEERS } : {}),
    },
    rpc: { port: node.rpcPort },
    mining: { enabled: node.roles.includes('miner'), hashPower: node.hashPower },
    feeds: {
      prices: manifest.prices?.file ?? null,
      pricesFromMs: manifest.prices?.fromMs ?? null,
      ...pickReadOptions(manifest.prices ?? {}),
      seed: String(deriveSeed(BigInt(manifest.seed), 'weather')),
    },
    household: {
      seed: String(deriveSeed(BigInt(manifest.seed), `household ${node.name}`)),
      knowsPast: node.meter === undefined,
      ...presetOf(manifest).household,
    },
    metering: node.mqttPort === null ? null : { port: node.mqttPort, meters: node.meter ? [node.meter] : [] },
    log: {},
    // Its keys are no secret: a testnet is for play, and its faults are part of the play.
    dev: true,
    lab: '../..',
  });
}

export function keysOf(manifest: Manifest, node: ManifestNode): NodeKeys {
  const hex = (seed: Uint8Array | null) => (seed === null ? null : toHex(seed));
  const { peer, account, meter, oracle, regulator, feeder } = keySeedsOf(manifest, node);
  return NodeKeys.parse({
    peer: toHex(peer),
    account: hex(account),
    meter: hex(meter),
    oracle: hex(oracle),
    regulator: hex(regulator),
    ...(feeder === null ? {} : { feeder: toHex(feeder) }),
  });
}

export interface NodeFiles {
  genesis: string;
  config: NodeConfig;
  keys: NodeKeys;
}

/** Makes one data folder; throws DATA_FOLDER_IN_USE where a genesis stands already. */
export function writeNodeFolder(root: string, files: NodeFiles): void {
  const folder = dataFolder(root);
  mkdirSync(root, { recursive: true });
  const json = (value: unknown) => `${JSON.stringify(value, null, 2)}\n`;
  try {
    createFiles([
      { path: folder.genesis, text: files.genesis },
      { path: folder.config, text: json(files.config) },
      { path: folder.keys, text: json(files.keys), mode: 0o600 },
    ]);
  } catch (cause) {
    if ((cause as NodeJS.ErrnoException).code !== 'EEXIST') throw cause;
    throw new WattmeshError({
      code: 'DATA_FOLDER_IN_USE',
      message: `${root} already holds a node`,
      remedy: 'choose an empty folder, or start the node that is there',
      details: { path: root },
      cause,
    });
  }
}

/** Writes the manifest and every node's data folder below `dir`; the manifest last, so that it means "complete". */
export async function writeDataFolders(dir: string, manifest: Manifest): Promise<void> {
  const genesis = genesisFileText(buildGenesis(manifest), { development: false });
  for (const node of manifest.nodes) {
    writeNodeFolder(nodeFolder(dir, node.name), {
      genesis,
      config: configOf(manifest, node, await seedAddresses(manifest, node)),
      keys: keysOf(manifest, node),
    });
  }
  writeFileAtomic(manifestPath(dir), `${JSON.stringify(manifest, null, 2)}\n`, { exclusive: true });
}

/** Replaces the manifest of the testnet in `dir`: a reader sees the old one or the new one. */
export function writeManifest(dir: string, manifest: Manifest): void {
  const path = manifestPath(dir);
  writeFileAtomic(path, `${JSON.stringify(manifest, null, 2)}\n`);
}
