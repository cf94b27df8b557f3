import type { ErrorTable } from './categories.ts';

export const AUTHORITY_ERRORS = {
  AUTHORITY_BUSY: ['adminRejected', 'A block changes at most one miner.'],
  AUTHORITY_COUNT: ['adminRejected', 'The change leaves too few or too many miners, oracles or regulators.'],
  AUTHORITY_DUPLICATE: ['adminRejected', 'The key or member already has this role.'],
  AUTHORITY_FORM: ['adminRejected', 'The authority change is malformed.'],
  AUTHORITY_THRESHOLD: ['adminRejected', 'The regulator threshold is out of range.'],
  AUTHORITY_UNKNOWN: ['adminRejected', 'The key or member does not have this role.'],
  BLOCK_RECOVERY: ['failure', 'The recovery checkpoint is not a pending miner change of the branch.'],
} as const satisfies ErrorTable;
