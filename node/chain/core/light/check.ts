/** Verifies the block data that a full node reports against the block's header. */

import { equalBytes } from '../../../platform/util/bytes.ts';
import type { Execution } from '../../consensus/apply-block.ts';
import { type Violation, violation } from '../../market/violation.ts';
import { transactionId } from '../../protocol/codec.ts';
import { type BlockFacts, type ProvenTransaction, ReceiptFacts } from '../../protocol/follow-wire.ts';
import { verifyBranch } from '../../protocol/proof.ts';
import type { Receipts } from '../../protocol/receipts.ts';
import type { StateStore } from '../../protocol/state-store.ts';
import { type HeaderBody, MAX_TRANSACTIONS, type SignedHeader } from '../../protocol/types.ts';
import { transactionGindex } from './answer.ts';
import { isSignedBy } from './scope.ts';

/** Verifies that the block contains these transactions and that the member signed them; null if so. */
export function checkOwnTransactions(
  { transactionsRoot }: HeaderBody,
  own: readonly ProvenTransaction[],
  account: number,
): Violation | null {
  // A repeated proof would count a transaction twice, and make an honest second peer seem to omit one.
  if (new Set(own.map(({ index }) => index)).size < own.length)
    return violation('PEER_PROOF', 'a transaction is proven twice');

  for (const { index, transaction, branch } of own) {
    if (index >= MAX_TRANSACTIONS) return violation('PEER_PROOF', `no block has a transaction ${index}`);

    const proof = { leaf: transactionId(transaction), gindex: transactionGindex(index), branch };
    const isProven = verifyBranch({ ...proof, root: transactionsRoot });
    if (!isProven) return violation('PEER_PROOF', 'invalid transaction inclusion proof');
    if (!isSignedBy(transaction.body, account))
      return violation('PEER_PROOF', 'the proof covers transactions of other accounts');
  }
  return null;
}

/**
 * Verifies a block's facts against its header; null if they match. Receipts are sent in full, so none can be omitted.
 */
export function checkFacts({ header }: SignedHeader, facts: BlockFacts, account: number): Violation | null {
  // The container mirrors the receipts, with omitted lists replaced by their roots, so its root is the same.
  if (!equalBytes(ReceiptFacts.hashTreeRoot(facts.receipts), header.body.receiptsRoot)) {
    return violation('PEER_PROOF', 'the receipts do not match the header');
  }
  return checkOwnTransactions(header.body, facts.own, account);
}

/** The execution of a block run by other nodes: roots are taken from the header, the rest is proven against them. */
export function buildProvenExecution(
  { header }: SignedHeader,
  facts: BlockFacts,
  state: StateStore,
): Execution {
  const { transactionsRoot, receiptsRoot, stateRoot, minersRoot } = header.body;
  return {
    state,
    receipts: expandReceipts(facts.receipts),
    transactionsRoot,
    receiptsRoot,
    stateRoot,
    minersRoot,
  };
}

const expanded = new WeakMap<ReceiptFacts, Receipts>();

/** A block's receipts without the predictions, which light nodes do not get. Shared facts give shared receipts. */
export function expandReceipts(facts: ReceiptFacts): Receipts {
  const { trades, clearings, settlements, feederChecks, actions, emptyRanges } = facts;
  const receipts = expanded.get(facts) ?? {
    trades,
    clearings,
    settlements,
    predictions: [],
    feederChecks,
    actions,
    emptyRanges,
    predictionInputs: [],
  };
  expanded.set(facts, receipts);
  return receipts;
}
