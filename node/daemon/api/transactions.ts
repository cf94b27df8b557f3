/** Converts transactions to their RPC form, and finds them on the chain. */

import type { HeaderNode } from '../../chain/consensus/header-chain.ts';
import { listSigningAccounts } from '../../chain/market/parties.ts';
import { senderNameOf } from '../../chain/market/sender-name.ts';
import { accountName } from '../../chain/protocol/accounts.ts';
import { kindOf, prepareIds, transactionId } from '../../chain/protocol/codec.ts';
import { type Block, Transaction, type Transaction as TransactionValue } from '../../chain/protocol/types.ts';
import { fromHex } from '../../platform/util/bytes.ts';
import type { NodeAccess } from '../access/node-access.ts';
import { jsonOf } from '../rpc/codec.ts';
import { notFound } from '../rpc/errors.ts';
import type { Result } from '../rpc/schema/methods.ts';
import { TERMS } from '../store/chain/index/terms.ts';
import { readBlock } from './blocks.ts';
import { lookUpBlocks } from './history/branch.ts';
import { countConfirmations, isFinal, type Queries } from './queries.ts';
import { requireWholeChain } from './retention.ts';

type TransactionRow = NonNullable<Result<'tx_getTimeline'>['transaction']>;
type Status = Result<'tx_get'>['status'];

export function describeTransaction(transaction: TransactionValue): TransactionRow {
  const { body, signatures } = transaction;
  return {
    id: transactionId(transaction).toHex(),
    kind: kindOf(body),
    step: body.step,
    account: senderNameOf(body),
    parties: listSigningAccounts(body).map(accountName),
    sequence: body.sequence,
    payload: jsonOf(body.payload.value) as TransactionRow['payload'],
    signatures: signatures.map((signature) => signature.toHex()),
    sizeBytes: Transaction.value_serializedSize(transaction),
  };
}

/** A block's transactions, whole or as ids. */
export function describeTransactions(
  { transactions }: Block,
  form: 'ids' | 'full',
): TransactionRow[] | string[] {
  prepareIds(transactions);
  if (form === 'full') return transactions.map(describeTransaction);
  return transactions.map((transaction) => transactionId(transaction).toHex());
}

/** A main-chain transaction's block and index. */
export interface Included {
  node: HeaderNode;
  index: number;
  transactions: TransactionValue[];
}

/** Finds a main-chain transaction in the block where it was last seen, else via the index. Null if not found. */
export async function findIncluded(queries: Queries, idHex: string): Promise<Included | null> {
  const { access } = queries;
  const { chain } = access.core;

  const last = access.transactionStatus(idHex);
  const hint = last.status === 'included' ? chain.node(last.blockHash) : undefined;
  if (hint !== undefined && chain.mainChainAt(hint.height) === hint) {
    const found = await findInBlock(queries, hint, idHex);
    if (found !== null) return found;
  }

  for (const node of await lookUpBlocks(access, TERMS.id(fromHex(idHex)!))) {
    const found = await findInBlock(queries, node, idHex);
    if (found !== null) return found;
  }

  return null;
}

async function findInBlock(queries: Queries, node: HeaderNode, idHex: string): Promise<Included | null> {
  const { transactions } = await readBlock(queries.access, node);
  const index = transactions.findIndex((transaction) => transactionId(transaction).toHex() === idHex);
  return index < 0 ? null : { node, index, transactions };
}

/** Confirmation status of an included transaction. */
export function determineMinedStatus({ access }: Queries, node: HeaderNode): Status {
  if (isFinal(access, node)) return 'final';
  const { confirmationDepth } = access.core.chain.rules.genesis.params;
  return countConfirmations(access, node) >= confirmationDepth ? 'confirmed' : 'included';
}

/** The error for an id that is in neither the mempool nor the chain. Throws HISTORY_NOT_KEPT if blocks are missing. */
export function explainUnknownTransaction(access: NodeAccess, id: string): Error {
  if (access.core.outbox?.get(id)?.status === 'unknown') {
    return notFound(
      'TX',
      `this node sent transaction ${id}, but cannot see whether a block included it`,
      'query a full node that keeps all blocks',
    );
  }

  requireWholeChain(access.core.chain, `transaction ${id}`);
  return notFound(
    'TX',
    `transaction ${id} not found in the mempool or the chain`,
    'resubmit it, or query another node',
  );
}
