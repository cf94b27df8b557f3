import type { ErrorTable } from './categories.ts';

export const BILLING_ERRORS = {
  BILLING_CURSOR: ['conflict', 'The page cursor is no longer valid.'],
  BILLING_DATA: ['refused', 'Meter data of the month are missing or implausible.'],
  BILLING_FILE: ['failure', 'A register, payment list or closed month cannot be read.'],
  BILLING_MAIL: ['failure', 'Some invoices were not sent.'],
  BILLING_METER: ['usage', 'A meter of the export cannot be assigned to a member or a direction.'],
  BILLING_MISMATCH: ['checkFailed', 'The billing records disagree with the chain.'],
  BILLING_NOT_FINAL: ['refused', 'The period is not settled in final blocks.'],
  BILLING_ORDER: ['refused', 'An earlier month must be closed first.'],
  BILLING_PENDING: ['refused', 'Earlier postings are still waiting for a block.'],
  PRUNING_HELD: ['failure', 'A billing node keeps more blocks than `chain.keepBlocks`.'],
} as const satisfies ErrorTable;
