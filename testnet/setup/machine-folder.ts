/** Data folders for a testnet across machines: each node generates its own, and all derive the same chain. */

import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { Genesis } from '../../node/chain/protocol/types.ts';
import { genesisVersion } from '../../node/chain/protocol/versions.ts';
import { genesisFileText } from '../../node/daemon/setup/node-folder.ts';
import { presetOf } from '../../node/inputs/community/configured.ts';
import { nodeFolder } from '../../node/inputs/community/folder.ts';
import { buildGenesis, chainNameOf, keySeedsOf } from '../../node/inputs/community/genesis.ts';
import { nodeModel, startsWarm } from '../../node/inputs/community/home-models.ts';
import {
  isDevelopment,
  type Manifest,
  type ManifestNode,
  processesOf,
} from '../../node/inputs/community/manifest.ts';
import {
  keepStoredHolidays,
  readManifest,
  readStoredGenesis,
  writeManifest,
} from '../../node/inputs/community/manifest-file.ts';
import { HOME_MODEL_FILE, writeHomeModel } from '../../node/inputs/community/model-file.ts';
import { writeTestnetFile } from '../../node/inputs/community/testnet-file.ts';
import { dataFolder } from '../../node/inputs/config/data-folder.ts';
import { readNodeConfig, withSettings } from '../../node/inputs/config/layers.ts';
import { NodeConfig } from '../../node/inputs/config/node-config.ts';
import { writeFileAtomic } from '../../node/platform/files/atomic-write.ts';
import { makePrivateFolder } from '../../node/platform/files/private-folder.ts';
import { identityFromSeed } from '../../node/platform/p2p/identity.ts';
import { WattmeshError } from '../../node/platform/util/errors.ts';
import { usageError } from '../../node/platform/util/usage-error.ts';
import {
  choosePreset,
  describeChanges,
  listSettings,
  planTestnet,
  type TestnetDescription,
} from './description.ts';
import { buildNodeConfig, deriveNodeKeys, isSameModel } from './folders.ts';
import { listPlacedSettings, type Placement, type Places, placeNodes, rpcUrlAt } from './placement.ts';

export interface MachineFolderOptions extends TestnetDescription, Placement {
  /** Protocol version of the genesis; default: that of an existing folder, else the preset's newest. */
  protocol?: number | undefined;
  /** Genesis time, UTC ms: the same on every machine. */
  timeMs: number;
  /** Joins a testnet of release 0.3.0 or earlier, whose date selected only the day in its price file. */
  keepCalendar?: boolean | undefined;
  /** Joins a testnet of release 0.4.0 or earlier, in which no node holds more than one oracle key. */
  oneOracleKey?: boolean | undefined;
  dataDir: string;
}

interface Written {
  dataDir: string;
  chainName: string;
  /** Whether the folder was created; false if it existed already. */
  isNew: boolean;
  /** The settings of an existing `node.json` that the options changed. */
  changed: string[];
}

export interface MachineFolder extends Written {
  node: string;
  roles: readonly string[];
  peerId: string;
  /** The folders of all nodes of the process, beginning with `dataDir`. */
  dataDirs: string[];
}

interface Plan {
  manifest: Manifest;
  places: Places;
}

interface PlannedFolder {
  node: ManifestNode;
  root: string;
}

const json = (value: unknown) => `${JSON.stringify(value, null, 2)}\n`;

function folderInUseError(path: string, problem: string): WattmeshError {
  return new WattmeshError({
    code: 'DATA_FOLDER_IN_USE',
    message: `${path} ${problem}`,
    remedy:
      'use the original options; for a new chain, choose an empty directory, or delete the volumes ' +
      '(docker compose down -v; kubectl delete pvc -l app.kubernetes.io/instance=RELEASE)',
    details: { path },
  });
}

/** Reconstructs the manifest of a folder from a release that stored none, using only the options of that release. */
function planEarlierFolder(
  { preset, config = null, seed }: TestnetDescription,
  genesis: Genesis,
): Promise<Manifest> {
  return planTestnet(
    { preset, config, seed, protectMembers: true },
    { timeMs: genesis.timeMs, protocol: genesisVersion(genesis), oneOracleKey: true },
  );
}

/** Plans the testnet. Throws DATA_FOLDER_IN_USE, naming each option that differs from those of an existing folder. */
async function planFolders(options: MachineFolderOptions, isProcess = false): Promise<Plan> {
  const { dataDir, timeMs, config = null, community } = options;
  const stored = readManifest(dataDir);
  const genesis = readStoredGenesis(dataDir);
  const existing = stored ?? (genesis && (await planEarlierFolder(options, genesis)));

  // An existing folder keeps what the options leave open, since the defaults differ between releases.
  const newest = presetOf({ preset: choosePreset(options), config, community: community?.plan }).protocol;
  const protocol = options.protocol ?? Math.min(newest, existing?.protocol ?? newest);
  const warmUpDays = options.warmUpDays ?? (existing ? (existing.warmUpDays ?? 0) : undefined);
  const protectMembers = options.protectMembers ?? (existing ? (existing.protectMembers ?? true) : undefined);
  const keepsCalendar = options.keepCalendar ?? (existing?.prices != null && existing.date === undefined);
  const oneOracleKey = options.oneOracleKey ?? existing?.nodes.every(({ extraOracles }) => !extraOracles);

  const planned = await planTestnet(
    { ...options, warmUpDays, protectMembers },
    { timeMs, protocol, keepsCalendar, oneOracleKey, exists: existing !== null },
  );
  const manifest = keepStoredHolidays(planned, dataDir);
  const places = placeNodes(manifest, options);
  if (existing === null) return { manifest, places };

  const list = (testnet: Manifest) => ({
    ...listSettings(testnet),
    genesisTime: new Date(testnet.timeMs).toISOString(),
    protocol: testnet.protocol,
    // It decides which nodes a process folder holds; other folders follow it.
    ...(!(isProcess && stored) && { nodesPerProcess: undefined }),
  });

  const changes = describeChanges(list(existing), list(manifest));
  const chainName = genesis && new TextDecoder().decode(genesis.name);
  if (!stored && chainName !== chainNameOf(manifest)) changes.push(`--preset or --seed (chain ${chainName})`);
  if (changes.length > 0) throw folderInUseError(dataDir, `was created with another ${changes.join(', ')}`);
  return { manifest, places };
}

/** Requires an existing folder to hold the same node, chain and home. Throws DATA_FOLDER_IN_USE. */
function requireSameNode(
  { community }: MachineFolderOptions,
  { manifest, genesis, node, root }: PlannedFolder & { manifest: Manifest; genesis: string },
): void {
  const folder = dataFolder(root);
  const differs = (path: string, text: string) => existsSync(path) && readFileSync(path, 'utf8') !== text;
  if (differs(folder.genesis, genesis)) throw folderInUseError(root, 'contains a different genesis');
  if (differs(folder.keys, json(deriveNodeKeys(manifest, node)))) {
    throw folderInUseError(
      root,
      `contains a node other than ${node.name}: --node, --process or --nodes-per-process differs`,
    );
  }

  const model = join(root, HOME_MODEL_FILE);
  if (community && existsSync(model) && !isSameModel(model, nodeModel(node, community))) {
    throw folderInUseError(root, 'was created with other data for --community');
  }
}

/** Writes or updates `node.json`; settings that no option decides are kept. Returns the paths of those that changed. */
function writeConfig(options: MachineFolderOptions, plan: Plan, { node, root }: PlannedFolder): string[] {
  const path = dataFolder(root).config;
  const isNew = !existsSync(path);

  // Others can reach these machines, so they allow fault injection only if the genesis needs development mode.
  const dev = isDevelopment(plan.manifest);
  const local = buildNodeConfig(plan.manifest, node, [], options.community);
  const before = isNew
    ? { ...local, metering: null, dev, lab: null }
    : readNodeConfig({ path, env: {}, settings: [] }).config;

  const changed: string[] = [];
  let config: NodeConfig = before;
  for (const [name, value] of Object.entries(listPlacedSettings(options, { ...plan, node }))) {
    const next = withSettings(config, [`${name}=${JSON.stringify(value)}`]);
    if (!isDeepStrictEqual(next, config)) changed.push(name);
    config = next;
  }

  // A node's embedded broker was set up by its owner, so the lack of `--broker` does not remove it.
  const broker = node.mqttPort === null ? null : options.broker;
  const current = before.metering?.broker ?? null;
  if (current !== broker && (broker !== null || current !== 'embedded')) {
    changed.push('metering.broker');
    // The simulator sends each battery's node a copy of the main meter's readings. On one broker, their ids must differ.
    const main = local.metering?.mainMeter;
    const metering = before.metering ?? { mainMeter: main && { id: `${main.id}-${node.name}` } };
    config = NodeConfig.parse({ ...config, metering: broker && { ...metering, broker } });
  }

  if (isNew || changed.length > 0) writeFileAtomic(path, json(config));
  return isNew ? [] : changed;
}

/** Creates or completes the folders. Nothing is written unless all of them fit the plan. */
async function writeFolders(
  options: MachineFolderOptions,
  plan: Plan,
  folders: readonly PlannedFolder[],
): Promise<Written> {
  const { dataDir, community, metersUrl = null } = options;
  const { manifest, places } = plan;
  const genesis = genesisFileText(buildGenesis(manifest), { development: isDevelopment(manifest) });
  for (const folder of folders) requireSameNode(options, { ...folder, manifest, genesis });

  const isNew = !existsSync(dataFolder(folders[0]!.root).genesis);
  const lacksModel = ({ root }: PlannedFolder) => !existsSync(join(root, HOME_MODEL_FILE));
  const needsWarmUp = folders.some((folder) => startsWarm(manifest, folder.node) && lacksModel(folder));
  const warmed = isNew || needsWarmUp ? await options.prepareHomes?.(manifest) : undefined;

  // The manifest comes first: without it, an interrupted folder would pass for one of an earlier release.
  makePrivateFolder(dataDir);
  writeManifest(dataDir, manifest);

  const urls = manifest.nodes.map(({ name }) => rpcUrlAt(places.get(name)!));

  const changed = folders.flatMap(({ node, root }) => {
    const folder = dataFolder(root);
    makePrivateFolder(root);
    if (!existsSync(folder.genesis)) writeFileAtomic(folder.genesis, genesis);
    if (!existsSync(folder.keys))
      writeFileAtomic(folder.keys, json(deriveNodeKeys(manifest, node)), { mode: 0o600 });
    if (lacksModel({ node, root })) {
      writeHomeModel(root, startsWarm(manifest, node) ? warmed![node.member!] : nodeModel(node, community));
    }
    writeTestnetFile(root, node, { manifest, urls, metersUrl, steps: options.steps });
    return writeConfig(options, plan, { node, root });
  });

  return { dataDir, chainName: chainNameOf(manifest), isNew, changed: [...new Set(changed)] };
}

/** Finds a node by name or position. Throws NODE_UNKNOWN. */
function requireNode({ nodes }: Manifest, given: string): ManifestNode {
  const node = nodes.find(({ name }, i) => name === given || String(i) === given);
  if (node !== undefined) return node;

  throw new WattmeshError({
    code: 'NODE_UNKNOWN',
    message: `unknown node "${given}"`,
    remedy: `use one of ${nodes[0]!.name} to ${nodes.at(-1)!.name}, or its index from 0 to ${nodes.length - 1}`,
  });
}

/** The nodes of one process. Throws NODE_UNKNOWN, and USAGE if the host pattern puts them on several machines. */
function requireProcess({ manifest, places }: Plan, index: number): ManifestNode[] {
  const processes = processesOf(manifest, manifest.nodes);
  const nodes = processes[index];
  if (nodes === undefined) {
    throw new WattmeshError({
      code: 'NODE_UNKNOWN',
      message: `unknown process ${index}`,
      remedy: `use an index from 0 to ${processes.length - 1}`,
    });
  }

  if (new Set(nodes.map(({ name }) => places.get(name)!.rpcPort)).size === nodes.length) return nodes;

  throw usageError(
    `process ${index} has ${nodes.length} nodes, so its hostname pattern needs {p}`,
    "use a pattern such as --hosts 'host-{p}', or --nodes-per-process 1",
  );
}

/**
 * Creates the data folder of one node, or those of one process: its further nodes get `DATADIR-NAME`. Anyone with the
 * seed holds every key, so use this for testing only. An existing folder takes over a changed placement, and refuses a
 * changed description. Throws USAGE, NODE_UNKNOWN, DATA_FOLDER_IN_USE and the codes of `planTestnet`.
 */
export async function writeMachineFolder(
  options: MachineFolderOptions & ({ node: string } | { process: number }),
): Promise<MachineFolder> {
  const { dataDir } = options;
  const plan = await planFolders(options, 'process' in options);
  const nodes =
    'process' in options ? requireProcess(plan, options.process) : [requireNode(plan.manifest, options.node)];
  const folders = nodes.map((node, i) => ({ node, root: i === 0 ? dataDir : `${dataDir}-${node.name}` }));

  const written = await writeFolders(options, plan, folders);
  const first = nodes[0]!;
  const { peerId } = identityFromSeed(keySeedsOf(plan.manifest, first).peer);

  return {
    ...written,
    node: first.name,
    roles: first.roles,
    peerId,
    dataDirs: folders.map(({ root }) => root),
  };
}

/**
 * Creates the folders of all nodes under one directory, for services that need the nodes' homes, such as simulated
 * meters. Gives the same guarantees as `writeMachineFolder`.
 */
export async function writeCommunityFolder(
  options: MachineFolderOptions,
): Promise<Written & { nodes: number; miners: number; processes: number }> {
  const plan = await planFolders(options);
  const { nodes } = plan.manifest;
  const folders = nodes.map((node) => ({ node, root: nodeFolder(options.dataDir, node.name) }));

  return {
    ...(await writeFolders(options, plan, folders)),
    nodes: nodes.length,
    miners: nodes.filter(({ roles }) => roles.includes('miner')).length,
    processes: processesOf(plan.manifest, nodes).length,
  };
}
