/** The proofs that go with a statement: of every receipt that it names, in one file. */

import { requireProof } from '../../proofs/verify.ts';
import type { RpcClient } from '../../rpc/client.ts';
import { proofTextOf } from '../../rpc/proof-text.ts';
import type { ParamsInput, Result } from '../../rpc/schema/methods.ts';
import { isPostedKind, isSharingKind } from '../../rpc/statement-kinds.ts';
import { WattmeshError } from '../../util/errors.ts';
import type { Statement } from './rows.ts';

/** What is to be proven: each trade and posting, each sealed order that cost its deposit, each settlement line; once. */
function subjectsOf({ member, lines, readings }: Statement): ParamsInput<'chain_getProof'>[] {
  const receipts = new Map<string, ParamsInput<'chain_getProof'>>();
  for (const { kind, receiptId } of lines) {
    if (isSharingKind(kind)) continue;
    if (isPostedKind(kind)) receipts.set(receiptId, { action: { id: receiptId } });
    else receipts.set(receiptId, kind === 'deposit' ? { transactionId: receiptId } : { tradeId: receiptId });
  }
  return [...receipts.values(), ...readings.map(({ step }) => ({ settlement: { step, member } }))];
}

/** Gathers the proofs of a statement and checks them as a stranger would. Throws PROOF_INVALID, USAGE for no lines. */
export async function statementProofs(
  client: Pick<RpcClient, 'call'>,
  statement: Statement,
): Promise<{ text: string; count: number }> {
  const subjects = subjectsOf(statement);
  if (subjects.length === 0) {
    throw new WattmeshError({
      code: 'USAGE',
      message: 'the statement has no lines to prove',
      remedy: 'choose other steps with --from-step and --to-step',
    });
  }
  const rows: Result<'chain_getProof'>[] = [];
  for (const subject of subjects) rows.push(await client.call('chain_getProof', subject));
  const text = proofTextOf(rows);
  requireProof(text);
  return { text, count: rows.length };
}
