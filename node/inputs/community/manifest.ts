/** A testnet's manifest: its nodes and all inputs from which their genesis and data folders are derived. */

import * as z from 'zod';
import { MIN_REPORTS } from '../../chain/market/observations.ts';
import { MIN_MINERS } from '../../chain/protocol/authorities.ts';
import { hasHousehold } from '../../chain/protocol/households.ts';
import type { Preset } from '../../chain/protocol/presets/interface.ts';
import { BASE_VERSION, rulesOfVersion } from '../../chain/protocol/versions.ts';
import { PRICE_READ_FIELDS } from '../config/feeds-config.ts';
import { ROLES } from '../config/node-config.ts';
import { drawHashPowers, drawHomes, Home } from './community.ts';
import { CONFIGURED_PRESET, presetOf } from './configured.ts';
import { ControllerChoice, requireControlledHomes } from './controller-choice.ts';
import { CommunityPlan } from './file/plan.ts';
import { StoredDevice } from './model-file.ts';
import { chooseProtection, type PolicyChoice } from './policy-choice.ts';
import { equipHomes, hasDevices } from './preset-devices.ts';
import { pickStoredOptions, STORED_OPTIONS, type StoredOptions } from './run-option-lists.ts';
import { buildOptionFields } from './run-option-schema.ts';
import { drawSeedLoad } from './seed-load.ts';
import { fitQuotas, Quotas } from './size.ts';
import { Stated } from './stated.ts';

/** A sole miner competes with nobody, so it gets the least mean power that `drawHashPowers` allows. */
const SOLE_HASH_POWER = 0.4;

const port = z.int().min(1).max(65_535);
const count = z.int().min(0);

const ManifestNode = z.strictObject({
  name: z.string(),
  roles: z.array(z.enum(ROLES)),
  /** Member number; null for a node that was added later, and has no household or is not admitted yet. */
  member: count.nullable(),
  /** Its home joined after the genesis, and is no part of it. The node simulates that home itself. */
  joined: z.literal(true).optional(),
  oracle: count.nullable(),
  /** How many of the oracles after `oracle` the node also reports for; absent: none. */
  extraOracles: count.optional(),
  hashPower: z.number().min(0.1).max(1),
  p2pPort: port,
  rpcPort: port,
  /** Port of the broker that the member's meter publishes to; null if the node reads no meter. */
  mqttPort: port.nullable().default(null),
  /** The user's own device; absent: the home is simulated. */
  meter: z.strictObject({ id: z.string(), payload: z.string(), device: z.string().nullable() }).optional(),
  home: Home.nullable(),
  /** A preset home's car and water heater; those of a community file are in its models. */
  flexible: z.array(StoredDevice).optional(),
  /** See `HomeModel`. */
  dailyLoadW: z.array(count).length(24).optional(),
});
export type ManifestNode = z.infer<typeof ManifestNode>;

export const isFounder = ({ member, joined }: ManifestNode): boolean => member !== null && !joined;

export const isMinerOnly = ({ home }: ManifestNode): boolean => home !== null && !hasHousehold(home);

/** The numbers of the oracles whose keys a node holds. */
export function listOracles({ oracle, extraOracles = 0 }: ManifestNode): number[] {
  return oracle === null ? [] : Array.from({ length: 1 + extraOracles }, (_, i) => oracle + i);
}

/** Every TCP port that a node listens on. */
export function portsOf({ rpcPort, p2pPort, mqttPort }: ManifestNode): number[] {
  return mqttPort === null ? [rpcPort, p2pPort] : [rpcPort, p2pPort, mqttPort];
}

export const Manifest = z.strictObject({
  version: z.literal(1),
  preset: z.string(),
  /** Protocol version of the genesis. */
  protocol: count.default(BASE_VERSION),
  /** Text of the configuration file that overrides the preset. */
  config: z.string().nullable().default(null),
  /** The community file that overrides the preset. */
  community: CommunityPlan.optional(),
  /** From `--policy`: the built-in policy, and the absolute path of a policy file. */
  objective: z.string().optional(),
  policyFile: z.string().optional(),
  controller: ControllerChoice.optional(),
  // An absent `protectMembers` means on, and absent `warmUpDays` none. The warm-up's result is in the home models.
  ...buildOptionFields<StoredOptions>(STORED_OPTIONS),
  date: z.iso.date().optional(),
  /** Absent: no test has set a reading or a price. */
  stated: Stated.optional(),
  /** Absent: the members fit the preset's quotas. */
  quotas: Quotas.optional(),
  /** Hashes per second of hash power 1 in the genesis; absent: the preset's. */
  hashUnit: z.int().min(1).optional(),
  /** Determines keys, homes, weather and hash powers. */
  seed: z.string().regex(/^\d{1,19}$/),
  /** Genesis time, UTC ms. */
  timeMs: count,
  prices: z
    .strictObject({
      file: z.string(),
      date: z.string(),
      fromMs: z.int(),
      ...PRICE_READ_FIELDS,
      price: z.string().default('pun'),
    })
    .nullable(),
  /** Number of light nodes per process. */
  nodesPerProcess: z.int().min(1).default(1),
  nodes: z.array(ManifestNode).min(1),
  /** Deleted nodes that had a home. The chain keeps their members, and the keys that derive from their names. */
  removed: z.array(ManifestNode).optional(),
  /** From `testnet up --steps`: what a report covers by default. */
  reportSteps: z.int().min(1).optional(),
});
export type Manifest = z.infer<typeof Manifest>;

/** The nodes of the genesis members, removed or not, by member number. */
export function listFounders({ nodes, removed = [] }: Manifest): ManifestNode[] {
  return [...nodes, ...removed].filter(isFounder).sort((a, b) => a.member! - b.member!);
}

/** Whether the genesis has too few miners for a real community. */
export function isDevelopment({ miners = MIN_MINERS }: Pick<Manifest, 'miners'>): boolean {
  return miners < MIN_MINERS;
}

export interface ManifestOptions
  extends Omit<PolicyChoice, 'protectMembers'>,
    StoredOptions,
    Pick<Manifest, 'controller'> {
  preset: string;
  /** Protocol version of the genesis; default: the preset's newest. */
  protocol?: number | undefined;
  /** Text of a configuration file. */
  config?: string | null;
  community?: CommunityPlan | undefined;
  seed: string;
  timeMs: number;
  /** First of 3 x nodes contiguous ports: RPC ports, then P2P ports, then MQTT broker ports. */
  portBase: number;
  prices?: Manifest['prices'];
  /**
   * Runs households as light nodes beside the miners. Null: all nodes are full nodes and the first ones mine. Default:
   * the preset's setting.
   */
  light?: LightOptions | null;
  /** Number of members where all are full nodes. Default: the preset's. */
  members?: number | undefined;
  /** Keeps our own load model, for a configuration that only sets the community's size. */
  keepsLoadModel?: boolean | undefined;
  /** Gives no node more than one oracle key, as releases up to 0.4.0 did. */
  oneOracleKey?: boolean | undefined;
}

export interface LightOptions {
  nodesPerProcess: number;
  /** Default: the preset's count. */
  prosumers?: number | undefined;
}

/**
 * A testnet's light node options: the preset's, overridden by `asked`. Null if all nodes are full nodes, which is the
 * default with a configuration file.
 */
export function lightOf(
  { preset, config }: { preset: Preset; config: string | null },
  asked: { nodesPerProcess?: number | undefined; prosumers?: number | undefined } = {},
): LightOptions | null {
  const usual = config === null ? preset.nodesPerProcess : undefined;
  const { nodesPerProcess = usual, prosumers } = asked;
  if (nodesPerProcess === undefined && prosumers === undefined) return null;
  return { nodesPerProcess: nodesPerProcess ?? 1, prosumers };
}

/** Groups nodes by process: `nodesPerProcess` light nodes share one, and every other node has its own. */
export function processesOf(
  { nodesPerProcess }: Pick<Manifest, 'nodesPerProcess'>,
  nodes: readonly ManifestNode[],
): ManifestNode[][] {
  const isLight = (node: ManifestNode) => node.roles.includes('light');
  const light = nodes.filter(isLight);
  const groups = nodes.filter((node) => !isLight(node)).map((node) => [node]);
  for (let i = 0; i < light.length; i += nodesPerProcess) groups.push(light.slice(i, i + nodesPerProcess));
  return groups;
}

/** Zero-padded names that sort in numeric order: n01 .. n12, n001 .. n100. */
export function nodeName(index: number, total: number): string {
  return `n${String(index + 1).padStart(Math.max(2, String(total).length), '0')}`;
}

/** The names of nodes that are added later: x01, x02, ... */
export const nameAddedNode = (index: number): string => `x${String(index + 1).padStart(2, '0')}`;

/** The oracle number of node `index`, or null. Oracles are spread evenly, at most one per node. */
function oracleAt(index: number, total: number, oracles: number): number | null {
  for (let k = 0; k < oracles; k++) {
    if (Math.floor(((k + 1) * total) / (oracles + 1)) === index) return k;
  }
  return null;
}

/** Where the full nodes are too few to establish a price, the last one holds the remaining oracle keys. */
function countExtraOracles({ protocol, community }: Preset, full: number): number {
  const quorum = rulesOfVersion(protocol).toleratesMissingOracle ? 2 : MIN_REPORTS;
  return full < quorum ? community.oracles - full : 0;
}

/** Appends members without a grid connection until there are enough miners. */
function withMinerOnly(homes: readonly Home[], miners: number): Home[] {
  const minerOnly = { ...homes[0]!, connectionW: 0, pvWp: 0, batteryWh: 0, residents: 0, areaM2: 0 };
  return Array.from({ length: Math.max(homes.length, miners) }, (_, i) => homes[i] ?? minerOnly);
}

/** A preset's homes get devices, or the Prosumers project's load. A community file has its own models. */
function addHomeModels(
  homes: Home[],
  preset: Preset,
  { community, config = null, keepsLoadModel, ...options }: ManifestOptions,
): (Pick<ManifestNode, 'flexible' | 'dailyLoadW'> & { home: Home })[] {
  const seed = BigInt(options.seed);
  if (community || keepsLoadModel) return homes.map((home) => ({ home }));

  if (config !== null || preset.name === CONFIGURED_PRESET)
    return homes.map((home, member) => ({ home, dailyLoadW: drawSeedLoad(seed, member) }));
  return hasDevices(preset) ? equipHomes(homes, seed) : homes.map((home) => ({ home }));
}

/**
 * Plans a testnet deterministically. The first nodes mine, the last full node is the regulator, and the one before it
 * reads the feeder's meter. Throws GENESIS_SIZE and the codes of `presetOf`.
 */
export function createManifest(options: ManifestOptions): Manifest {
  const config = options.config ?? null;
  const preset = presetOf({ ...options, config });
  const { community } = preset;
  const { light = lightOf({ preset, config }) } = options;
  const seed = BigInt(options.seed);
  const prosumers = light?.prosumers ?? options.members ?? community.prosumers;
  const size = light ? prosumers + community.miners : Math.max(prosumers, options.miners ?? 0);
  const quotas = options.community ? undefined : fitQuotas(preset.params, size);
  const drawn = options.community
    ? withMinerOnly(options.community.homes, community.miners)
    : drawHomes({ ...community, prosumers: size }, seed);
  const members = addHomeModels(drawn, preset, options);
  requireControlledHomes(
    options.controller,
    (member) => member < drawn.length && hasHousehold(drawn[member]!),
  );
  const protectMembers = chooseProtection(options);
  const powers = community.miners === 1 ? [SOLE_HASH_POWER] : drawHashPowers(community.miners, seed);
  const total = drawn.length;
  // Oracles, the regulator and the network operator need the whole chain.
  const full = light ? community.miners : total;
  // The feeder's meter reports to a household's broker.
  const feederNode = Math.min(Math.max(0, full - 2), drawn.findLastIndex(hasHousehold));
  const extraOracles = options.oneOracleKey ? 0 : countExtraOracles(preset, full);
  const nodes = members.map(({ home, ...devices }, i): ManifestNode => {
    const oracle = oracleAt(i, full, community.oracles);
    const roles: ManifestNode['roles'] = hasHousehold(home) ? ['prosumer'] : [];
    if (i < community.miners) roles.unshift('miner');
    if (i >= full) roles.unshift('light');
    if (i === full - 1) roles.push('regulator');
    if (i === feederNode) roles.push('network-operator');
    if (oracle !== null) roles.push('oracle');
    return {
      name: nodeName(i, total),
      roles,
      member: i,
      oracle,
      ...(i === full - 1 && extraOracles > 0 && { extraOracles }),
      hashPower: powers[i] ?? 1,
      p2pPort: options.portBase + total + i,
      rpcPort: options.portBase + i,
      mqttPort: hasHousehold(home) ? options.portBase + 2 * total + i : null,
      home,
      ...devices,
    };
  });
  return {
    version: 1,
    preset: options.preset,
    protocol: preset.protocol,
    config,
    ...(options.community && { community: options.community }),
    ...(options.objective && { objective: options.objective }),
    ...(options.controller && { controller: options.controller }),
    ...(options.policyFile && { policyFile: options.policyFile }),
    ...pickStoredOptions({ ...options, protectMembers, warmUpDays: options.warmUpDays || undefined }),
    ...(quotas && { quotas }),
    seed: options.seed,
    timeMs: options.timeMs,
    prices: options.prices ?? null,
    nodesPerProcess: light?.nodesPerProcess ?? 1,
    nodes,
  };
}
