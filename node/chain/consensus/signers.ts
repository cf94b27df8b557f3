/** Determines the signatures that a transaction needs. */

import { NETWORK_OPERATOR } from '../protocol/accounts.ts';
import { authoritiesOf, oracleKey } from '../protocol/authorities.ts';
import { kindOf, payloadOf } from '../protocol/codec.ts';
import { KINDS } from '../protocol/kinds.ts';
import type { StateStore } from '../protocol/state-store.ts';
import type { Genesis, TransactionBody } from '../protocol/types.ts';

/** Keys in signature order. If fewer signatures are needed than there are keys, any subset in that order is valid. */
export interface Signers {
  readonly keys: readonly Uint8Array[];
  readonly needed: number;
}

function requireAll(...keys: (Uint8Array | undefined)[]): Signers | null {
  return keys.every((key) => key !== undefined) ? { keys: keys as Uint8Array[], needed: keys.length } : null;
}

/** Cache of single-signer names by key: most transactions have one signer, and lookups repeat often. */
const names = new WeakMap<Uint8Array, string>();

function formatKey(key: Uint8Array): string {
  let name = names.get(key);
  if (name === undefined) {
    name = `1/${key.toHex()}`;
    names.set(key, name);
  }
  return name;
}

/** Identifies the keys that must sign in a state. Verified signatures stay valid while this name is unchanged. */
export function nameSigners(genesis: Genesis, state: StateStore, body: TransactionBody): string {
  const signers = signersOf(genesis, state, body);
  if (signers === null) return 'nobody';

  const { needed, keys } = signers;
  // The headers in evidence are verified against the miners' keys.
  if (kindOf(body) === 'evidence') {
    return [
      formatKey(keys[0]!),
      ...state.miners().map(({ member, key }) => `${member}:${formatKey(key)}`),
    ].join();
  }
  return keys.length === 1 ? formatKey(keys[0]!) : `${needed}/${keys.map(formatKey).join(',')}`;
}

/** Null when the account does not exist. */
export function signersOf(genesis: Genesis, state: StateStore, body: TransactionBody): Signers | null {
  const { account } = body;
  const member = (index: number) => (index < state.memberCount() ? state.member(index) : undefined);

  switch (KINDS[kindOf(body)].signer) {
    case 'oracle':
      return requireAll(oracleKey(genesis, state, account));
    case 'meter':
      return requireAll(account === NETWORK_OPERATOR ? genesis.feederKey : member(account)?.meterKey);
    case 'parties':
      return requireAll(member(account)?.key, member(payloadOf(body, 'contract').buyer)?.key);
    case 'applicant':
      return requireAll(payloadOf(body, 'register').member.key);
    case 'member':
      return requireAll(member(account)?.key);
    case 'regulator': {
      const { regulators, regulatorThreshold } = authoritiesOf(genesis, state);
      return { keys: regulators, needed: regulatorThreshold };
    }
  }
}
