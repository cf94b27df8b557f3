/** The node names and peer ids that this node can tie to members. */

import type { HomeNames } from '../../chain/protocol/home-names.ts';
import type { Genesis } from '../../chain/protocol/types.ts';
import { deriveKeySeed, publicKeyOf } from '../../inputs/community/keys.ts';
import { nodeName } from '../../inputs/community/manifest.ts';
import { deriveNames } from '../../inputs/community/node-names.ts';
import { equalBytes } from '../../platform/util/bytes.ts';

const known = new WeakMap<Genesis, HomeNames[]>();

function deriveHomes({ name, members }: Genesis): HomeNames[] {
  const seed = /\d+$/.exec(new TextDecoder().decode(name))?.[0];
  if (seed === undefined) return [];

  // Any chain's name may end in a number. It is a testnet's seed only if the members' keys derive from it.
  const nodes = members.map((_, member) => ({ name: nodeName(member, members.length), member }));
  const firstKey = publicKeyOf(deriveKeySeed(seed, `${nodes[0]!.name} account`));
  return equalBytes(firstKey, members[0]!.key) ? nodes.map((node) => deriveNames(seed, node)) : [];
}

/** A testnet's homes, from its genesis alone, so wherever its nodes run. Empty on any other chain. */
export function listTestnetHomes(genesis: Genesis): HomeNames[] {
  const homes = known.get(genesis) ?? deriveHomes(genesis);
  known.set(genesis, homes);
  return homes;
}
