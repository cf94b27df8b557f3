/** The data folder of a household that joins a community through one of its nodes. */

import { randomBytes } from 'node:crypto';
import { existsSync } from 'node:fs';
import { createGenesisBlock, createGenesisState } from '../../chain/consensus/genesis.ts';
import { blockId } from '../../chain/protocol/codec.ts';
import { genesisFromJson } from '../../chain/protocol/genesis-file.ts';
import type { HeatingType } from '../../chain/protocol/households.ts';
import { publicKeyOf } from '../../inputs/community/keys.ts';
import { dataFolder } from '../../inputs/config/data-folder.ts';
import { type HomeConfig, LOCATION_GRID_MICRO_DEG, NodeConfig } from '../../inputs/config/node-config.ts';
import { createFiles } from '../../platform/files/atomic-write.ts';
import { parseAddress } from '../../platform/p2p/addresses/addresses.ts';
import { type FetchedGenesis, fetchGenesis } from '../../platform/p2p/membership/fetch-genesis.ts';
import { equalBytes } from '../../platform/util/bytes.ts';
import { WattmeshError } from '../../platform/util/errors.ts';
import { usageError } from '../../platform/util/usage-error.ts';
import { realHomeSettings } from '../roles/real-home.ts';
import { developmentChain, readOffer, requireKnownVersion } from '../store/chain/genesis-offer.ts';
import { decodeMessage, PublicTerms, Refusal, SharedSeeds } from './admission/messages.ts';
import { homeDefaults, policyOfTerms, roundLocation } from './admission/terms.ts';
import { writeAsOwner } from './as-owner.ts';
import type { InitOptions } from './init.ts';
import { createDataFolder, genesisFileText, jsonText, writeNodeFolder } from './node-folder.ts';

/** User-supplied home attributes; the rest get defaults. Coordinates are rounded before they are stored. */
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

export interface JoinOptions extends Pick<InitOptions, 'dataDir' | 'rpcPort' | 'p2pPort' | 'p2pHost'> {
  /** Multiaddress of any node of the community. */
  address: string;
  home: HomeOptions;
  /** Also accept chains with fewer than ten miners. */
  development: boolean;
}

export interface Joined {
  dataDir: string;
  chainName: string;
  genesisHash: string;
  /** The account key that identifies the household in the community. */
  key: string;
  home: HomeConfig;
  /** The public terms of a members-only chain; null: the chain is open and the folder has its genesis. */
  termsFile: string | null;
}

/** A 90 m2 dwelling built in 1980, with two residents and no PV. */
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

function buildHome(defaults: PublicTerms['defaults'], given: HomeOptions): HomeConfig {
  const { latitude, longitude, ...rest } = given;
  const place = (degrees: number | undefined, fallback: number) =>
    degrees === undefined ? fallback : roundLocation(degrees * 1_000_000, LOCATION_GRID_MICRO_DEG);
  const named = Object.entries(rest).filter(([, value]) => value !== undefined);

  return {
    ...TYPICAL,
    ...(Object.fromEntries(named) as Partial<HomeConfig>),
    latitudeMicroDeg: place(latitude, defaults.latitudeMicroDeg),
    longitudeMicroDeg: place(longitude, defaults.longitudeMicroDeg),
    creditLimitNanoEur: defaults.creditLimitNanoEur,
  };
}

/** Throws JOIN_REFUSED if the answer is a refusal. */
export function requireAccepted(fetched: FetchedGenesis): FetchedGenesis {
  const refusal = decodeMessage(Refusal, fetched.bytes);
  if (refusal === null) return fetched;

  throw new WattmeshError({
    code: 'JOIN_REFUSED',
    message: `the node at ${fetched.address} refused: ${refusal.refused}`,
    remedy: 'check household.home in node.json, retry later, or use another full node of the community',
  });
}

function refuse(fetched: FetchedGenesis, why: string): never {
  throw new WattmeshError({
    code: 'JOIN_CHAIN',
    message: `the node at ${fetched.address} sent a genesis that does not match its chain: ${why}`,
    remedy: 'try another node of the community, and check that both run the same version of wattmesh',
    details: { agent: fetched.agent },
  });
}

/** Validates a genesis from an untrusted peer. Returns the text of the genesis file and the id of its block. */
export function checkFetchedGenesis(
  fetched: FetchedGenesis,
  { development, isExpected }: { development: boolean; isExpected(genesisHash: string): boolean },
) {
  const offered = readOffer(fetched.bytes, { development });
  const text = genesisFileText(offered.genesis, { development });
  const { genesis, nonce } = genesisFromJson(text);
  if (!equalBytes(nonce, offered.nonce)) refuse(fetched, 'the nonce does not match the first block');

  const { signedHeader } = createGenesisBlock(genesis, createGenesisState(genesis), nonce);
  const genesisHash = blockId(signedHeader.header).toHex();
  if (!isExpected(genesisHash)) refuse(fetched, 'it runs a different chain');
  return { text, genesis, genesisHash };
}

/** `text` is the file that identifies the chain: its public terms if it is members-only, else its genesis. */
function parseCommunity(fetched: FetchedGenesis, development: boolean) {
  const terms = decodeMessage(PublicTerms, fetched.bytes);
  if (terms !== null) {
    requireKnownVersion(terms.protocolVersion);
    for (const { policy } of [terms, ...(terms.scheduled ?? [])]) policyOfTerms(policy);
    if (terms.development && !development) throw developmentChain('it has too few miners');
    return { ...terms, chainName: terms.name, text: jsonText(terms) };
  }

  const isExpected = (hash: string) => fetched.supportsChain(hash.slice(0, 16));
  const { text, genesis, genesisHash } = checkFetchedGenesis(fetched, { development, isExpected });
  const defaults = homeDefaults(genesis, LOCATION_GRID_MICRO_DEG);
  return {
    text,
    genesisHash,
    defaults,
    chainName: new TextDecoder().decode(genesis.name),
    membersOnly: false,
  };
}

/**
 * Fetches the genesis or public terms from a peer and writes a folder with fresh keys; the location is rounded to a
 * hundredth of a degree before it is written. Throws DATA_FOLDER_IN_USE, CONFIG_INVALID and the codes of `fetchGenesis`
 * and `readOffer`.
 */
export async function joinCommunity(options: JoinOptions): Promise<Joined> {
  const { dataDir, development } = options;
  const folder = dataFolder(dataDir);
  if ([folder.genesis, folder.terms, folder.config, folder.keys].some(existsSync)) {
    throw new WattmeshError({
      code: 'DATA_FOLDER_IN_USE',
      message: `${dataDir} already contains a node`,
      remedy: 'choose an empty folder with --data-dir, or start the existing node',
      details: { path: dataDir },
    });
  }

  const fetched = requireAccepted(await fetchGenesis(options.address));
  const { text, chainName, genesisHash, defaults, membersOnly } = parseCommunity(fetched, development);
  const home = buildHome(defaults, options.home);

  const seeds = { peer: freshSeed(), account: freshSeed(), meter: freshSeed() };
  const key = publicKeyOf(seeds.account).toHex();
  const config = buildConfig(options, {
    home,
    name: `home-${key.slice(0, 6)}`,
    seeds: collectSeeds(fetched),
    membersOnly,
  });

  const keys = {
    peer: seeds.peer.toHex(),
    account: seeds.account.toHex(),
    meter: seeds.meter.toHex(),
    oracle: null,
    regulator: null,
  };

  if (membersOnly) {
    createDataFolder(dataDir);
    writeAsOwner(dataDir, () =>
      createFiles([
        { path: folder.terms, text },
        { path: folder.config, text: jsonText(config) },
        { path: folder.keys, text: jsonText(keys), mode: 0o600 },
      ]),
    );
  } else {
    writeNodeFolder(dataDir, { genesis: text, config, keys });
  }

  return { dataDir, chainName, genesisHash, key, home, termsFile: membersOnly ? folder.terms : null };
}

/** The node that answered, then its own seeds. Its loopback seeds are of use only on the same machine. */
export function collectSeeds({ address, bytes }: Pick<FetchedGenesis, 'address' | 'bytes'>): string[] {
  const first = parseAddress(address)!;
  const others = (decodeMessage(SharedSeeds, bytes)?.seeds ?? [])
    .flatMap((text) => parseAddress(text) ?? [])
    .filter(({ endpoint, loopback }) => endpoint !== first.endpoint && (first.loopback || !loopback));
  return [...new Set([address, ...others.map(({ text }) => text)])];
}

function freshSeed(): Uint8Array {
  return new Uint8Array(randomBytes(32));
}

/** Throws USAGE for an invalid household. */
function buildConfig(
  { rpcPort, p2pPort, p2pHost, development }: JoinOptions,
  {
    home,
    name,
    seeds,
    membersOnly,
  }: { home: HomeConfig; name: string; seeds: string[]; membersOnly: boolean },
): NodeConfig {
  const parsed = NodeConfig.safeParse({
    name,
    roles: ['prosumer'],
    member: null,
    p2p: { host: p2pHost, port: p2pPort, seeds, ...(membersOnly ? { membersOnly } : {}) },
    rpc: { port: rpcPort },
    mining: {},
    feeds: {},
    household: { seed: String(randomBytes(7).readUIntBE(0, 6)), home },
    ...(membersOnly ? realHomeSettings(home) : {}),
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
