/** A running node's recent history: reorganisations, block arrivals and transaction statuses. */

import type { Notice } from '../../../chain/core/events.ts';
import type { Core } from '../../../chain/core/node.ts';
import { explainDrop, type OutboxEntry } from '../../../chain/core/outbox/entry.ts';
import type { Violation } from '../../../chain/market/violation.ts';
import { transactionIdHex } from '../../../chain/protocol/codec.ts';
import { createLru } from '../../../platform/util/lru.ts';
import type { DroppedFile } from './dropped-file.ts';

const MAX_REORGS = 256;
const MAX_ARRIVALS = 64;
const MAX_TRANSACTIONS = 50_000;

export interface History {
  onNotice(core: Core, notice: Notice, nowMs: number): void;
  reorgs(): readonly ReorgRecord[];
  /** Arrivals of new tips, newest first. Excludes blocks received while catching up. */
  arrivals(): readonly ArrivalRecord[];
  status(core: Core, idHex: string): TransactionStatus;
}

/** Only the reasons for dropped transactions survive a restart, and only if `file` is given. */
export function createHistory(file: DroppedFile | null = null): History {
  const reorgs: ReorgRecord[] = [];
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

    const left = notice.disconnected.flatMap((node) =>
      (core.chain.block(node.idHex)?.transactions ?? []).map(transactionIdHex),
    );
    // The core has already reported those that cannot re-enter the mempool as dropped.
    for (const idHex of left) {
      if (statuses.get(idHex)?.status !== 'dropped') statuses.set(idHex, { status: 'pending' });
    }

    const included = new Set<string>();
    for (const { node, block } of notice.connected) {
      for (const transaction of block.transactions) {
        const idHex = transactionIdHex(transaction);
        included.add(idHex);
        statuses.set(idHex, { status: 'included', height: node.height, blockHash: node.idHex });
      }
    }

    const [oldTip] = notice.disconnected;
    if (oldTip === undefined) return;

    const tip = core.chain.tip();
    const fork = notice.disconnected.at(-1)!.parent!;
    reorgs.unshift({
      atMs: nowMs,
      depth: notice.disconnected.length,
      oldTip: { height: oldTip.height, hash: oldTip.idHex },
      newTip: { height: tip.height, hash: tip.idHex },
      fork: { height: fork.height, hash: fork.idHex },
      droppedTransactions: left,
      includedAgain: left.filter((idHex) => included.has(idHex)),
    });
    reorgs.length = Math.min(reorgs.length, MAX_REORGS);
  };

  return {
    onNotice(core, notice, nowMs) {
      if (notice.type === 'tip') onTip(core, notice, nowMs);
      if (notice.type === 'dropped') {
        const { transaction, violation } = notice;
        const idHex = transactionIdHex(transaction);
        statuses.set(idHex, { status: 'dropped', violation });
        file?.add(idHex, violation);
      }
    },
    reorgs: () => reorgs,
    arrivals: () => arrivals,
    status(core, idHex) {
      if (core.mempool.get(idHex) !== undefined) return { status: 'pending' };

      const seen = statuses.get(idHex) ?? { status: 'unknown' };
      const own = core.outbox?.get(idHex);
      return own === undefined ? seen : describeOwn(own, seen);
    },
  };
}

/** The outbox knows an own transaction's fate across restarts. What was `seen` only adds that a block was orphaned. */
function describeOwn(entry: OutboxEntry, seen: TransactionStatus): TransactionStatus {
  const { status, block, refusal } = entry;
  if (status === 'included' || status === 'final') {
    return { status: 'included', height: block!.height, blockHash: block!.idHex };
  }

  const violation = explainDrop(entry);
  if (violation === null) return { status: 'unknown' };
  return refusal === null && seen.status === 'dropped' ? seen : { status: 'dropped', violation };
}

/** A reorganisation as this node observed it. */
export interface ReorgRecord {
  atMs: number;
  depth: number;
  oldTip: { height: number; hash: string };
  newTip: { height: number; hash: string };
  /** The last block that both branches share. */
  fork: { height: number; hash: string };
  /** Transactions that left the chain, and those of them that the new branch holds. */
  droppedTransactions: string[];
  includedAgain: string[];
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
