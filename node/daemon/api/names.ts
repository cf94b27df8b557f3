/** The node names and peer ids that this node can tie to members. */

import type { HomeNames } from '../../chain/protocol/home-names.ts';
import type { Genesis } from '../../chain/protocol/types.ts';
import { deriveKeySeed, publicKeyOf } from '../../inputs/community/keys.ts';
import { nameAddedNode, nodeName } from '../../inputs/community/manifest.ts';
import { deriveNames } from '../../inputs/community/node-names.ts';
import type { NodeAccess } from '../access/node-access.ts';

/** How many of x01, x02, ... are tried for a member that joined. */
const ADDED_NAMES = 99;

interface TestnetNames {
  seed: string;
  founders: HomeNames[];
  /** By account key; derived once a member has joined. */
  added?: Map<string, string>;
}

const known = new WeakMap<Genesis, TestnetNames | null>();

const deriveAccountKey = (seed: string, name: string): string =>
  publicKeyOf(deriveKeySeed(seed, `${name} account`)).toHex();

function deriveFounders({ name, members }: Genesis): TestnetNames | null {
  const seed = /\d+$/.exec(new TextDecoder().decode(name))?.[0];
  if (seed === undefined) return null;

  // Any chain's name may end in a number. It is a testnet's seed only if the members' keys derive from it.
  const nodes = members.map((_, member) => ({ name: nodeName(member, members.length), member }));
  if (deriveAccountKey(seed, nodes[0]!.name) !== members[0]!.key.toHex()) return null;
  return { seed, founders: nodes.map((node) => deriveNames(seed, node)) };
}

function findAddedName(names: TestnetNames, key: Uint8Array): string | undefined {
  names.added ??= new Map(
    Array.from({ length: ADDED_NAMES }, (_, i) => [
      deriveAccountKey(names.seed, nameAddedNode(i)),
      nameAddedNode(i),
    ]),
  );
  return names.added.get(key.toHex());
}

/** The homes that a testnet started, from its chain alone, so wherever its nodes run. Empty on any other chain. */
export function listTestnetHomes({ core: { chain } }: Pick<NodeAccess, 'core'>): HomeNames[] {
  const { genesis } = chain.rules;
  if (!known.has(genesis)) known.set(genesis, deriveFounders(genesis));
  const names = known.get(genesis);
  if (!names) return [];

  const { state } = chain.execution(chain.tip());
  const homes = [...names.founders];
  for (let member = homes.length; member < state.memberCount(); member++) {
    const name = findAddedName(names, state.member(member).key);
    if (name !== undefined) homes.push(deriveNames(names.seed, { name, member }));
  }
  return homes;
}
