/** The data folder of a household that joins a community through one of its nodes. */
import { randomBytes } from 'node:crypto';
import { existsSync } from 'node:fs';
import { publicKeyOf } from '../../community/keys.ts';
import { dataFolder } from '../../config/data-folder.ts';
import { type HomeConfig, LOCATION_GRID_MICRO_DEG, NodeConfig } from '../../config/node-config.ts';
import { createGenesisBlock, createGenesisState } from '../../consensus/genesis.ts';
import { type FetchedGenesis, fetchGenesis } from '../../p2p/fetch-genesis.ts';
import { blockId } from '../../protocol/codec.ts';
import { genesisFromJson } from '../../protocol/genesis-file.ts';
import type { HeatingType } from '../../protocol/households.ts';
import type { Genesis } from '../../protocol/types.ts';
import { equalBytes, toHex } from '../../util/bytes.ts';
import { WattmeshError } from '../../util/errors.ts';
import { mean } from '../../util/statistics.ts';
import { usageError } from '../../util/usage-error.ts';
import { readOffer } from '../chain/genesis-offer.ts';
import { genesisFileText, writeNodeFolder } from './node-folder.ts';

/** What somebody says of a home; the rest is filled in. Degrees may be exact: they are rounded before they are kept. */
export interface HomeOptions {
  neighbourhood?: number | undefined;
  latitude?: number | undefined;
  longitude?: number | undefined;
  connectionW?: number | undefined;
  pvWp?: number | undefined;
  batteryWh?: number | undefined;
  heating?: HeatingType | undefined;
  residents?: number | undefined;
  areaM2?: number | undefined;
  yearBuilt?: number | undefined;
}

export interface JoinOptions {
  /** Multiaddress of any node of the community. */
  address: string;
  dataDir: string;
  rpcPort: number;
  p2pPort: number;
  p2pHost: string;
  home: HomeOptions;
  /** Chains with fewer than ten miners are taken too. */
  development: boolean;
}

export interface Joined {
  dataDir: string;
  chainName: string;
  genesisHash: string;
  /** Account key that the community will know the household by. */
  key: string;
  home: HomeConfig;
}

/** A dwelling of 90 m2 for two from 1980, without PV. */
const TYPICAL = {
  neighbourhood: 0,
  connectionW: 6000,
  pvWp: 0,
  batteryWh: 0,
  heating: 'natural_gas',
  residents: 2,
  areaM2: 90,
  yearBuilt: 1980,
} as const;

/** To the nearest hundredth of a degree. */
function onGrid(microDeg: number): number {
  // Never -0, which JSON would keep as 0 and a comparison would not.
  return Math.round(microDeg / LOCATION_GRID_MICRO_DEG) * LOCATION_GRID_MICRO_DEG + 0;
}

function meanOf(values: readonly number[]): number {
  return values.length === 0 ? 0 : mean(values);
}

/** The household with every default: where no place is given, the middle of the community; the least credit limit. */
function homeOf({ members }: Genesis, given: HomeOptions): HomeConfig {
  const { latitude, longitude, ...rest } = given;
  const place = (degrees: number | undefined, all: readonly number[]) =>
    onGrid(degrees === undefined ? meanOf(all) : degrees * 1_000_000);
  const named = Object.entries(rest).filter(([, value]) => value !== undefined);
  const limits = members.map((member) => member.creditLimitNanoEur);
  const least = limits.reduce((low, limit) => (limit < low ? limit : low), limits[0] ?? 0n);
  return {
    ...TYPICAL,
    ...(Object.fromEntries(named) as Partial<HomeConfig>),
    latitudeMicroDeg: place(
      latitude,
      members.map((member) => member.latitudeMicroDeg),
    ),
    longitudeMicroDeg: place(
      longitude,
      members.map((member) => member.longitudeMicroDeg),
    ),
    creditLimitNanoEur: least.toString(),
  };
}

function refuse(fetched: FetchedGenesis, why: string): never {
  throw new WattmeshError({
    code: 'JOIN_CHAIN',
    message: `the node at ${fetched.address} sent a genesis that does not match its chain: ${why}`,
    remedy: 'try another node of the community, and check that both run the same version of wattmesh',
    details: { agent: fetched.agent },
  });
}

/** The text of the genesis file and the id of its block, once everything that a stranger said has been checked. */
function check(fetched: FetchedGenesis, development: boolean) {
  const offered = readOffer(fetched.bytes, { development });
  const text = genesisFileText(offered.genesis, { development });
  const { genesis, nonce } = genesisFromJson(text);
  if (!equalBytes(nonce, offered.nonce)) refuse(fetched, 'the nonce does not match the first block');
  const { signedHeader } = createGenesisBlock(genesis, createGenesisState(genesis), nonce);
  const genesisHash = toHex(blockId(signedHeader.header));
  if (!fetched.speaks(genesisHash.slice(0, 16))) refuse(fetched, 'it runs a different chain');
  return { text, genesis, genesisHash };
}

/**
 * Fetches the genesis from a peer, checks it, and writes a folder with fresh keys; the location is rounded to a
 * hundredth of a degree before it is written. Throws DATA_FOLDER_IN_USE, CONFIG_INVALID and the codes of `fetchGenesis`
 * and `readOffer`.
 */
export async function joinCommunity(options: JoinOptions): Promise<Joined> {
  const { dataDir, development } = options;
  if (existsSync(dataFolder(dataDir).genesis)) {
    throw new WattmeshError({
      code: 'DATA_FOLDER_IN_USE',
      message: `${dataDir} already contains a node`,
      remedy: 'choose an empty folder with --data-dir, or start the existing node',
      details: { path: dataDir },
    });
  }
  const fetched = await fetchGenesis(options.address);
  const { text, genesis, genesisHash } = check(fetched, development);
  const home = homeOf(genesis, options.home);
  const seeds = { peer: freshSeed(), account: freshSeed(), meter: freshSeed() };
  const key = toHex(publicKeyOf(seeds.account));
  writeNodeFolder(dataDir, {
    genesis: text,
    config: configOf(options, { home, name: `home-${key.slice(0, 6)}`, seed: fetched.address }),
    keys: {
      peer: toHex(seeds.peer),
      account: toHex(seeds.account),
      meter: toHex(seeds.meter),
      oracle: null,
      regulator: null,
    },
  });
  return { dataDir, chainName: new TextDecoder().decode(genesis.name), genesisHash, key, home };
}

function freshSeed(): Uint8Array {
  return new Uint8Array(randomBytes(32));
}

/** Throws USAGE for a household that cannot be. */
function configOf(
  { rpcPort, p2pPort, p2pHost, development }: JoinOptions,
  { home, name, seed }: { home: HomeConfig; name: string; seed: string },
): NodeConfig {
  const parsed = NodeConfig.safeParse({
    name,
    roles: ['prosumer'],
    member: null,
    p2p: { host: p2pHost, port: p2pPort, seeds: [seed] },
    rpc: { port: rpcPort },
    mining: { enabled: false },
    feeds: {},
    household: { seed: String(randomBytes(7).readUIntBE(0, 6)), home },
    log: {},
    dev: development,
  });
  if (parsed.success) return parsed.data;
  const [issue] = parsed.error.issues;
  throw usageError(
    `${issue!.path.at(-1)?.toString() ?? 'household'}: ${issue!.message}`,
    'correct the household options; see: wattmesh init --help',
  );
}
