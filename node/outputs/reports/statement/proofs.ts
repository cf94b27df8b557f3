/** Exports the proofs of every receipt in a statement as one file. */

import { isPostedKind, isSharingKind } from '../../../chain/accounting/statement-kinds.ts';
import type { RpcClient } from '../../../daemon/rpc/client.ts';
import { proofTextOf } from '../../../daemon/rpc/proof-text.ts';
import type { ParamsInput, Result } from '../../../daemon/rpc/schema/methods.ts';
import { usageError } from '../../../platform/util/usage-error.ts';
import { finalityLines, missingFinalityLines } from '../../proofs/finality-notes.ts';
import { completeFinality, requireRoomForHeaders } from '../../proofs/finality-pages.ts';
import { requireProof } from '../../proofs/verify.ts';
import type { Statement } from './rows.ts';

/**
 * The proof subjects, deduplicated: each trade, posting, sealed order that forfeited its deposit, and settlement line.
 */
function subjectsOf({ member, lines, readings }: Statement): ParamsInput<'chain_getProof'>[] {
  const receipts = new Map<string, ParamsInput<'chain_getProof'>>();
  for (const { kind, receiptId } of lines) {
    if (isSharingKind(kind)) continue;
    if (isPostedKind(kind)) receipts.set(receiptId, { action: { id: receiptId } });
    else receipts.set(receiptId, kind === 'deposit' ? { transactionId: receiptId } : { tradeId: receiptId });
  }
  return [...receipts.values(), ...readings.map(({ step }) => ({ settlement: { step, member } }))];
}

/** Collects the proofs of a statement and verifies them as a third party would. Throws PROOF_INVALID, USAGE. */
export async function statementProofs(
  client: Pick<RpcClient, 'call'>,
  statement: Statement,
): Promise<{ text: string; count: number; notes: string[] }> {
  const subjects = subjectsOf(statement);
  if (subjects.length === 0) {
    throw usageError(
      'the statement has no lines to prove',
      'choose other steps with --from-step and --to-step',
    );
  }
  const rows: Result<'chain_getProof'>[] = [];
  const headers = new Set<string>();
  for (const subject of subjects) {
    // Once pages are needed, the node is spared reading the same long run for every proof.
    const needsPages = rows.at(-1)?.finalityMissing === 'too-long';
    const row = await client.call('chain_getProof', needsPages ? { ...subject, finality: false } : subject);
    if (needsPages) row.finalityMissing = 'too-long';

    if (row.finality !== undefined) {
      // Neighbouring blocks share most of these headers.
      row.finality.headers = row.finality.headers.filter((header) => !headers.has(header));
      for (const header of row.finality.headers) headers.add(header);
    }
    requireRoomForHeaders(headers.size);
    rows.push(row);
  }
  await completeFinality(client, rows);

  const text = proofTextOf(rows);
  const notes = [...finalityLines(requireProof(text)), ...missingFinalityLines(rows)];
  return { text, count: rows.length, notes };
}
