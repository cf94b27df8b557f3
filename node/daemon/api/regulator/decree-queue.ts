/** Chooses a new decree's sequence number and expiry, given the decrees pending in this node's mempool. */

import { DECREE_SEQUENCES } from '../../../chain/core/mempool.ts';
import { accountName } from '../../../chain/protocol/accounts.ts';
import { bodyRoot, kindOf, payloadOf } from '../../../chain/protocol/codec.ts';
import { isDecree } from '../../../chain/protocol/kinds.ts';
import type { TransactionBody } from '../../../chain/protocol/types.ts';
import { rulesOfState } from '../../../chain/protocol/versions.ts';
import { equalBytes } from '../../../platform/util/bytes.ts';
import { genesisOf, type NodeAccess, tipState } from '../../access/node-access.ts';
import { refusalOf } from '../signed-transactions.ts';
import { precheck } from '../submit.ts';

/** Leaves out decrees that have become invalid, which only a miner drops from its mempool. */
export function waitingDecrees(access: NodeAccess): TransactionBody[] {
  return access.core.mempool.list().flatMap(({ transaction: { body } }) => {
    if (!isDecree(kindOf(body))) return [];
    const refused = precheck(access, body);
    return refused === null || refused.code === 'ADMIN_SEQUENCE_AHEAD' ? [body] : [];
  });
}

/** How many decrees must be included before one with this sequence; negative if that sequence number has passed. */
export function queuePosition(access: NodeAccess, sequence: number): number {
  const turns = (sequence - tipState(access).market().adminSequence + DECREE_SEQUENCES) % DECREE_SEQUENCES;
  return turns < DECREE_SEQUENCES / 2 ? turns : turns - DECREE_SEQUENCES;
}

/** The lowest free sequence number; with `after`, the lowest free one following it. */
export function nextSequence(access: NodeAccess, after?: number): number {
  const taken = new Set(waitingDecrees(access).map(({ sequence }) => sequence));
  let sequence = tipState(access).market().adminSequence;
  if (after !== undefined && queuePosition(access, after) >= 0) sequence = (after + 1) % DECREE_SEQUENCES;
  while (taken.has(sequence)) sequence = (sequence + 1) % DECREE_SEQUENCES;
  return sequence;
}

/** Postpones the expiry as far as the protocol and the decree's own dates allow, for co-signers. */
export function withLatestExpiry(access: NodeAccess, body: TransactionBody): TransactionBody {
  const kind = kindOf(body);
  let step = body.step + rulesOfState(tipState(access)).decreeLeadSteps;

  if (kind === 'policy' || kind === 'upgrade') {
    const { fromStep } = payloadOf(body, kind);
    if (fromStep > 0) step = Math.min(step, fromStep - genesisOf(access).params.timeLockSteps);
  } else if (kind === 'suspend') {
    const { untilStep } = payloadOf(body, kind);
    if (untilStep > 0) step = Math.min(step, untilStep - 1);
  } else if (kind === 'announce') {
    // An announcement is invalid once its first step opens for orders.
    const { orderWindowMs, stepMs } = genesisOf(access).params;
    step = Math.min(step, payloadOf(body, kind).entries[0]!.step - Math.ceil(orderWindowMs / stepMs));
  }

  return { ...body, step: Math.max(body.step, step) };
}

const postingsOf = (body: TransactionBody) =>
  kindOf(body) === 'post' ? payloadOf(body, 'post').entries : [];

/** Throws if a pending decree would invalidate this one after it was reported as submitted. */
export function checkAgainstWaiting(access: NodeAccess, body: TransactionBody): void {
  const others = waitingDecrees(access).filter((other) => !equalBytes(bodyRoot(other), bodyRoot(body)));

  const references = new Set(others.flatMap(postingsOf).map(({ reference }) => reference));
  for (const [index, { account, reference }] of postingsOf(body).entries()) {
    if (reference === 0n || !references.has(reference)) continue;
    const message = `entry ${index + 1} (${accountName(account)}): this reference is already submitted`;
    throw refusalOf({ code: 'POSTING_DUPLICATE', message });
  }

  const rival = others.find(({ sequence }) => sequence === body.sequence);
  if (rival === undefined) return;
  const message = `a pending ${kindOf(rival)} action has sequence ${body.sequence}`;
  throw refusalOf({ code: 'ADMIN_SEQUENCE', message });
}
