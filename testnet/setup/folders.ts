/** Writes one data folder per testnet node, with its genesis, configuration and keys. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { genesisFileText, writeNodeFolder } from '../../node/daemon/setup/node-folder.ts';
import { presetOf } from '../../node/inputs/community/configured.ts';
import { isControlled } from '../../node/inputs/community/controller-choice.ts';
import type { LoadedCommunity } from '../../node/inputs/community/file/plan.ts';
import { copyForTestnet } from '../../node/inputs/community/file/testnet-copy.ts';
import { manifestPath, nodeFolder } from '../../node/inputs/community/folder.ts';
import { buildGenesis, keySeedsOf } from '../../node/inputs/community/genesis.ts';
import { householdSeed, nodeModel, startsWarm } from '../../node/inputs/community/home-models.ts';
import {
  isDevelopment,
  isMinerOnly,
  type Manifest,
  type ManifestNode,
} from '../../node/inputs/community/manifest.ts';
import { writeManifest } from '../../node/inputs/community/manifest-file.ts';
import { HOME_MODEL_FILE, writeHomeModel } from '../../node/inputs/community/model-file.ts';
import { dataFolder } from '../../node/inputs/config/data-folder.ts';
import { NodeConfig, NodeKeys } from '../../node/inputs/config/node-config.ts';
import { findNodePolicy } from '../../node/inputs/config/node-policy.ts';
import { pickReadOptions } from '../../node/inputs/feeds/wholesale/options.ts';
import { writeFileAtomic } from '../../node/platform/files/atomic-write.ts';
import { makePrivateFolder } from '../../node/platform/files/private-folder.ts';
import { identityFromSeed } from '../../node/platform/p2p/identity.ts';
import { deriveSeed } from '../../node/platform/util/rng.ts';

/** Number of seed nodes; the other peers are discovered through them. */
const SEED_NODES = 3;
/** A light node's peers: its seeds, and neighbours that relay trading intents. */
const LIGHT_TARGET_PEERS = 6;

/** The dial address of a testnet node, with its peer id. */
export async function peerAddress(manifest: Manifest, node: ManifestNode): Promise<string> {
  const { peerId } = identityFromSeed(keySeedsOf(manifest, node).peer);
  return `/ip4/127.0.0.1/tcp/${node.p2pPort}/p2p/${peerId}`;
}

const isMiner = ({ roles }: ManifestNode): boolean => roles.includes('miner');
const isLight = ({ roles }: ManifestNode): boolean => roles.includes('light');

/** The nodes that a node dials first, never itself. */
export function chooseSeeds({ nodes }: Manifest, node: ManifestNode): ManifestNode[] {
  const others = nodes.filter(({ name }) => name !== node.name);
  const miners = others.filter(isMiner);
  if (!nodes.some(isLight)) return others.slice(0, SEED_NODES);

  // Light nodes soon fill a miner's peer target, so it must know the other miners from the start.
  if (!isLight(node)) return miners;

  // Each miner is a seed of equally many light nodes. Where miners are too few, the preceding light nodes fill in.
  const index = nodes.findIndex(({ name }) => name === node.name);
  const preceding = nodes.slice(0, index).filter(isLight).reverse();
  return [...rotateLeft(miners, index), ...preceding].slice(0, SEED_NODES);
}

/** The seed addresses of a node in a local testnet. */
export function seedAddresses(manifest: Manifest, node: ManifestNode): Promise<string[]> {
  return Promise.all(chooseSeeds(manifest, node).map((seed) => peerAddress(manifest, seed)));
}

const rotateLeft = <T>(list: readonly T[], by: number): T[] => [
  ...list.slice(by % list.length),
  ...list.slice(0, by % list.length),
];

function configureMetering(
  { community }: Manifest,
  { member, meter, mqttPort }: ManifestNode,
): object | null {
  if (mqttPort === null) return null;
  // A real battery must not follow a simulated main meter.
  if (meter) return { port: mqttPort, meters: [meter] };

  const hasBattery = member !== null && (community?.homes[member]?.batteryWh ?? 0) > 0;
  return {
    port: mqttPort,
    ...(community?.file.mainMeter && hasBattery && { mainMeter: { id: 'building' } }),
  };
}

export function buildNodeConfig(
  manifest: Manifest,
  node: ManifestNode,
  seeds: readonly string[],
  community?: LoadedCommunity | null,
): NodeConfig {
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
    mining: { hashPower: node.hashPower, minHashZeros: presetOf(manifest).minHashZeros },
    feeds: {
      prices: manifest.prices?.file ?? null,
      pricesFromMs: manifest.prices?.fromMs ?? null,
      ...pickReadOptions(manifest.prices ?? {}),
      pricePublication: manifest.community?.file.prices?.publication,
      seed: String(deriveSeed(BigInt(manifest.seed), 'weather')),
      ...((manifest.community ?? nodeModel(node) ?? startsWarm(manifest, node)) && {
        homeModel: HOME_MODEL_FILE,
      }),
    },
    household: isMinerOnly(node)
      ? null
      : {
          seed: String(householdSeed(BigInt(manifest.seed), node, community)),
          knowsPast: node.meter === undefined,
          ...presetOf(manifest).household,
          ...(isControlled(manifest.controller, node.member) && {
            controllerFile: manifest.controller!.file,
          }),
          ...(manifest.agents === false && { trading: false }),
          // What a steered battery delivers depends on when its set-points arrive, so a seed would not repeat a bill.
          ...(manifest.agents === false && node.meter === undefined && { batteryTrading: false }),
        },
    metering: configureMetering(manifest, node),
    log: {},
    ...(node.roles.includes('regulator') && { nodePolicy: findNodePolicy(manifest.objective) }),
    ...(manifest.policyFile && node.roles.includes('regulator') && { policyFile: manifest.policyFile }),
    ...(manifest.protectMembers === false && node.roles.includes('regulator') && { protectMembers: false }),
    // Testnet keys are not secret, and fault injection needs the development methods.
    dev: true,
    lab: '../..',
  });
}

export function deriveNodeKeys(manifest: Manifest, node: ManifestNode): NodeKeys {
  const hex = (seed: Uint8Array | null) => (seed === null ? null : seed.toHex());
  const { peer, account, meter, oracle, extraOracles, regulator, feeder } = keySeedsOf(manifest, node);

  return NodeKeys.parse({
    peer: peer.toHex(),
    account: hex(account),
    meter: hex(meter),
    oracle: hex(oracle),
    regulator: hex(regulator),
    ...(feeder === null ? {} : { feeder: feeder.toHex() }),
    ...(extraOracles.length > 0 && { extraOracles: extraOracles.map(hex) }),
  });
}

const modelPath = (dir: string, { name }: ManifestNode) => join(nodeFolder(dir, name), HOME_MODEL_FILE);

/** Whether the file holds this home model. Derived fields are ignored, because earlier releases did not store them. */
export function isSameModel(path: string, model: object | undefined): boolean {
  const textOf = (value: object | undefined) =>
    JSON.stringify({ ...value, scheme: undefined, hasNoLoad: undefined, typical: undefined });
  return textOf(JSON.parse(readFileSync(path, 'utf8'))) === textOf(model);
}

/** Whether the testnet in `dir` was created from the same terms, members and data. */
export function holdsCommunity(dir: string, manifest: Manifest, community: LoadedCommunity): boolean {
  return (
    manifest.community !== undefined &&
    JSON.stringify(copyForTestnet(manifest.community)) === JSON.stringify(copyForTestnet(community.plan)) &&
    manifest.nodes
      .slice(0, community.models.length)
      .every((node) => isSameModel(modelPath(dir, node), nodeModel(node, community)))
  );
}

/**
 * Writes the manifest and every node's data folder below `dir`; the manifest last, so that it means "complete".
 * `warmed` holds the members' models after the manifest's warm-up.
 */
export async function writeDataFolders(
  dir: string,
  manifest: Manifest,
  community?: LoadedCommunity | null,
  warmed: LoadedCommunity['models'] = [],
): Promise<void> {
  makePrivateFolder(dir);

  const genesis = genesisFileText(buildGenesis(manifest), { development: isDevelopment(manifest) });
  for (const node of manifest.nodes) {
    writeNodeFolder(nodeFolder(dir, node.name), {
      genesis,
      config: buildNodeConfig(manifest, node, await seedAddresses(manifest, node), community),
      keys: deriveNodeKeys(manifest, node),
    });
    const model = startsWarm(manifest, node) ? warmed[node.member!] : nodeModel(node, community);
    writeHomeModel(nodeFolder(dir, node.name), model);
  }

  writeFileAtomic(manifestPath(dir), `${JSON.stringify(manifest, null, 2)}\n`, {
    exclusive: true,
    mode: 0o600,
  });
}

/** Replaces the manifest, and the genesis of every node, in a testnet that has no chain yet. */
export function writeGenesis(dir: string, manifest: Manifest): void {
  const genesis = genesisFileText(buildGenesis(manifest), { development: isDevelopment(manifest) });
  for (const { name } of manifest.nodes) writeFileAtomic(dataFolder(nodeFolder(dir, name)).genesis, genesis);
  writeManifest(dir, manifest);
}
