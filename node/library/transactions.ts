/** Typed access to the payloads of transactions. */
import type { TransactionPayloads } from './rpc-types.ts';

/**
 * Whether a transaction from any method has this kind. If so, its payload has that kind's type.
 *
 * @example
 * ```js
 * // node negotiated.mjs http://127.0.0.1:8645 p-0001
 * import { createClient, isTransactionKind } from 'wattmesh';
 *
 * const client = createClient(process.argv[2]);
 * const { items } = await client.call('prosumer_listTransactions', { id: process.argv[3] });
 * for (const transaction of items) {
 *   if (!isTransactionKind(transaction, 'contract')) continue;
 *
 *   const [seller, buyer] = transaction.parties;
 *   console.log(`${seller} sells ${transaction.payload.energyWh} Wh to ${buyer}`);
 * }
 * client.close();
 * ```
 */
export function isTransactionKind<
  Transaction extends { kind: string; payload: object },
  Kind extends keyof TransactionPayloads,
>(
  transaction: Transaction,
  kind: Kind,
): transaction is Transaction & { kind: Kind; payload: TransactionPayloads[Kind] } {
  return transaction.kind === kind;
}
