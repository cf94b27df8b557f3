/** A testnet's community prepared for simulation: the genesis and the contents of each node's data folder. */

import { createGenesisBlock, createGenesisState } from '../../../chain/consensus/genesis.ts';
import { calendarMs } from '../../../chain/market/windows.ts';
import type { GenesisDocument } from '../../../chain/protocol/genesis-file.ts';
import type { Preset } from '../../../chain/protocol/presets/interface.ts';
import type { HomeModel } from '../../../home/household/model.ts';
import { keySeedsOf } from '../../../inputs/community/genesis.ts';
import { householdSeed, nodeModel } from '../../../inputs/community/home-models.ts';
import { isMinerOnly, type Manifest, type ManifestNode } from '../../../inputs/community/manifest.ts';
import { NodeConfig } from '../../../inputs/config/node-config.ts';
import { signerFromSeed } from '../../../platform/crypto/ed25519.ts';
import { identityFromSeed } from '../../../platform/p2p/identity.ts';
import { deriveSeed } from '../../../platform/util/rng.ts';
import type { HouseholdNode } from '../../simulation/engine/members.ts';
import { type CommunityOptions, drawCommunity } from '../market/drawn-community.ts';

export interface Community {
  preset: Preset;
  manifest: Manifest;
  document: GenesisDocument;
  nodes: HouseholdNode[];
}

/**
 * The testnet of the same preset, configuration and seed, except that all nodes are full nodes and the first members
 * mine. The genesis is dated to the preset's calendar so that output is reproducible.
 */
export function communityOf(
  presetName: string,
  seed: string,
  config: string | null = null,
  options: CommunityOptions & {
    readonly steps?: number | undefined;
    /** By member; a model with a warm start replaces the node's own. */
    readonly models?: readonly HomeModel[] | undefined;
  } = {},
): Community {
  const { preset, manifest, genesis } = drawCommunity(presetName, seed, config, options);
  const { signedHeader } = createGenesisBlock(genesis, createGenesisState(genesis));
  const document = { genesis, nonce: signedHeader.header.nonce };

  const period = {
    fromMs: calendarMs(genesis, 0),
    untilMs: calendarMs(genesis, options.steps ?? preset.steps),
  };

  return {
    preset,
    manifest,
    document,
    nodes: manifest.nodes.map((node) => {
      const model = nodeModel(node, options.community);
      const warmed = node.member === null ? undefined : options.models?.[node.member];
      return {
        ...nodeOf({ preset, manifest }, node, options.community),
        model: warmed?.start ? warmed : model && { ...model, period },
      };
    }),
  };
}

/** The configuration and keys that the node's data folder would hold, without real ports or a price file. */
function nodeOf(
  { preset, manifest }: Pick<Community, 'preset' | 'manifest'>,
  node: ManifestNode,
  community: CommunityOptions['community'],
): HouseholdNode {
  const seed = BigInt(manifest.seed);
  const keys = keySeedsOf(manifest, node);
  const config = NodeConfig.parse({
    name: node.name,
    roles: node.roles,
    member: node.member,
    oracle: node.oracle,
    p2p: { port: node.p2pPort },
    rpc: { port: node.rpcPort },
    mining: { hashPower: node.hashPower, ...(preset.minHashZeros && { minHashZeros: preset.minHashZeros }) },
    feeds: { seed: String(deriveSeed(seed, 'weather')) },
    household: isMinerOnly(node)
      ? null
      : {
          seed: String(householdSeed(seed, node, community)),
          knowsPast: true,
          ...preset.household,
        },
    log: {},
  });
  return {
    config,
    keys: {
      account: signerFromSeed(keys.account),
      meter: signerFromSeed(keys.meter),
      oracle: keys.oracle === null ? null : signerFromSeed(keys.oracle),
      extraOracles: keys.extraOracles.map((key) => signerFromSeed(key)),
    },
    peerId: identityFromSeed(keys.peer).peerId,
  };
}
