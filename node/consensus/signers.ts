/** Whose signatures a transaction needs. */
import { NETWORK_OPERATOR } from '../protocol/accounts.ts';
import { authoritiesOf, oracleKey } from '../protocol/authorities.ts';
import { kindOf, payloadOf } from '../protocol/codec.ts';
import type { StateStore } from '../protocol/state-store.ts';
import type { Genesis, TransactionBody } from '../protocol/types.ts';
import { toHex } from '../util/bytes.ts';

/** Keys in the order of the signatures; where fewer are needed than there are keys, any of them in that order. */
export interface Signers {
  readonly keys: readonly Uint8Array[];
  readonly needed: number;
}

function all(...keys: (Uint8Array | undefined)[]): Signers | null {
  return keys.every((key) => key !== undefined) ? { keys: keys as Uint8Array[], needed: keys.length } : null;
}

/** Names of single signers by key: most transactions have one, and each is asked for again and again. */
const names = new WeakMap<Uint8Array, string>();

function nameOf(key: Uint8Array): string {
  let name = names.get(key);
  if (name === undefined) {
    name = `1/${toHex(key)}`;
    names.set(key, name);
  }
  return name;
}

/** Names the keys that must sign as of a state: checked signatures hold as long as it stays the same. */
export function signersName(genesis: Genesis, state: StateStore, body: TransactionBody): string {
  const signers = signersOf(genesis, state, body);
  if (signers === null) return 'nobody';
  const { needed, keys } = signers;
  // The headers in evidence are verified against the miners' keys.
  if (kindOf(body) === 'evidence') {
    return [nameOf(keys[0]!), ...state.miners().map(({ member, key }) => `${member}:${nameOf(key)}`)].join();
  }
  return keys.length === 1 ? nameOf(keys[0]!) : `${needed}/${keys.map(nameOf).join(',')}`;
}

/** Null when the account does not exist. */
export function signersOf(genesis: Genesis, state: StateStore, body: TransactionBody): Signers | null {
  const { account } = body;
  const member = (index: number) => (index < state.memberCount() ? state.member(index) : undefined);
  switch (kindOf(body)) {
    case 'observation':
      return all(oracleKey(genesis, state, account));
    case 'reading':
      return all(account === NETWORK_OPERATOR ? genesis.feederKey : member(account)?.meterKey);
    case 'contract':
      return all(member(account)?.key, member(payloadOf(body, 'contract').buyer)?.key);
    case 'register':
      return all(payloadOf(body, 'register').member.key);
    case 'order':
    case 'sealedOrder':
    case 'reveal':
    case 'cancel':
    case 'evidence':
    case 'appeal':
    case 'declare':
    case 'meter':
      return all(member(account)?.key);
    default: {
      const { regulators, regulatorThreshold } = authoritiesOf(genesis, state);
      return { keys: regulators, needed: regulatorThreshold };
    }
  }
}
