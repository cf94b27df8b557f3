/** Builds the genesis from a manifest. */

import { STATUS } from '../../chain/protocol/membership.ts';
import type { Genesis, Member } from '../../chain/protocol/types.ts';
import { versionField } from '../../chain/protocol/versions.ts';
import { presetOf } from './configured.ts';
import { creditLimitOf } from './file/terms.ts';
import { deriveKeySeed, publicKeyOf } from './keys.ts';
import { listFounders, listOracles, type Manifest, type ManifestNode } from './manifest.ts';

/** The keys of a node's data folder, as 32-byte seeds; null where the node has no such role. */
export interface NodeKeySeeds {
  peer: Uint8Array;
  account: Uint8Array;
  meter: Uint8Array;
  oracle: Uint8Array | null;
  extraOracles: Uint8Array[];
  regulator: Uint8Array | null;
  feeder: Uint8Array | null;
}

/** Marks a chain name whose neighbourhoods may differ from its preset's. */
export const CONFIGURED_MARK = '-configured-';

/** All keys of one node, derived from the testnet's seed and the node's name. */
export function keySeedsOf(manifest: Manifest, node: ManifestNode): NodeKeySeeds {
  const derive = (purpose: string) => deriveKeySeed(manifest.seed, `${node.name} ${purpose}`);
  return {
    peer: derive('peer'),
    account: derive('account'),
    meter: derive('meter'),
    oracle: node.roles.includes('oracle') ? derive('oracle') : null,
    extraOracles: listOracles(node)
      .slice(1)
      .map((number) => derive(`oracle ${number}`)),
    regulator: node.roles.includes('regulator') ? derive('regulator') : null,
    feeder: node.roles.includes('network-operator') ? derive('feeder') : null,
  };
}

/** The name of a testnet's chain. */
export function chainNameOf({ preset, config, community, seed }: Manifest): string {
  if (community) return `community-${seed}`;
  return config === null ? `${preset}-${seed}` : `${preset}${CONFIGURED_MARK}${seed}`;
}

/** The genesis of a testnet: a function of its manifest alone. Throws the codes of `presetOf`. */
export function buildGenesis(manifest: Manifest): Genesis {
  const preset = presetOf(manifest);
  const households = listFounders(manifest).flatMap((node) => {
    const { member, home } = node;
    return member === null || home === null ? [] : [{ node, member, home }];
  });
  const keys = households.map(({ node }) => keySeedsOf(manifest, node));
  const { creditLimitNanoEur } = preset.community;
  const members = households.map(
    ({ home }, i): Member => ({
      key: publicKeyOf(keys[i]!.account),
      meterKey: publicKeyOf(keys[i]!.meter),
      ...home,
      status: STATUS.active,
      suspendedUntilStep: 0,
      creditLimitNanoEur: manifest.community
        ? creditLimitOf(manifest.community.file, i, creditLimitNanoEur)
        : creditLimitNanoEur,
    }),
  );
  const holders = (purpose: 'regulator' | 'feeder') =>
    keys.flatMap((seeds) => (seeds[purpose] === null ? [] : [publicKeyOf(seeds[purpose])]));
  return {
    name: new TextEncoder().encode(chainNameOf(manifest)),
    timeMs: manifest.timeMs,
    ...versionField(preset.protocol),
    params: preset.params,
    policy: preset.policy,
    members,
    miners: households
      .filter(({ node }) => node.roles.includes('miner'))
      .map(({ member }) => ({ member, key: members[member]!.key })),
    regulatorThreshold: 1,
    regulators: holders('regulator'),
    oracles: keys
      .flatMap(({ oracle, extraOracles }) => (oracle ? [oracle, ...extraOracles] : []))
      .map(publicKeyOf),
    // All zeros for older manifests, which have no feeder role.
    feederKey: holders('feeder')[0] ?? new Uint8Array(32),
    grantNanoEur: preset.grantNanoEur,
  };
}
