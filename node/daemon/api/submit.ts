/** Hands transactions to the outbox. */

import { ifStored } from '../../chain/core/light/proven-state.ts';
import { isSignedBy } from '../../chain/core/light/scope.ts';
import type { ClientWrite } from '../../chain/core/outbox/entry.ts';
import { isUrgent } from '../../chain/core/outbox/machine.ts';
import { listHiddenOrders } from '../../chain/market/rules/sealed.ts';
import type { Violation } from '../../chain/market/violation.ts';
import { kindOf, transactionIdHex } from '../../chain/protocol/codec.ts';
import type { Transaction, TransactionBody } from '../../chain/protocol/types.ts';
import type { WattmeshError } from '../../platform/util/errors.ts';
import { type NodeAccess, tipState } from '../access/node-access.ts';
import { rejected } from '../rpc/errors.ts';
import type { RpcContext } from '../rpc/schema/methods.ts';
import { checkNext } from '../store/chain/next-block.ts';
import { awaitRepeat, awaitWrite, refuseIfStalled } from './writes/waits.ts';
import { checkSync } from './writes/windows.ts';

interface SubmitOptions {
  /** The client's request; absent if one of the node's own roles wrote the transaction. */
  readonly client?: ClientWrite;
  /** Of the client's call. */
  readonly context?: RpcContext;
  readonly explain: (refusal: Violation) => WattmeshError;
}

/**
 * Stores a transaction in the outbox, and returns its id once it is durable. Throws NODE_NOT_IN_SYNC, WRITE_PENDING,
 * or the code of the outbox's refusal.
 */
export async function storeWrite(
  access: NodeAccess,
  transaction: Transaction,
  { client, context, explain }: SubmitOptions,
): Promise<string> {
  const { outbox } = access.core;
  const id = transactionIdHex(transaction);

  // The outbox has already accepted a waiting transaction, so repeating it needs no sync.
  const isWaiting = outbox?.get(id)?.status === 'waiting';
  if (!isWaiting) checkSync(access, transaction.body);

  const submit = () => access.submit(transaction, client);
  const isRepeat = context !== undefined && outbox?.isSaving(id);
  const { idHex, violation } = await (isRepeat ? awaitRepeat(access, context, submit) : submit());
  if (violation !== null) throw explain(violation);
  return idHex;
}

/** Whether the order that a cancellation names is pending, or sealed and not yet revealed. */
function awaitsOrder(access: NodeAccess, { step, account, sequence }: TransactionBody): boolean {
  const pending = access.core.mempool
    .list()
    .map(({ transaction }) => transaction.body)
    .filter((body) => body.step === step && ['order', 'sealedOrder'].includes(kindOf(body)));

  return [...pending, ...listHiddenOrders({ state: tipState(access) }, step)].some(
    (order) => order.account === account && order.sequence === sequence,
  );
}

/** Validates a transaction against the next block. Its window is left to the mempool: it may open before that block. */
function precheck(access: NodeAccess, body: TransactionBody): Violation | null {
  // A light node knows only its own member's books, and asks its peers about the rest.
  const { roles, member } = access.config;
  if (roles.includes('light') && (member === null || !isSignedBy(body, member) || isUrgent({ body })))
    return null;

  const refused = ifStored(() => checkNext(access.core, body)) ?? null;
  if (refused?.code === 'ORDER_NOT_OPEN' && awaitsOrder(access, body)) return null;
  return refused?.code === 'TX_WINDOW_CLOSED' ? null : refused;
}

/** Submits a transaction that a client has signed. Throws STORE_STALLED, WRITE_PENDING, or the violation's code. */
export function submitChecked(
  access: NodeAccess,
  transaction: Transaction,
  context: RpcContext,
): Promise<string> {
  const id = transactionIdHex(transaction);

  // A client may repeat a pending transaction. One that came from a peer then enters the outbox too.
  const isPending = access.core.mempool.get(id) !== undefined;
  const foreseen = isPending ? null : precheck(access, transaction.body);
  if (foreseen !== null) throw rejected(foreseen);

  const isNew = !isPending && access.core.outbox?.get(id)?.status !== 'waiting';
  if (isNew && !isUrgent(transaction)) refuseIfStalled(access);

  return awaitWrite(
    access,
    context,
    storeWrite(access, transaction, { client: {}, context, explain: rejected }),
  );
}
