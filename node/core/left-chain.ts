/** Transactions whose block left the main chain and that may not wait again: their owners hear of it. */
import { violation } from '../market/violation.ts';
import { transactionIdHex } from '../protocol/codec.ts';
import type { Transaction } from '../protocol/types.ts';
import type { Notice } from './events.ts';
import type { Admission } from './mempool.ts';

export interface LeftChain {
  /** What came of its way back to those that wait. */
  readmitted(transaction: Transaction, admission: Admission): void;
  /** Another block holds it. */
  included(transaction: Transaction): void;
  notices(): Notice[];
}

export function createLeftChain(): LeftChain {
  const dropped = new Map<string, Notice>();
  return {
    readmitted(transaction, admission) {
      if (!('violation' in admission)) return;
      const why = `its block was orphaned and it cannot re-enter the mempool: ${admission.violation.message}`;
      const notice: Notice = { type: 'dropped', transaction, violation: violation('TX_EXPIRED', why) };
      dropped.set(transactionIdHex(transaction), notice);
    },
    included: (transaction) => void dropped.delete(transactionIdHex(transaction)),
    notices: () => [...dropped.values()],
  };
}
