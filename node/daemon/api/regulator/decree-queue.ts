/** Chooses a new decree's sequence number and expiry, given the decrees pending in this node's mempool. */

import { DECREE_SEQUENCES } from '../../../chain/core/mempool.ts';
import { bodyRoot, kindOf, payloadOf, slotKey } from '../../../chain/protocol/codec.ts';
import type { TransactionBody } from '../../../chain/protocol/types.ts';
import { rulesOfState } from '../../../chain/protocol/versions.ts';
import { equalBytes } from '../../../platform/util/bytes.ts';
import { queuePosition, tryDecrees } from '../../access/decree-trials.ts';
import { genesisOf, type NodeAccess, tipState } from '../../access/node-access.ts';
import { reviewDecrees } from '../../access/waiting-writes.ts';
import { explainRefusal } from '../writes/refusals.ts';

/** Lists the decrees in the mempool, except those that have become invalid: a new one may take their number. */
export function listWaitingDecrees(access: NodeAccess): TransactionBody[] {
  return reviewDecrees(access).flatMap(({ body, broken }) => (broken === null ? [body] : []));
}

/** The lowest free sequence number; with `after`, the lowest free one following it. */
export function findNextSequence(access: NodeAccess, after?: number): number {
  const taken = new Set(listWaitingDecrees(access).map(({ sequence }) => sequence));
  let sequence = tipState(access).market().adminSequence;
  if (after !== undefined && queuePosition(access, after) >= 0) sequence = (after + 1) % DECREE_SEQUENCES;
  while (taken.has(sequence)) sequence = (sequence + 1) % DECREE_SEQUENCES;
  return sequence;
}

/** Postpones the expiry by up to `steps`, as far as the protocol and the decree's own dates allow. */
export function postponeExpiry(
  access: NodeAccess,
  body: TransactionBody,
  steps = Number.POSITIVE_INFINITY,
): TransactionBody {
  const kind = kindOf(body);
  let step = body.step + Math.min(steps, rulesOfState(tipState(access)).decreeLeadSteps);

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

  // Mempools may still hold an invalid decree of this kind and number, and take only one for each expiry.
  const { mempool, outbox } = access.core;
  const held = [...mempool.list(), ...(outbox?.list() ?? []).filter(({ isSettled }) => !isSettled)];
  const slots = new Set(held.map(({ transaction }) => slotKey(transaction.body)));
  while (step > body.step && slots.has(slotKey({ ...body, step }))) step--;

  return { ...body, step: Math.max(body.step, step) };
}

/** Checks new decrees together with the waiting ones. Throws if they fail, or invalidate one that waits behind them. */
export function checkInTurn(access: NodeAccess, bodies: readonly TransactionBody[]): void {
  const waiting = listWaitingDecrees(access).filter(
    (other) => !bodies.some((body) => equalBytes(bodyRoot(other), bodyRoot(body))),
  );
  const failures = tryDecrees(access, [...waiting, ...bodies]);
  if (failures.size === 0) return;

  // The last body is the action that the regulator asked for.
  const own = bodies.findLast((body) => failures.has(body));
  const { code, message } = failures.get(own ?? [...failures.keys()][0]!)!;
  const isValidAlone = code !== 'ADMIN_SEQUENCE' && tryDecrees(access, bodies).size === 0;
  throw explainRefusal({
    code,
    message: isValidAlone ? `${message}, counting the actions that are already submitted` : message,
  });
}
