/** Suspension, expulsion, new keys and new policies by the regulator; appeals and evidence by members. */

import { equalBytes } from '../../../platform/util/bytes.ts';
import { accountName, NOBODY } from '../../protocol/accounts.ts';
import type { ActionKind } from '../../protocol/action-kinds.ts';
import { bodyRoot, payloadOf } from '../../protocol/codec.ts';
import { CHANGE, STATUS } from '../../protocol/membership.ts';
import { isAcceptableKey } from '../../protocol/signing.ts';
import { MAX_OFFENCES_PER_MINER, type PendingChange } from '../../protocol/state.ts';
import type { StateStore } from '../../protocol/state-interface.ts';
import { MAX_PENDING, type Member, type TransactionBody } from '../../protocol/types.ts';
import { BPS_ONE } from '../../protocol/units.ts';
import { rulesOfStep } from '../../protocol/versions.ts';
import { addAction } from '../actions.ts';
import type { BlockContext } from '../context.ts';
import { checkPolicy } from '../regulator.ts';
import { type Violation, violation } from '../violation.ts';
import { orderWindow } from '../windows.ts';
import { decreeRule, lockedUntilStep } from './decree.ts';
import { isKeyTaken, isKeyWaiting } from './joining.ts';
import { checkMember, checkWindow, type Rule } from './shared.ts';
import { checkTransactionVersion } from './upgrade.ts';

/** The longest suspension, in steps from now. */
export const MAX_SUSPENSION_STEPS = 672;

const { expulsion: EXPULSION, key: KEY, appealed: APPEALED } = CHANGE;
export const NO_KEY = new Uint8Array(32);

const isExpulsion = ({ kind }: PendingChange): boolean => kind === EXPULSION || kind === APPEALED;

export function findExpulsion(state: StateStore, member: number): PendingChange | undefined {
  return state.pendingChanges().find((change) => isExpulsion(change) && change.member === member);
}

function isZero(bytes: Uint8Array): boolean {
  return bytes.every((byte) => byte === 0);
}

function checkRoom(context: BlockContext): Violation | null {
  const waiting = Math.max(context.state.pendingChanges().length, context.state.pendingPolicies().length);
  return waiting < MAX_PENDING ? null : violation('ADMIN_FULL', `${waiting} changes are already pending`);
}

/** The `untilStep` value that lifts a suspension. */
const LIFTED = 0;

/** Suspends a member, or lifts its suspension and any pending expulsion. */
export const suspendRule: Rule = decreeRule({
  check(context, body) {
    const { member, untilStep, evidence } = payloadOf(body, 'suspend');
    const { nextToClear } = context.state.market();
    const refused = checkMember(context, member);
    if (refused) return refused;

    if (untilStep > nextToClear + MAX_SUSPENSION_STEPS) {
      return violation(
        'SUSPEND_LONG',
        `the suspension ends at step ${untilStep}, more than ${MAX_SUSPENSION_STEPS} steps from now`,
      );
    }

    // If a suspension included after its end counted as a lift, a miner could turn it into one by delaying it.
    if (untilStep !== LIFTED && untilStep <= nextToClear) {
      return violation(
        'SUSPEND_OVER',
        `the suspension ends at step ${untilStep}, but the next step is ${nextToClear}`,
      );
    }

    // A sanction must cite evidence; lifting one needs none.
    return untilStep !== LIFTED && isZero(evidence)
      ? violation('SANCTION_EVIDENCE', 'a sanction must cite a transaction or block as evidence')
      : null;
  },
  apply(context, body) {
    const { member, untilStep } = payloadOf(body, 'suspend');
    const { nextToClear } = context.state.market();
    const lifts = untilStep === LIFTED;

    context.state.setMember(member, { ...context.state.member(member), suspendedUntilStep: untilStep });
    if (lifts) {
      const kept = context.state
        .pendingChanges()
        .filter((change) => !isExpulsion(change) || change.member !== member);
      context.state.setPendingChanges(kept);
    }

    const kind = lifts ? 'lift' : 'suspend';
    addAction(context, { kind, member, fromStep: nextToClear, untilStep, transaction: bodyRoot(body) });
  },
});

export function enterChange(context: BlockContext, change: PendingChange): void {
  context.state.setPendingChanges([...context.state.pendingChanges(), change]);
}

export const expelRule: Rule = decreeRule({
  check(context, body) {
    const { member, evidence } = payloadOf(body, 'expel');
    const refused = checkMember(context, member) ?? checkRoom(context);
    if (refused) return refused;

    if (isZero(evidence)) {
      return violation('SANCTION_EVIDENCE', 'a sanction must cite a transaction or block as evidence');
    }

    return findExpulsion(context.state, member) !== undefined
      ? violation('TX_DUPLICATE', `${accountName(member)} is about to be expelled`)
      : null;
  },
  apply(context, body) {
    const { member } = payloadOf(body, 'expel');
    const fromStep = lockedUntilStep(context);
    const transaction = bodyRoot(body);

    enterChange(context, { fromStep, kind: EXPULSION, member, key: NO_KEY, transaction });
    addAction(context, { kind: 'expel', member, fromStep, untilStep: 0, transaction });
  },
});

export const rotateKeyRule: Rule = decreeRule({
  check(context, body) {
    const { member, key } = payloadOf(body, 'rotateKey');
    const refused = checkMember(context, member) ?? checkRoom(context);
    if (refused) return refused;

    if (!isAcceptableKey(key)) return violation('REGISTER_KEY', 'not an acceptable ed25519 key');

    // A rotation never changes the list of miners, where the old key would stay valid.
    const current = context.state.member(member).key;
    if (context.state.miners().some((miner) => miner.member === member && equalBytes(miner.key, current))) {
      return violation('ROTATE_MINER', 'the member mines with its current key');
    }

    return isKeyTaken(context, key) || isKeyWaiting(context, key)
      ? violation('TX_DUPLICATE', 'another member uses or has requested this key')
      : null;
  },
  apply(context, body) {
    const { member, key } = payloadOf(body, 'rotateKey');
    const fromStep = lockedUntilStep(context);
    const transaction = bodyRoot(body);

    enterChange(context, { fromStep, kind: KEY, member, key, transaction });
    addAction(context, { kind: 'rotate-key', member, fromStep, untilStep: 0, transaction });
  },
});

export const policyRule: Rule = decreeRule({
  check(context, body) {
    const { policy, fromStep } = payloadOf(body, 'policy');
    const earliest = lockedUntilStep(context);
    if (fromStep < earliest) {
      return violation('POLICY_TIME_LOCK', `step ${fromStep} is too early: the earliest is ${earliest}`);
    }

    return checkTransactionVersion(context.state, body) ?? checkRoom(context) ?? checkPolicy(policy);
  },
  apply(context, body) {
    const { policy, fromStep } = payloadOf(body, 'policy');
    const { state } = context;
    state.setPendingPolicies([...state.pendingPolicies(), { fromStep, policy }]);

    addAction(context, {
      kind: 'policy',
      member: NOBODY,
      fromStep,
      untilStep: 0,
      transaction: bodyRoot(body),
    });
  },
});

/** Window and slot of a transaction that a member may send once per step. */
export function checkMemberSlot(context: BlockContext, body: TransactionBody): Violation | null {
  const { step, account, sequence } = body;
  const refused =
    checkWindow(context, step, orderWindow(context.genesis, step)) ??
    (account < context.state.memberCount()
      ? null
      : violation('TX_UNKNOWN_ACCOUNT', `no member ${accountName(account)}`));
  if (refused) return refused;

  return sequence === 0 ? null : violation('TX_OVER_QUOTA', 'one per member and step, with sequence 0');
}

/**
 * Records an appeal on chain for the regulator to decide, and postpones a pending expulsion once by the time lock.
 * Expelled members may also appeal.
 */
export const appealRule: Rule = {
  check: checkMemberSlot,
  apply(context, body) {
    const { action } = payloadOf(body, 'appeal');
    const { state } = context;
    const putOff = lockedUntilStep(context);
    const changes = state.pendingChanges();

    // An appealed expulsion changes its kind, so a second appeal causes no further delay.
    const isMeant = ({ kind, member, transaction }: PendingChange) =>
      kind === EXPULSION && member === body.account && equalBytes(transaction, action);
    if (changes.some(isMeant)) {
      const later = (change: PendingChange) =>
        isMeant(change) ? { ...change, kind: APPEALED, fromStep: Math.max(change.fromStep, putOff) } : change;
      state.setPendingChanges(changes.map(later));
    }

    const fromStep = state.market().nextToClear;
    addAction(context, { kind: 'appeal', member: body.account, fromStep, untilStep: 0, transaction: action });
  },
};

/** Each offence is recorded once, and at most `MAX_OFFENCES_PER_MINER` per author. */
function checkOffence(context: BlockContext, author: number, parent: Uint8Array): Violation | null {
  const known = context.state.offences().filter((offence) => offence.author === author);
  if (known.some((offence) => equalBytes(offence.parent, parent))) {
    return violation('TX_DUPLICATE', `two blocks of ${accountName(author)} on this parent are on record`);
  }

  return known.length < MAX_OFFENCES_PER_MINER
    ? null
    : violation('EVIDENCE_ENOUGH', `${known.length} offences of ${accountName(author)} are on record`);
}

/** Evidence is two blocks by one author on one parent. Their signatures are checked with the transaction's. */
export const evidenceRule: Rule = {
  check(context, body) {
    const refused = checkMemberSlot(context, body);
    if (refused) return refused;

    const { first, second } = payloadOf(body, 'evidence');
    const a = first.header;
    const b = second.header;
    const isSame = a.body.author === b.body.author && equalBytes(a.body.parent, b.body.parent);
    const differs =
      !equalBytes(a.nonce, b.nonce) ||
      !equalBytes(a.body.transactionsRoot, b.body.transactionsRoot) ||
      !equalBytes(a.body.conflicts, b.body.conflicts) ||
      a.body.timestampMs !== b.body.timestampMs;

    return isSame && differs
      ? checkOffence(context, a.body.author, a.body.parent)
      : violation('EVIDENCE_NONE', 'these are not two blocks of one author on one parent');
  },
  apply(context, body) {
    const { author, height, parent } = payloadOf(body, 'evidence').first.header.body;
    context.state.pushOffence({ author, parent });

    const action = { member: author, fromStep: context.state.market().nextToClear, untilStep: height };
    addAction(context, { kind: 'equivocation', ...action, transaction: bodyRoot(body) });
  },
};

/** Resets all members' counters and factors: counts from one objective are meaningless under another. */
function resetCounters(context: BlockContext): void {
  const counts = { p2pSteps: 0, gridSteps: 0, bonusBps: BPS_ONE, penaltyBps: BPS_ONE, brokenSteps: 0 };
  for (let member = 0; member < context.state.memberCount(); member++) context.ledger.change(member, counts);
}

function describeEffect(kind: number, key: Uint8Array): [ActionKind, Partial<Member>] {
  if (kind === KEY) return ['key-rotated', { key }];
  if (kind === CHANGE.meterKey) return ['meter-key-rotated', { meterKey: key }];
  if (kind === CHANGE.departure) return ['left', { status: STATUS.left }];
  return ['expelled', { status: STATUS.expelled }];
}

/** Applies the pending policies and member changes that are due, before the step clears. */
export function applyPending(context: BlockContext, step: number): void {
  const { state } = context;
  const policies = state.pendingPolicies();
  const duePolicies = policies.filter(({ fromStep }) => fromStep <= step);
  for (const [i, { policy, fromStep }] of duePolicies.entries()) {
    const isSuperseded = duePolicies.slice(i + 1).some((later) => later.fromStep === fromStep);
    if (isSuperseded && rulesOfStep(state, fromStep).skipsSupersededPolicies) continue;

    if (policy.objective !== state.policy().objective) resetCounters(context);
    state.setPolicy(policy);
    const action = { member: NOBODY, fromStep, untilStep: 0, transaction: new Uint8Array(32) };
    addAction(context, { kind: 'policy-in-force', ...action });
  }
  if (duePolicies.length > 0) state.setPendingPolicies(policies.filter(({ fromStep }) => fromStep > step));

  const changes = state.pendingChanges();
  const due = changes.filter(({ fromStep }) => fromStep <= step);
  for (const { kind, member, key, fromStep, transaction } of due) {
    const [name, change] = describeEffect(kind, key);
    state.setMember(member, { ...state.member(member), ...change });
    addAction(context, { kind: name, member, fromStep, untilStep: 0, transaction });
  }

  const isObsolete = ({ kind, member }: PendingChange) =>
    kind === CHANGE.departure && state.member(member).status !== STATUS.active;
  if (due.length > 0)
    state.setPendingChanges(changes.filter((change) => change.fromStep > step && !isObsolete(change)));
}
