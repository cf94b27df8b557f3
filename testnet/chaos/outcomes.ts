/** Queries the status of transactions that are not in the chain. */

import { callOf } from '../../node/daemon/rpc/client-pool.ts';
import type { ManifestNode } from '../../node/inputs/community/manifest.ts';
import type { NodeAddress } from '../../node/outputs/reports/chain/collect.ts';
import { WattmeshError } from '../../node/platform/util/errors.ts';
import type { SeenTransaction } from './ledger.ts';

/** `expired`: dropped, with a reason from the node; `silent`: unknown to every queried node. */
export type Outcome = 'pending' | 'included' | 'expired' | 'silent';

const ANSWER_LIMIT_MS = 10_000;

/** The node of a transaction's owner; null if it is not in this testnet. */
export function ownerOf(account: string, nodes: readonly ManifestNode[]): string | null {
  const member = /^p-(\d+)$/.exec(account)?.[1];
  const oracle = /^oracle-(\d+)$/.exec(account)?.[1];
  const owner = nodes.find(
    (node) =>
      (member !== undefined && node.member === Number(member)) ||
      (oracle !== undefined && node.oracle === Number(oracle)),
  );
  return owner?.name ?? null;
}

/** The status on one node; `silent` if it does not respond. */
export async function outcomeAt({ url }: NodeAddress, id: string): Promise<Outcome> {
  try {
    const { status } = await callOf({ url, timeoutMs: ANSWER_LIMIT_MS })('tx_get', { id });
    return status === 'pending' ? 'pending' : 'included';
  } catch (error) {
    return error instanceof WattmeshError && error.code === 'TX_DROPPED' ? 'expired' : 'silent';
  }
}

/** Queries the owner's node first and, if `anybody` is set, the others until one knows the transaction. */
export async function outcomeOf(
  transaction: SeenTransaction,
  parts: { addresses: readonly NodeAddress[]; nodes: readonly ManifestNode[]; anybody: boolean },
): Promise<Outcome> {
  const owner = ownerOf(transaction.account, parts.nodes);
  const ordered = [
    ...parts.addresses.filter(({ name }) => name === owner),
    ...(parts.anybody || owner === null ? parts.addresses.filter(({ name }) => name !== owner) : []),
  ];
  for (const address of ordered) {
    const outcome = await outcomeAt(address, transaction.id);
    if (outcome !== 'silent') return outcome;
  }
  return 'silent';
}
