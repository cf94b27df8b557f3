/** A running node's recent history: reorganisations, block arrivals and transaction statuses. */

import type { Notice } from '../../../chain/core/events.ts';
import type { Core } from '../../../chain/core/node.ts';
import { describeExpiry, explainDrop, type OutboxEntry } from '../../../chain/core/outbox/entry.ts';
import type { Violation } from '../../../chain/market/violation.ts';
import { transactionIdHex } from '../../../chain/protocol/codec.ts';
import { createLru } from '../../../platform/util/lru.ts';
import type { DroppedFile } from './dropped-file.ts';
import { openRefusedBlocks, type RefusedBlock, type RefusedBlocks } from './refused-blocks.ts';
import { describeNotice, findOrphan, openReorgLog, type ReorgLog, type ReorgRecord } from './reorg-record.ts';

const MAX_ARRIVALS = 64;
const MAX_TRANSACTIONS = 50_000;

export interface History {
  onNotice(core: Core, notice: Notice, nowMs: number): void;
  /** Newest first. */
  reorgs(): readonly ReorgRecord[];
  /** Newest first. */
  refusedBlocks(): readonly RefusedBlock[];
  /** Arrivals of new tips, newest first. Excludes blocks received while catching up. */
  arrivals(): readonly ArrivalRecord[];
  status(core: Core, idHex: string): TransactionStatus;
}

/** The reasons for dropped transactions, the reorganisations and the refused blocks survive a restart, if they have files. */
export function createHistory(
  file: DroppedFile | null = null,
  reorgs: ReorgLog = openReorgLog(),
  refused: RefusedBlocks = openRefusedBlocks(),
): History {
  const arrivals: ArrivalRecord[] = [];
  const statuses = createLru<string, TransactionStatus>(MAX_TRANSACTIONS);

  for (const { id, ...violation } of file?.before ?? []) {
    statuses.set(id, { status: 'dropped', violation });
  }

  const noteArrival = (core: Core, nowMs: number): void => {
    const { height, idHex, author, timestampMs } = core.chain.tip();
    // The age of a block that arrives by sync says nothing about propagation.
    if (core.chain.bestHeader().height > height) return;

    arrivals.unshift({ height, hash: idHex, author, delayMs: Math.max(0, Math.round(nowMs - timestampMs)) });
    arrivals.length = Math.min(arrivals.length, MAX_ARRIVALS);
  };

  const onTip = (core: Core, notice: Extract<Notice, { type: 'tip' }>, nowMs: number): void => {
    noteArrival(core, nowMs);
    refused.onConnected(notice.connected.map(({ node }) => node));

    const left = notice.disconnected.flatMap(({ transactions }) => transactions.map(transactionIdHex));
    // The core has already reported those that cannot re-enter the mempool as dropped.
    for (const idHex of left) {
      if (statuses.get(idHex)?.status !== 'dropped') statuses.set(idHex, { status: 'pending' });
    }

    for (const { node, block } of notice.connected) {
      for (const idHex of block.transactions.map(transactionIdHex))
        statuses.set(idHex, { status: 'included', height: node.height, blockHash: node.idHex });
    }

    if (notice.disconnected.length > 0) reorgs.add(describeNotice(notice, nowMs));
  };

  // The mempool does not know that a transaction which expires in it has been in a block.
  const explain = (idHex: string, { violation, receivedMs }: Extract<Notice, { type: 'dropped' }>) => {
    if (violation.code !== 'TX_EXPIRED' || receivedMs === undefined) return violation;

    const block = findOrphan(reorgs.list(), ({ transactions }) => transactions.includes(idHex))?.block;
    return { ...violation, message: describeExpiry(block && { height: block.height, idHex: block.hash }) };
  };

  return {
    onNotice(core, notice, nowMs) {
      if (notice.type === 'tip') onTip(core, notice, nowMs);
      if (notice.type === 'invalid') refused.add({ ...notice, source: 'peer' }, nowMs);
      if (notice.type === 'dropped') {
        const idHex = transactionIdHex(notice.transaction);
        const violation = explain(idHex, notice);
        statuses.set(idHex, { status: 'dropped', violation });
        file?.add(idHex, violation);
      }
    },
    reorgs: reorgs.list,
    refusedBlocks: refused.list,
    arrivals: () => arrivals,
    status(core, idHex) {
      if (core.mempool.get(idHex) !== undefined) return { status: 'pending' };

      const seen = statuses.get(idHex) ?? { status: 'unknown' };
      const own = core.outbox?.get(idHex);
      return own === undefined ? seen : describeOwn(own, seen);
    },
  };
}

/** The outbox knows an own transaction's fate across restarts. Up to 0.10.0, only what was `seen` named an orphaned block. */
function describeOwn(entry: OutboxEntry, seen: TransactionStatus): TransactionStatus {
  const { status, block, refusal, orphaned } = entry;
  if (status === 'included' || status === 'final') {
    return { status: 'included', height: block!.height, blockHash: block!.idHex };
  }

  const violation = explainDrop(entry);
  if (violation === null) return { status: 'unknown' };
  return refusal === null && orphaned === undefined && seen.status === 'dropped'
    ? seen
    : { status: 'dropped', violation };
}

/** Delay from a block's header timestamp until it became this node's tip. */
export interface ArrivalRecord {
  height: number;
  hash: string;
  author: number;
  delayMs: number;
}

/** Where a transaction was last seen. */
export type TransactionStatus =
  | { status: 'pending' }
  | { status: 'included'; height: number; blockHash: string }
  | { status: 'dropped'; violation: Violation }
  | { status: 'unknown' };
