/**
 * Provable subjects. Trades (one or all of a block), clearings, settlement lines, actions, predictions, their inputs
 * and transactions belong to one block permanently. Balances (member or system), the policy in force, the member list,
 * a step book and the market scalars are proven only as of the state after that block.
 */
export const PROOF_SUBJECTS = [
  'trade',
  'transaction',
  'settlement',
  'action',
  'prediction',
  'prediction-inputs',
  'balance',
  'system-balance',
  'policy',
  'trades',
  'clearing',
  'members',
  'step-book',
  'market',
] as const;
export type ProofSubject = (typeof PROOF_SUBJECTS)[number];
