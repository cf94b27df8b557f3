/** Queries of the outbox: this node's own transactions and their fates. */
import { type HeaderNode, marketClockMs } from '../../chain/consensus/header-chain.ts';
import { ifReadable } from '../../chain/core/header-archive.ts';
import { windowOf } from '../../chain/core/mempool.ts';
import { type BlockPosition, explainDrop, type OutboxEntry } from '../../chain/core/outbox/entry.ts';
import { senderNameOf } from '../../chain/market/sender-name.ts';
import { kindOf, transactionIdHex } from '../../chain/protocol/codec.ts';
import type { NodeAccess } from '../access/node-access.ts';
import type { Params, Result } from '../rpc/schema/methods.ts';
import { asOf } from './queries.ts';

type Row = Result<'tx_getOutbox'>['items'][number];

/** The longest text of a result. */
const MAX_MESSAGE_LENGTH = 1000;

function describeEntry({ core }: NodeAccess, entry: OutboxEntry): Row {
  const { number, transaction, status, isSettled, acceptedMs, orphaned } = entry;
  const { body } = transaction;
  const isInBlock = status === 'included' || status === 'final';
  const reason = isInBlock ? null : (explainDrop(entry) ?? entry.refusal);

  return {
    number,
    id: transactionIdHex(transaction),
    kind: kindOf(body),
    step: body.step,
    account: senderNameOf(body),
    sequence: body.sequence,
    acceptedMs,
    closesAtMs: windowOf(core.chain.rules, body).untilMs,
    status,
    settled: isSettled,
    blockHeight: isInBlock ? entry.block!.height : null,
    blockHash: isInBlock ? entry.block!.idHex : null,
    ...(orphaned && { orphanedBlock: { height: orphaned.height, hash: orphaned.idHex } }),
    reason: reason && { code: reason.code, message: reason.message.slice(0, MAX_MESSAGE_LENGTH) },
  };
}

export function listOutbox(
  access: NodeAccess,
  { after, limit, status }: Params<'tx_getOutbox'>,
): Result<'tx_getOutbox'> {
  const entries = (access.core.outbox?.list() ?? []).filter(
    (entry) => entry.number > after && (status === undefined || entry.status === status),
  );

  return {
    items: entries.slice(0, limit).map((entry) => describeEntry(access, entry)),
    nextAfter: entries.length > limit ? entries[limit - 1]!.number : null,
    asOf: asOf(access),
  };
}

export function summariseWaiting({ core }: NodeAccess): Result<'node_info'>['outbox'] {
  const waiting = core.outbox?.listWaiting();
  if (waiting === undefined) return undefined;

  const kinds = new Set(waiting.map(({ transaction }) => kindOf(transaction.body)));
  const oldestMs = waiting.reduce(
    (least, { acceptedMs }) => Math.min(least, acceptedMs),
    Number.POSITIVE_INFINITY,
  );
  return { waiting: waiting.length, kinds: [...kinds], oldestMs: waiting.length === 0 ? null : oldestMs };
}

/**
 * An own final transaction whose block this node no longer holds, because it pruned or replaced its chain. `header` is
 * null if the node lacks that too.
 */
export function findFinalWithoutBlock(
  { core: { chain, outbox }, store }: NodeAccess,
  idHex: string,
): { entry: OutboxEntry; block: BlockPosition; header: HeaderNode | null } | null {
  const entry = outbox?.get(idHex);
  if (entry?.status !== 'final') return null;

  const block = entry.block!;
  const baseHeight = Math.max(chain.baseHeight(), store.prunedHeight?.() ?? 0);
  if (block.height > baseHeight && block.height <= chain.tip().height) return null;
  return { entry, block, header: ifReadable(() => chain.mainChainAt(block.height)) ?? null };
}

/** Whether the final chain still leaves room for a dropped transaction. False if this node no longer holds it. */
export function mayStillTakeEffect({ core: { chain, mempool, outbox } }: NodeAccess, idHex: string): boolean {
  const own = outbox?.get(idHex);
  if (own !== undefined) return !own.isSettled;

  const body = mempool.find(idHex)?.body;
  const finalMs = ifReadable(() => marketClockMs(chain.finalOnDisk())) ?? 0;
  return body !== undefined && finalMs < windowOf(chain.rules, body).untilMs;
}
