/** The names of a home: its testnet node, its member id and its peer id. */
import { accountFromName, accountName } from './accounts.ts';

export interface HomeNames {
  /** Such as `n03`. */
  node: string;
  /** Such as `p-0002`; null for a node without a household. */
  member: string | null;
  peerId: string | null;
}

/** Finds a home by any of its names. Node names and member ids ignore case, and `p-2` means `p-0002`. */
export function findHome<Home extends HomeNames>(homes: readonly Home[], name: string): Home | undefined {
  // A display name, whose two names must agree.
  const [, first, second] = /^(\S+) \((\S+)\)$/.exec(name) ?? [];
  if (first !== undefined) {
    const home = findHome(homes, first);
    return home === findHome(homes, second!) ? home : undefined;
  }

  const lower = name.toLowerCase();

  // A bare number is no name here: "2" could mean n02 or p-0002, which are different homes.
  const account = lower.startsWith('p-') ? accountFromName(lower) : null;
  if (account !== null) return homes.find(({ member }) => member === accountName(account));

  return homes.find(({ node, peerId }) => node.toLowerCase() === lower || peerId === name);
}

/** The display name for any of a home's names: `n03 (p-0002)`. Other text, such as `aggregator`, is unchanged. */
export function displayName(homes: readonly HomeNames[], name: string): string {
  const home = findHome(homes, name);
  if (home === undefined) return name;
  return home.member === null ? home.node : `${home.node} (${home.member})`;
}
