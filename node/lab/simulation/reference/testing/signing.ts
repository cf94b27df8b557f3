/** Signatures of random traffic by the keys that the state names. */
import { accountSigner, meterSigner, oracleSigner } from '../../../../chain/market/testing/helpers.ts';
import { NETWORK_OPERATOR } from '../../../../chain/protocol/accounts.ts';
import { kindOf, payloadOf } from '../../../../chain/protocol/codec.ts';
import { type Signer, transactionMessage } from '../../../../chain/protocol/signing.ts';
import type { Genesis, Transaction, TransactionBody } from '../../../../chain/protocol/types.ts';
import { currentAuthorities } from '../authority-rules.ts';
import type { ReferenceState } from '../state.ts';
import { latecomerMeters, latecomerSigners } from './admin-traffic.ts';
import { feederSigner, regulatorSigners } from './genesis.ts';

const first = <V>(make: (i: number) => V) => Array.from({ length: 16 }, (_, i) => make(i));
const signers = new Map<string, Signer>(
  [
    ...[...first(accountSigner), ...first(meterSigner), ...first(oracleSigner)],
    ...[...latecomerSigners, ...latecomerMeters, ...regulatorSigners, feederSigner],
  ].map((signer) => [signer.publicKey.toHex(), signer]),
);

/** The keys that must sign, in order. For regulators, the last ones are used. */
function keysOf(genesis: Genesis, state: ReferenceState, body: TransactionBody): (Uint8Array | undefined)[] {
  const { account } = body;
  const { oracles, regulators, regulatorThreshold } = currentAuthorities({ genesis, state });
  switch (kindOf(body)) {
    case 'register':
      return [payloadOf(body, 'register').member.key];
    case 'observation':
      return [oracles[account]];
    case 'reading':
      return [account === NETWORK_OPERATOR ? genesis.feederKey : state.members[account]?.meterKey];
    case 'contract':
      return [state.members[account]?.key, state.members[payloadOf(body, 'contract').buyer]?.key];
    case 'admit':
    case 'admitWithLimit':
    case 'amend':
    case 'announce':
    case 'post':
    case 'suspend':
    case 'expel':
    case 'policy':
    case 'upgrade':
    case 'authority':
    case 'rotateKey':
      return regulators.slice(-regulatorThreshold);
    default:
      return [state.members[account]?.key];
  }
}

/** Null if a key is unknown or has no owner. */
export function signedTransaction(
  genesis: Genesis,
  state: ReferenceState,
  body: TransactionBody,
): Transaction | null {
  const found = keysOf(genesis, state, body).map((key) => signers.get((key ?? new Uint8Array(0)).toHex()));
  if (found.includes(undefined)) return null;
  const message = transactionMessage(state.genesisRoot, body);
  return { body, signatures: found.map((signer) => signer!.sign(message)) };
}
