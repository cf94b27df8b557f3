/** Carries a running member through a change of its account key. */

import { isProven } from '../../../chain/core/light/proven-state.ts';
import type { Core } from '../../../chain/core/node.ts';
import { deliveryStartMs } from '../../../chain/market/windows.ts';
import { slotKey } from '../../../chain/protocol/codec.ts';
import { CHANGE } from '../../../chain/protocol/membership.ts';
import type { Signer } from '../../../chain/protocol/signing.ts';
import type { Transaction, TransactionBody } from '../../../chain/protocol/types.ts';

/** Signs with the account key that is in force at the tip. */
export interface AccountSigner extends Signer {
  /** During a rotation: the public key that the node changes to. */
  readonly nextKey?: Uint8Array;
}

export interface OwnSigning {
  /** Signs a body with the account key; empty while the body waits for the new key. */
  sign(body: TransactionBody): Transaction[];
  /** Signs the bodies that no longer have to wait. Call it at each tip. */
  release(): Transaction[];
}

/**
 * Whether the key changes within the next few blocks, and the body's window lasts beyond that. A change applies when
 * its step clears, which is about three blocks after the first one that is dated within the step.
 */
function awaitsKey({ chain }: Core, { account, step }: TransactionBody): boolean {
  const tip = chain.tip();
  const { state } = chain.execution(tip);
  if (!isProven(state)) return false;

  return state
    .pendingChanges()
    .some(
      ({ kind, member, fromStep }) =>
        kind === CHANGE.key &&
        member === account &&
        fromStep < step &&
        tip.timestampMs >= deliveryStartMs(chain.rules.genesis, fromStep),
    );
}

/** Holds bodies back just before a change, because a transaction that misses the old key's last block is void. */
export function createOwnSigning(core: () => Core, sign: (body: TransactionBody) => Transaction): OwnSigning {
  const waiting = new Map<string, TransactionBody>();

  const signOrHold = (body: TransactionBody): Transaction[] => {
    if (awaitsKey(core(), body)) {
      waiting.set(slotKey(body), body);
      return [];
    }

    waiting.delete(slotKey(body));
    return [sign(body)];
  };

  return { sign: signOrHold, release: () => [...waiting.values()].flatMap(signOrHold) };
}
