import type { ErrorCode } from '../../platform/util/error-codes/registry.ts';

/** A rule broken by untrusted data. This is expected, so it is a value and not an exception. */
export interface Violation {
  code: ErrorCode;
  /** The actual and the expected value. */
  message: string;
  /** Of a transaction whose block was orphaned: why it cannot enter the mempool again. */
  readmissionCode?: ErrorCode;
  /** Of a block: the position of the transaction that breaks the rule. */
  transactionIndex?: number;
}

export function violation(code: ErrorCode, message: string): Violation {
  return { code, message };
}
