/** Miner, oracle and regulator keys (docs/protocol/authorities.md). */
import { equalBytes } from '../../platform/util/bytes.ts';
import type { Authorities, AuthorityChange } from './authority-types.ts';
import type { StateStore } from './state-interface.ts';
import type { Genesis, Miner } from './types.ts';

/** Minimum number of miners outside development. */
export const MIN_MINERS = 10;

/** An absent key in a change, or a vacant oracle slot. */
export const NO_KEY: Uint8Array = new Uint8Array(32);

export const isKey = (key: Uint8Array): boolean => !equalBytes(key, NO_KEY);

export const indexOfKey = (keys: readonly Uint8Array[], key: Uint8Array): number =>
  keys.findIndex((held) => equalBytes(held, key));

/** The regulator and oracle keys after a block. */
export function authoritiesOf(
  genesis: Genesis,
  state: Pick<StateStore, 'authorities'>,
): Readonly<Authorities> {
  const changed = state.authorities();
  return changed.regulatorThreshold === 0 ? genesis : changed;
}

/** Undefined for an unknown or vacant oracle number. */
export function oracleKey(
  genesis: Genesis,
  state: Pick<StateStore, 'authorities'>,
  oracle: number,
): Uint8Array | undefined {
  const key = authoritiesOf(genesis, state).oracles[oracle];
  return key !== undefined && isKey(key) ? key : undefined;
}

/** Keys of the decreed miners, the oracles and the regulators. */
export function authorityKeys(
  genesis: Genesis,
  state: Pick<StateStore, 'authorities' | 'miners'>,
): Uint8Array[] {
  const { oracles, regulators } = authoritiesOf(genesis, state);
  return [...state.miners().map(({ key }) => key), ...oracles.filter(isKey), ...regulators];
}

/** Replaces the entry at `index` by `added`; appends if the index is -1. */
export function replaceAt<T>(list: readonly T[], index: number, added: readonly T[]): T[] {
  return index < 0 ? [...list, ...added] : [...list.slice(0, index), ...added, ...list.slice(index + 1)];
}

export type MinerChange = Pick<AuthorityChange, 'oldKey' | 'newKey' | 'member'>;

export function applyMinerChange(miners: readonly Miner[], { oldKey, newKey, member }: MinerChange): Miner[] {
  const index = miners.findIndex(({ key }) => equalBytes(key, oldKey));
  return replaceAt(miners, index, isKey(newKey) ? [{ member, key: newKey }] : []);
}
