/** The money flow of each kind of posting, and the references that make postings unique. */

import { digest } from '@chainsafe/as-sha256';
import { concatBytes } from '../../platform/util/bytes.ts';
import { AGGREGATOR, FUND, TREASURY } from '../protocol/accounts.ts';
import { ACTION_KINDS } from '../protocol/action-kinds.ts';
import type { PostingKind } from '../protocol/membership.ts';
import type { RegulatorAction } from '../protocol/receipts.ts';

/** Largest reward or penalty per member and period: 10, times the currency scale. */
export const MAX_POLICY_NANO_EUR = 10n ** 10n;

/** The counterparty of each kind of posting, and the sign of the change to the posting's own account. */
export const POSTING_FLOWS: Readonly<Record<PostingKind, { counterparty: number; sign: bigint }>> = {
  payment: { counterparty: TREASURY, sign: 1n },
  payout: { counterparty: TREASURY, sign: -1n },
  deposit: { counterparty: TREASURY, sign: 1n },
  'correction-credit': { counterparty: AGGREGATOR, sign: 1n },
  'correction-debit': { counterparty: AGGREGATOR, sign: -1n },
  reward: { counterparty: FUND, sign: 1n },
  penalty: { counterparty: FUND, sign: -1n },
};

/** The change to the balance of `action.member`; 0 unless the action is a posting. */
export function postedNanoEur({ kind, posting }: RegulatorAction): bigint {
  return posting === undefined
    ? 0n
    : POSTING_FLOWS[ACTION_KINDS[kind] as PostingKind].sign * posting.amountNanoEur;
}

/** The on-chain form of a reference. Letter case and surrounding white space are ignored. */
export function hashReference(genesisRoot: Uint8Array, text: string): bigint {
  const bytes = new TextEncoder().encode(text.trim().toUpperCase().normalize('NFC'));
  const hash = digest(concatBytes(genesisRoot, bytes));
  return new DataView(hash.buffer, hash.byteOffset).getBigUint64(0);
}

export const referenceHex = (reference: bigint): string => reference.toString(16).padStart(16, '0');
