/** Queries the status of transactions that are not in the chain. */

import { callOf } from '../../node/daemon/rpc/client-pool.ts';
import type { ManifestNode } from '../../node/inputs/community/manifest.ts';
import type { NodeAddress } from '../../node/outputs/reports/chain/collect.ts';
import { WattmeshError } from '../../node/platform/util/errors.ts';
import { findOwner } from '../checks/causes.ts';
import type { SeenTransaction } from './ledger.ts';

/**
 * What became of a transaction. `expired`: dropped, with a reason from the node; `silent`: unknown to every queried
 * node; `unread`: one did not respond.
 */
export type TransactionOutcome = 'pending' | 'included' | 'expired' | 'silent' | 'unread';

const ANSWER_LIMIT_MS = 10_000;

async function askNode({ url }: NodeAddress, id: string): Promise<TransactionOutcome> {
  try {
    const { status } = await callOf({ url, timeoutMs: ANSWER_LIMIT_MS })('tx_get', { id });
    return status === 'pending' ? 'pending' : 'included';
  } catch (error) {
    if (!(error instanceof WattmeshError)) throw error;
    if (error.code === 'TX_DROPPED') return 'expired';

    // A node that prunes or joined from a checkpoint has its own code for a transaction that it does not know.
    return ['TX_NOT_FOUND', 'HISTORY_NOT_KEPT'].includes(error.code) ? 'silent' : 'unread';
  }
}

/** Queries the owners' nodes first and, if `anybody` is set, the others until one knows the transaction. */
export async function askOutcome(
  transaction: SeenTransaction,
  parts: { addresses: readonly NodeAddress[]; nodes: readonly ManifestNode[]; anybody: boolean },
): Promise<TransactionOutcome> {
  // The party that signs last submits a contract, and a partition can keep it from the other.
  const accounts = [transaction.account, ...(transaction.buyer === undefined ? [] : [transaction.buyer])];
  const names = accounts.map((account) => findOwner(account, parts.nodes)?.name);

  // A light node knows only some of its member's transactions.
  const full = parts.addresses.filter(({ isLight }) => !isLight);
  const owners = full.filter(({ name }) => names.includes(name));
  const asked = parts.anybody || owners.length < accounts.length ? new Set([...owners, ...full]) : owners;

  let unknown: TransactionOutcome = 'silent';
  for (const address of asked) {
    const outcome = await askNode(address, transaction.id);
    if (outcome === 'unread') unknown = outcome;
    else if (outcome !== 'silent') return outcome;
  }

  return unknown;
}
