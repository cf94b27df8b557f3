/** Reads the nodes' outboxes, and which transactions the chain holds. */
import type { Genesis } from '../../node/chain/protocol/types.ts';
import type { RpcCall } from '../../node/daemon/rpc/client-pool.ts';
import { MAX_LIMIT } from '../../node/daemon/rpc/schema/common.ts';
import type { Result } from '../../node/daemon/rpc/schema/methods.ts';

type Row = Result<'tx_getOutbox'>['items'][number];
type Slot = Pick<Row, 'kind' | 'step' | 'account'> & { sequence?: number | undefined };
export type OutboxRow = Omit<Row, 'number' | 'blockHash' | 'reason'> & {
  code: string | null;
};

export interface Outbox {
  /** The node's tip when the reading began. */
  height: number;
  /** It has forgotten the settled entries that it accepted before this time. */
  keptFromMs: number;
  entries: OutboxRow[];
}

/** A node forgets no entry before it has this many. */
const KEPT_ENTRIES = 4096;

export async function askOutbox(call: RpcCall, fromStep: number): Promise<Outbox> {
  const pages = [await call('tx_getOutbox', { limit: MAX_LIMIT })];
  for (let after = pages[0]!.nextAfter; after !== null; after = pages.at(-1)!.nextAfter) {
    pages.push(await call('tx_getOutbox', { limit: MAX_LIMIT, after }));
  }

  const rows = pages.flatMap(({ items }) => items);
  const entries = rows.flatMap(({ number, blockHash, reason, ...row }) =>
    row.step < fromStep ? [] : { ...row, code: reason?.code ?? null },
  );

  // Decrees and dropped writes are kept for longer than the others.
  const oldest = rows.find(({ status, account }) => status === 'final' && account !== 'regulator');
  const keptFromMs = rows.length < KEPT_ENTRIES ? 0 : oldest?.acceptedMs;
  return { height: pages[0]!.asOf.height, keptFromMs: keptFromMs ?? 0, entries };
}

export interface Inclusions {
  mined: string[];
  /** The height at which each slot was taken. */
  slots: Record<string, number>;
  /** The heights of the blocks without room. */
  full: number[];
}

/** A block with this share of the size limit has no room. */
const FULL_SHARE = 0.9;

/** Names the place that only one transaction can take. All decrees share one sequence. */
export const nameSlot = ({ kind, step, account, sequence }: Slot): string =>
  account === 'regulator' ? `decree ${sequence}` : `${kind} ${step} ${account} ${sequence}`;

/** Adds the blocks that pass through the returned call to `inclusions`, so that the chain is not read twice. */
export function searchBlocks(call: RpcCall, limits: Genesis['params'], inclusions: Inclusions): RpcCall {
  return (async (method: string, params: unknown): Promise<unknown> => {
    const answer = await (call as (method: string, params: unknown) => Promise<unknown>)(method, params);
    if (method !== 'chain_getBlock') return answer;

    const { height, transactions, sizeBytes } = answer as Result<'chain_getBlock'>;
    if (transactions.length >= limits.maxBlockTransactions || sizeBytes >= FULL_SHARE * limits.maxBlockBytes)
      inclusions.full.push(height);

    for (const transaction of transactions.filter((each) => typeof each !== 'string')) {
      inclusions.mined.push(transaction.id);
      inclusions.slots[nameSlot(transaction)] = height;
    }
    return answer;
  }) as RpcCall;
}
