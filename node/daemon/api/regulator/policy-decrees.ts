/** Keeps policy decrees from undoing each other, in whatever order they are proposed, signed and dated. */

import { bodyRoot, createBody, kindOf, payloadOf } from '../../../chain/protocol/codec.ts';
import type { PendingPolicy } from '../../../chain/protocol/state.ts';
import { MAX_PENDING, type Transaction, type TransactionBody } from '../../../chain/protocol/types.ts';
import { equalBytes } from '../../../platform/util/bytes.ts';
import { queuePosition } from '../../access/decree-trials.ts';
import { genesisOf, type NodeAccess, tipState } from '../../access/node-access.ts';
import { type PolicySchedule, scheduleOf } from '../../roles/policy/schedule.ts';
import { rejected } from '../../rpc/errors.ts';
import { explainRefusal } from '../writes/refusals.ts';
import { actionOf, type DecreeFile, NO_BASIS } from './decree-file.ts';
import { findNextSequence, listWaitingDecrees } from './decree-queue.ts';
import { carryForward, hashBasis, revertsPending } from './policy-schedule.ts';

const isPolicy = (body: TransactionBody): boolean => kindOf(body) === 'policy';

export const entryOf = (body: TransactionBody): PendingPolicy => payloadOf(body, 'policy');

/** The policy transactions of a file that may still be included. */
export function listOpenPolicies(access: NodeAccess, { earlier, transactions }: DecreeFile): Transaction[] {
  return [...earlier, ...transactions].filter(
    ({ body }) => isPolicy(body) && queuePosition(access, body.sequence) >= 0,
  );
}

/** The schedule after including the decrees before `sequence`, taken from the mempool or else from `earlier`. */
export function buildScheduleBefore(
  access: NodeAccess,
  sequence: number,
  earlier: readonly Transaction[],
): PolicySchedule {
  const state = tipState(access);
  const known = [...earlier.map(({ body }) => body), ...listWaitingDecrees(access)];
  const byTurn = new Map(known.map((body) => [queuePosition(access, body.sequence), body]));

  const queued = [...byTurn]
    .filter(([turn, body]) => isPolicy(body) && turn >= 0 && turn < queuePosition(access, sequence))
    .sort(([a], [b]) => a - b)
    .map(([, body]) => entryOf(body));
  return scheduleOf(state.policy(), [...state.pendingPolicies(), ...queued]);
}

/**
 * The transactions and the basis of a policy change. The latest step comes first, so that a partly included change
 * starts late instead of being undone. All transactions expire together.
 */
export function buildPolicyBodies(
  access: NodeAccess,
  schedule: PolicySchedule,
  body: TransactionBody,
): { bodies: TransactionBody[]; basis: Uint8Array } {
  const genesis = genesisOf(access);
  const change = entryOf(body);
  const entries = [change, ...carryForward(genesis, schedule, change)].reverse();

  let sequence = body.sequence;
  const bodies = entries.map((payload, index) => {
    if (index > 0) sequence = findNextSequence(access, sequence);
    return createBody({ kind: 'policy', step: body.step, account: 0, sequence, payload });
  });

  const isPlain =
    bodies.length === 1 &&
    queuePosition(access, body.sequence) === 0 &&
    !revertsPending(genesis, schedule, change);
  return { bodies, basis: isPlain ? NO_BASIS : hashBasis(schedule, change.fromStep) };
}

const createStaleError = (message: string) => explainRefusal({ code: 'POLICY_STALE', message });

/**
 * Checks that a file has the shape that `buildPolicyBodies` gives it, because only then do signers see the right
 * schedule. Throws TX_MALFORMED.
 */
function checkShape(access: NodeAccess, { transactions, earlier, basis }: DecreeFile): void {
  const isInOrder = transactions.slice(1).every(({ body }, i) => {
    const before = transactions[i]!.body;
    return (
      queuePosition(access, body.sequence) > queuePosition(access, before.sequence) &&
      entryOf(body).fromStep < entryOf(before).fromStep
    );
  });
  if (isInOrder && (earlier.length === 0 || basis.length > 0)) return;

  throw rejected(
    { code: 'TX_MALFORMED', message: 'this file was altered: its changes would not give the schedule shown' },
    'do not sign it; ask the proposer to propose the change again',
  );
}

/**
 * Checks that a policy change fits `schedule`, the schedule before it, and the waiting changes. Throws TX_MALFORMED,
 * POLICY_STALE, ADMIN_FULL.
 */
export function checkPolicyFile(access: NodeAccess, file: DecreeFile, schedule: PolicySchedule): void {
  const genesis = genesisOf(access);
  const change = entryOf(actionOf(file).body);
  checkShape(access, file);

  if (file.basis.length > 0) {
    if (!equalBytes(file.basis, hashBasis(schedule, change.fromStep)))
      throw createStaleError(
        'the schedule of tariffs and policies is not the one that this change was proposed for',
      );
  } else if (revertsPending(genesis, schedule, change)) {
    throw createStaleError('this change would undo a scheduled change of the tariff or policy');
  } else if (carryForward(genesis, schedule, change).length > 0) {
    throw createStaleError('a tariff or policy that is scheduled for a later date would undo this change');
  }

  const own = file.transactions.map(({ body }) => body);
  const others = listWaitingDecrees(access).filter(
    (body) => isPolicy(body) && !own.some((mine) => equalBytes(bodyRoot(mine), bodyRoot(body))),
  );
  if (
    others.some(({ sequence }) => queuePosition(access, sequence) > queuePosition(access, own[0]!.sequence))
  )
    throw createStaleError('a change that follows this one is already submitted, and may undo it');

  const count = tipState(access).pendingPolicies().length + others.length + own.length;
  if (count > MAX_PENDING) {
    throw explainRefusal({
      code: 'ADMIN_FULL',
      message: `with this change ${count} policies would be pending; the limit is ${MAX_PENDING}`,
    });
  }
}

/**
 * Checks, before a change is submitted, that no earlier sequence number is free: another decree could take it and alter
 * the basis. Throws POLICY_ORDER.
 */
export function checkPolicyTurn(access: NodeAccess, { transactions }: DecreeFile): void {
  const own = transactions.map(({ body }) => body);
  const taken = new Set(
    [...listWaitingDecrees(access), ...own].map(({ sequence }) => queuePosition(access, sequence)),
  );

  for (let turn = 0; turn < queuePosition(access, own.at(-1)!.sequence); turn++) {
    if (taken.has(turn)) continue;
    throw explainRefusal({
      code: 'POLICY_ORDER',
      message: 'this change follows an action that is not fully signed yet',
    });
  }
}
