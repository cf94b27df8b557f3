/** Display names and colours of accounts. */
import { displayName, findHome, type HomeNames } from '../../../chain/protocol/home-names.ts';
import { messages } from '../messages.ts';
import { useRpc } from '../rpc/queries.ts';

const HUES = 12;

const NO_HOMES: readonly HomeNames[] = [];

/** The names of a testnet's homes; empty outside a testnet, and until they have loaded. */
export function useHomes(): readonly HomeNames[] {
  return useRpc('prosumer_listNames', {}, { fresh: 'step' }).data?.items ?? NO_HOMES;
}

/** Returns the function that gives the display name of an account, node or peer: `n03 (p-0002)` on a testnet. */
export function useDisplayName(): (name: string) => string {
  const homes = useHomes();
  return (name) => nameOf(displayName(homes, name));
}

/** Like `useDisplayName`, for pictures with little room: `n03`. */
export function useShortName(): (name: string) => string {
  const homes = useHomes();
  return (name) => findHome(homes, name)?.node ?? nameOf(name);
}

/** A system account in words; a member's id is unchanged. */
export function nameOf(account: string): string {
  return Object.hasOwn(messages.accounts, account)
    ? messages.accounts[account as keyof typeof messages.accounts]
    : account;
}

/** One of twelve colours, the same for an account on every page. */
export function hueOf(account: string): number {
  const number = /(\d+)$/.exec(account)?.[1];
  return number === undefined ? HUES - 1 : Number(number) % HUES;
}
