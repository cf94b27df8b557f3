/** The homes of nodes: each meter with the broker of its own node, its key, and the calendar of the chain. */

import { genesisRoot } from '../../../chain/consensus/genesis.ts';
import { calendarStepAt, stepsPerDay } from '../../../chain/market/windows.ts';
import { accountName } from '../../../chain/protocol/accounts.ts';
import { localClock, localeOf } from '../../../chain/protocol/locale.ts';
import type { Signer } from '../../../chain/protocol/signing.ts';
import type { Genesis } from '../../../chain/protocol/types.ts';
import { homeOf } from '../../../daemon/roles/metering/household-meter.ts';
import { FEEDER_METER, meteringSecret } from '../../../daemon/roles/metering/metering.ts';
import { forbidsSimulation } from '../../../daemon/roles/real-home.ts';
import { readGenesis } from '../../../daemon/store/chain/open-chain.ts';
import { cloudyPvW } from '../../../home/forecast/cloudy-pv.ts';
import { expectedLoadW } from '../../../home/forecast/load-profile.ts';
import { clearSkyPvW } from '../../../home/forecast/solar.ts';
import { createHomeMeter, type StatedPower } from '../../../home/household/home/meter.ts';
import { brokerPassword } from '../../../home/metering/credentials.ts';
import { nodeFolder } from '../../../inputs/community/folder.ts';
import { readManifest } from '../../../inputs/community/manifest-file.ts';
import { readOwnHome } from '../../../inputs/community/own-home.ts';
import { findStatedEnergy, followStated, type Stated } from '../../../inputs/community/stated.ts';
import { dataFolder } from '../../../inputs/config/data-folder.ts';
import { readJsonFile } from '../../../inputs/config/json-file.ts';
import type { MeteringConfig } from '../../../inputs/config/metering-config.ts';
import { NodeConfig, NodeKeys } from '../../../inputs/config/node-config.ts';
import { createClearness } from '../../../inputs/feeds/clearness.ts';
import { createClimate } from '../../../inputs/feeds/climate.ts';
import { signerFromSeed } from '../../../platform/crypto/ed25519.ts';
import { fromHex } from '../../../platform/util/bytes.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';
import { listenerUrl } from '../../../platform/util/hosts.ts';
import { HOUR_MS } from '../../../platform/util/time.ts';
import { usageError } from '../../../platform/util/usage-error.ts';
import type { SimulatedMeter } from './homes.ts';

/** Destination of a home's readings, and the meter's signer. */
export interface HomeBroker {
  readonly url: string;
  readonly password: string;
  /** Null: the meter does not sign. */
  readonly signer: Signer | null;
}

export interface NodeHome extends SimulatedMeter {
  readonly broker: HomeBroker;
  /** Where the home's node expects the main meter's readings; absent: it follows none. */
  readonly mainMeter?: { readonly meterId: string; readonly broker: HomeBroker } | undefined;
}

export interface NodeHomes {
  /** Identifies the homes by their genesis, wherever their folder is. */
  readonly key: string;
  readonly homes: readonly NodeHome[];
  /** Broker of the homes' feeder meter; null if that meter is not read. */
  readonly feeder: HomeBroker | null;
  /** A wall-clock time and the corresponding calendar time. */
  readonly anchor: { readonly wallMs: number; readonly simulatedMs: number };
  /** Calendar seconds per real second. */
  readonly speed: number;
  /** Length of a step in the calendar. */
  readonly stepMs: number;
  /** Adopts the readings that a test has set since the last call. */
  readonly refresh?: (() => void) | undefined;
}

/** Spreads the energy that a test has set evenly over each step. A step's length divides an hour, so no Wh is lost. */
function followPower(genesis: Genesis, member: number, getStated: () => Stated | undefined): StatedPower {
  const stepsPerHour = HOUR_MS / genesis.params.stepNominalMs;

  return (utcMs) => {
    const energy = findStatedEnergy(getStated(), member, calendarStepAt(genesis, utcMs));
    return energy && { importW: energy.importWh * stepsPerHour, exportW: energy.exportWh * stepsPerHour };
  };
}

function openHome(root: string, genesis: Genesis, getStated?: () => Stated | undefined): NodeHome | null {
  const folder = dataFolder(root);
  const config = readJsonFile(folder.config, NodeConfig);
  if (forbidsSimulation(config, genesis)) {
    throw usageError(
      `${root} belongs to a founded community, which would bill the simulated readings`,
      'connect a meter instead (docs/guides/meters.md)',
    );
  }

  const keys = readJsonFile(folder.keys, NodeKeys);
  const { member: index, household, metering, feeds } = config;
  const member = index === null ? undefined : genesis.members[index];
  if (
    index === null ||
    member === undefined ||
    household === null ||
    metering === null ||
    keys.meter === null
  )
    return null;

  const { latitudeMicroDeg, longitudeMicroDeg, ...home } = homeOf(member);
  const community = BigInt(feeds.seed);
  const model = readOwnHome(root, config, localeOf(genesis.policy));
  const warmUpDays = (model?.start?.history.length ?? 0) / stepsPerDay(genesis);
  const meter = createHomeMeter(
    {
      ...home,
      location: { latitudeMicroDeg, longitudeMicroDeg },
      seed: BigInt(household.seed),
      model,
    },
    {
      expectedLoadW,
      clearSkyPvW,
      cloudyPvW,
      localTime: localClock(genesis.policy),
      clearnessBpsAt: createClearness(community, genesis.params.calendarStartMs, { warmUpDays })
        .clearnessBpsAt,
      temperatureAt: createClimate(community).temperatureAt,
    },
    genesis.params.calendarStartMs,
    getStated && followPower(genesis, index, getStated),
  );

  const meterId = accountName(index);
  const signer = signerFromSeed(fromHex(keys.meter)!);
  const main = metering.mainMeter;
  const mainMeter = main && {
    meterId: main.id,
    broker: { ...brokerOf(metering, keys, main.id), signer: null },
  };
  return { meterId, meter, mainMeter, broker: { ...brokerOf(metering, keys, meterId), signer } };
}

function brokerOf({ broker, host, port }: MeteringConfig, keys: NodeKeys, meterId: string) {
  return {
    url: broker === 'embedded' ? listenerUrl('mqtt', host, port) : broker,
    password: brokerPassword(meteringSecret(keys), meterId),
  };
}

/** Null: this node does not read the feeder's meter. */
function openFeeder(root: string): HomeBroker | null {
  const folder = dataFolder(root);
  const { metering, roles } = readJsonFile(folder.config, NodeConfig);
  if (metering === null || !roles.includes('network-operator')) return null;
  return { ...brokerOf(metering, readJsonFile(folder.keys, NodeKeys), FEEDER_METER), signer: null };
}

function calendarOf({ timeMs, params }: Genesis): Pick<NodeHomes, 'anchor' | 'speed' | 'stepMs'> {
  const { calendarStartMs, firstStepDelayMs, stepMs, stepNominalMs } = params;
  return {
    anchor: { wallMs: timeMs + firstStepDelayMs, simulatedMs: calendarStartMs },
    speed: stepNominalMs / stepMs,
    stepMs: stepNominalMs,
  };
}

export const GENESIS_KEY_PREFIX = 'genesis:';

const deriveKey = (genesis: Genesis): string => GENESIS_KEY_PREFIX + genesisRoot(genesis).toHex();

/** The home of one node. Readings go to `url`, because its broker may listen on any free port. Throws USAGE. */
export function nodeHome(dataDir: string, url: string): NodeHomes {
  const { genesis } = readGenesis(dataFolder(dataDir).genesis, { development: true });
  const home = openHome(dataDir, genesis);
  if (home === null) {
    throw usageError(
      `the node of ${dataDir} reads no simulated home by MQTT`,
      'set member, household and metering in its node.json',
    );
  }
  return {
    key: `${deriveKey(genesis)}:${home.meterId}`,
    // One home's flow is not the main meter's.
    homes: [{ ...home, mainMeter: undefined, broker: { ...home.broker, url } }],
    feeder: null,
    ...calendarOf(genesis),
  };
}

/** Throws TESTNET_MISSING. */
export function testnetHomes(dir: string): NodeHomes {
  const manifest = readManifest(dir);
  const first = manifest?.nodes[0];
  if (manifest === null || first === undefined) {
    throw new WattmeshError({
      code: 'TESTNET_MISSING',
      message: `there is no testnet in ${dir}`,
      remedy: 'specify the folder that "testnet up" printed',
      details: { dir },
    });
  }

  const path = dataFolder(nodeFolder(dir, first.name)).genesis;
  const { genesis } = readGenesis(path, { development: true });

  const simulated = manifest.nodes.filter(({ meter }) => meter === undefined);
  const roots = simulated.map(({ name }) => nodeFolder(dir, name));
  // A simulated feeder cannot include the energy of a real meter and would flag every step.
  const hasFeeder = simulated.length === manifest.nodes.length;

  const readStated = followStated(dir);
  let { stated } = manifest;

  return {
    key: deriveKey(genesis),
    homes: roots.flatMap((root) => openHome(root, genesis, () => stated) ?? []),
    refresh() {
      stated = readStated();
    },
    feeder: hasFeeder ? (roots.flatMap((root) => openFeeder(root) ?? [])[0] ?? null) : null,
    ...calendarOf(genesis),
  };
}
