import type { ErrorTable } from './categories.ts';

export const AUTHORITY_ERRORS = {
  AUTHORITY_BUSY: ['adminRejected', 'A block changes at most one miner.'],
  AUTHORITY_COUNT: ['adminRejected', 'The change leaves too few or too many miners, oracles or regulators.'],
  AUTHORITY_DUPLICATE: ['adminRejected', 'The key or member already has this role.'],
  AUTHORITY_FORM: ['adminRejected', 'The authority change is malformed.'],
  AUTHORITY_LOCKOUT: ['refused', 'The regulator would have no quorum without an untested key.'],
  AUTHORITY_THRESHOLD: ['adminRejected', 'The regulator threshold is out of range.'],
  AUTHORITY_UNKNOWN: ['adminRejected', 'The key or member does not have this role.'],
  BLOCK_RECOVERY: ['failure', 'The recovery checkpoint is not a pending miner change of the branch.'],
  INCENTIVES_NOT_ANNOUNCED: ['failure', "This regulator node cannot announce the objective's incentives."],
  MINERS_SILENT: ['failure', 'Some miners have mined no block for far longer than chance explains.'],
  MINER_IDLE: ['failure', 'The node holds a miner key but does not mine.'],
  MINER_KEY_SHARED: ['failure', "Another running node signs blocks with this node's key."],
  MINER_SIGNED_TWICE: ['failure', 'A miner signed two blocks on one parent.'],
  ORACLE_KEY: ['failure', 'The oracle key does not match the configured oracle number.'],
  RECOVERY_BLOCK: ['refused', "The checkpoint's block is neither verified by this node nor trusted."],
  RECOVERY_CHAIN: ['refused', 'The checkpoint belongs to another chain.'],
  RECOVERY_FILE: ['failure', 'The checkpoint file cannot be read.'],
  RECOVERY_MAY_SPLIT: [
    'refused',
    'The missing miners could form a quorum, so a recovery could split the chain.',
  ],
  RECOVERY_NOT_NEEDED: ['refused', 'No miner change is pending, or a quorum has voted for it.'],
  RECOVERY_PENDING: ['failure', 'A peer builds on a checkpoint that this node has not accepted.'],
  RECOVERY_QUORUM: ['refused', 'The checkpoint lacks regulator signatures.'],
  RECOVERY_TOO_EARLY: ['refused', 'The last miner change is too recent for a checkpoint.'],
} as const satisfies ErrorTable;
