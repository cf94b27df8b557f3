/** Tracks transactions of disconnected blocks that cannot re-enter the mempool, to notify their owners. */
import { violation } from '../market/violation.ts';
import { transactionIdHex } from '../protocol/codec.ts';
import type { Transaction } from '../protocol/types.ts';
import type { Notice } from './events.ts';
import type { Admission } from './mempool.ts';

export interface ReorgedTransactions {
  /** Records the result of re-adding a transaction to the mempool. */
  recordReadmission(transaction: Transaction, admission: Admission): void;
  /** Records that another block includes the transaction. */
  recordInclusion(transaction: Transaction): void;
  notices(): Notice[];
}

export function createReorgedTransactions(): ReorgedTransactions {
  const dropped = new Map<string, Notice>();
  return {
    recordReadmission(transaction, admission) {
      if (!('violation' in admission)) return;
      const why = `its block was orphaned and it cannot re-enter the mempool: ${admission.violation.message}`;
      const orphaned = { ...violation('TX_EXPIRED', why), readmissionCode: admission.violation.code };
      const notice: Notice = { type: 'dropped', transaction, violation: orphaned };
      dropped.set(transactionIdHex(transaction), notice);
    },
    recordInclusion: (transaction) => void dropped.delete(transactionIdHex(transaction)),
    notices: () => [...dropped.values()],
  };
}
