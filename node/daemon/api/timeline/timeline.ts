/** `tx_getTimeline`: what became of a transaction. */

import { resolve } from 'node:path';
import type { NodeAccess } from '../../access/node-access.ts';
import type { Params, Result } from '../../rpc/schema/methods.ts';
import { findOrphan } from '../../store/chain/reorg-record.ts';
import { findFinalWithoutBlock, mayStillTakeEffect } from '../outbox.ts';
import { asOf, nameOf, type Queries } from '../queries.ts';
import {
  describeTransaction,
  determineMinedStatus,
  explainUnknownTransaction,
  findIncluded,
} from '../transactions.ts';
import { describeBlock, followTrade } from './trade.ts';

const LATE_CODES = ['TX_EXPIRED', 'TX_WINDOW_CLOSED'];

type Timeline = Result<'tx_getTimeline'>;

/** The record of reorganisations is bounded, and holds no deep fork. The outbox knows the block in any case. */
function describeOrphaning(access: NodeAccess, id: string): Pick<Timeline, 'orphaned' | 'orphanedBlock'> {
  const own = access.core.outbox?.get(id)?.orphaned;
  const found = findOrphan(
    access.reorgs(),
    ({ hash, transactions }) => hash === own?.idHex || transactions.includes(id),
  );
  if (found === undefined)
    return {
      orphaned: null,
      ...(own && { orphanedBlock: { height: own.height, hash: own.idHex, author: null } }),
    };

  const { reorg, block } = found;
  return {
    orphaned: { atMs: reorg.atMs, depth: reorg.depth, forkHeight: reorg.fork.height },
    orphanedBlock: { height: block.height, hash: block.hash, author: nameOf(block.author) },
  };
}

/** Reads what this node knows of a transaction; null if nothing. */
async function readTimeline(queries: Queries, id: string): Promise<Timeline | null> {
  const { access } = queries;
  const { chain, mempool, outbox } = access.core;
  const last = access.transactionStatus(id);
  const pending = mempool.get(id);
  const own = outbox?.get(id);
  const kept = findFinalWithoutBlock(access, id);
  const included = pending === undefined && kept === null ? await findIncluded(queries, id) : null;
  const transaction =
    included?.transactions[included.index] ?? pending?.transaction ?? own?.transaction ?? mempool.find(id);
  const receivedMs = own?.acceptedMs ?? mempool.firstSeenMs(id);
  const orphaning = describeOrphaning(access, id);

  const known = {
    id,
    node: access.config.name,
    askedNode: access.config.name,
    otherBranch: false,
    transaction: transaction === undefined ? null : describeTransaction(transaction),
    receivedMs: receivedMs === undefined ? null : Math.floor(receivedMs),
    ...orphaning,
    dropped: null,
    block: null,
    finalHeight: chain.finalOnDisk().height,
    trade: null,
    asOf: asOf(access),
  };

  if (kept !== null) return { ...known, status: 'final', block: kept.header && describeBlock(kept.header) };

  if (included !== null) {
    const status = determineMinedStatus(queries, included.node);
    const trade = await followTrade(queries, transaction!.body, id);
    return { ...known, status, block: describeBlock(included.node), trade };
  }

  if (last.status === 'dropped') {
    const { code, message, readmissionCode } = last.violation;
    // The core also reports an orphaned transaction as expired, although a block did include it in time.
    const isExpired =
      code === 'TX_EXPIRED' && orphaning.orphanedBlock === undefined && readmissionCode === undefined;
    const isLate =
      readmissionCode === undefined ? LATE_CODES.includes(code) : readmissionCode === 'TX_WINDOW_CLOSED';

    const dropped = {
      code,
      message,
      ...(isLate && { windowClosed: true }),
      ...(mayStillTakeEffect(access, id) && { mayTakeEffect: true }),
    };
    return { ...known, status: isExpired ? 'expired' : 'dropped', dropped };
  }

  return pending === undefined ? null : { ...known, status: 'pending' };
}

export async function getTimeline(
  queries: Queries,
  { id, local }: Params<'tx_getTimeline'>,
): Promise<Timeline> {
  const { access } = queries;
  const own = await readTimeline(queries, id);
  if (own !== null) return own;

  const { dev, lab, name } = access.config;
  if (local || !dev || lab === null) throw explainUnknownTransaction(access, id);
  const { askOtherNodes } = await import('../dev/timeline.ts');
  const found = await askOtherNodes(resolve(access.dataDir, lab), name, id);

  // A light or pruned node misses transactions of its own chain too, which is no sign of a split.
  const { chain } = access.core;
  const { block } = found;
  const isComparable = block !== null && block.height >= chain.firstHeader();
  return { ...found, otherBranch: isComparable && chain.mainChainAt(block.height)?.idHex !== block.hash };
}
