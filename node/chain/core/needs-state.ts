/** Tells the faults of a transaction that every chain sees from those that depend on its keys and members. */
import type { ChainRules } from '../consensus/header.ts';
import { FLOOR_TARGET, isBelowTarget } from '../consensus/target.ts';
import { MAX_ORACLES } from '../protocol/authority-types.ts';
import { blockId, kindOf, payloadOf } from '../protocol/codec.ts';
import { KINDS } from '../protocol/kinds.ts';
import { MAX_MEMBERS, type Transaction, type TransactionBody } from '../protocol/types.ts';
import { quotaOf } from './mempool.ts';

/** Whether the transaction's validity depends on the state. If not, a node can judge it at any tip. */
export function needsStateToJudge(rules: ChainRules, transaction: Transaction): boolean {
  const { body } = transaction;
  const kind = kindOf(body);
  if (body.sequence >= quotaOf(rules, kind)) return false;
  if (kind === 'evidence' && !hasProofOfWork(body)) return false;

  return mayHaveOtherSigners(transaction);
}

function hasProofOfWork(evidence: TransactionBody): boolean {
  const { first, second } = payloadOf(evidence, 'evidence');
  return [first.header, second.header].every(
    (header) => header.body.target <= FLOOR_TARGET && isBelowTarget(blockId(header), header.body.target),
  );
}

/** Whether the state names the signers, and some state could name as many as have signed. */
function mayHaveOtherSigners({ body, signatures }: Transaction): boolean {
  const count = signatures.length;
  const mayBeMember = body.account < MAX_MEMBERS;

  switch (KINDS[kindOf(body)].signer) {
    case 'applicant':
      return false;
    case 'meter':
    case 'member':
      // The feeder's meter has a system account, and its key is in the genesis.
      return count === 1 && mayBeMember;
    case 'parties':
      return count === 2 && mayBeMember && payloadOf(body, 'contract').buyer < MAX_MEMBERS;
    case 'oracle':
      return count === 1 && body.account < MAX_ORACLES;
    case 'regulator':
      return count > 0;
  }
}
