/** Changes to a member's assets, limits and meter, and its departure (docs/protocol/membership.md). */
import type { ActionKind } from '../../protocol/action-kinds.ts';
import { bodyRoot, payloadOf } from '../../protocol/codec.ts';
import { type Amendment, CHANGE, NEVER, selectedFields } from '../../protocol/membership.ts';
import { isAcceptableKey } from '../../protocol/signing.ts';
import type { PendingChange } from '../../protocol/state.ts';
import type { StateStore } from '../../protocol/state-store.ts';
import { MAX_PENDING } from '../../protocol/types.ts';
import { addAction } from '../actions.ts';
import type { BlockContext } from '../context.ts';
import { MAX_GENESIS_NANO_EUR, meterLimitWh } from '../limits.ts';
import { type Violation, violation } from '../violation.ts';
import { connectionLimitWh, openSteps } from '../windows.ts';
import { decreeRule, lockedUntilStep } from './decree.ts';
import { checkMemberSlot, enterChange, NO_KEY } from './sanctions.ts';
import { checkMember, type Rule } from './shared.ts';

/** PV, battery and departure. */
const MEMBER_FIELDS = 0b000111;
const ALL_FIELDS = 0b111111;
/** The rest of the pending list stays free for sanctions and key rotations. */
const MAX_PENDING_BEFORE = MAX_PENDING - 16;

const isDepartureOf = (member: number) => (change: PendingChange) =>
  change.kind === CHANGE.departure && change.member === member;

/** The first unbilled step of a scheduled departure; null: none. */
export function findDepartureStep(state: StateStore, member: number): number | null {
  return state.pendingChanges().find(isDepartureOf(member))?.fromStep ?? null;
}

function checkAmendment(context: BlockContext, amendment: Amendment, allowed: number): Violation | null {
  const { genesis, state } = context;
  const { member, fields } = amendment;

  const refused = checkMember(context, member);
  if (refused) return refused;

  if (fields === 0 || fields > allowed) {
    return violation('AMEND_RANGE', 'no change is given, or one that the signer may not make');
  }

  const { connectionW, creditLimitNanoEur = 0n, meterKey, leaveStep } = selectedFields(amendment);
  const limitWh = meterLimitWh(state.memberCount());
  const stepWh = connectionW === undefined ? 1 : connectionLimitWh(genesis, connectionW);
  if (stepWh < 1 || stepWh > limitWh) {
    return violation('AMEND_RANGE', `the connection must carry 1 to ${limitWh} Wh per step`);
  }
  if (connectionW !== undefined && state.member(member).connectionW === 0) {
    return violation('AMEND_RANGE', 'a miner-only member cannot get a connection');
  }

  if (creditLimitNanoEur > MAX_GENESIS_NANO_EUR) {
    return violation('AMEND_RANGE', `the credit limit exceeds ${MAX_GENESIS_NANO_EUR} nanoEUR`);
  }
  if (meterKey !== undefined && !isAcceptableKey(meterKey)) {
    return violation('REGISTER_KEY', 'not an acceptable ed25519 key');
  }

  const isLeaving = findDepartureStep(state, member) !== null;
  if (leaveStep === NEVER && !isLeaving) return violation('AMEND_RANGE', 'no departure is scheduled');
  const needsRoom = meterKey !== undefined || (leaveStep !== undefined && !isLeaving);
  return needsRoom && state.pendingChanges().length >= MAX_PENDING_BEFORE
    ? violation('ADMIN_FULL', `${state.pendingChanges().length} changes are already pending`)
    : null;
}

function applyAmendment(context: BlockContext, amendment: Amendment, transaction: Uint8Array): void {
  const { genesis, state, clockMs } = context;
  const { member } = amendment;
  const { leaveStep, meterKey, ...immediate } = selectedFields(amendment);
  const { nextToClear } = state.market();
  const record = (kind: ActionKind, fromStep: number) =>
    addAction(context, { kind, member, fromStep, untilStep: 0, transaction });

  if (Object.keys(immediate).length > 0) {
    state.setMember(member, { ...state.member(member), ...immediate });
    record('member-updated', nextToClear);
  }

  if (meterKey !== undefined) {
    const fromStep = lockedUntilStep(context);
    enterChange(context, { fromStep, kind: CHANGE.meterKey, member, key: meterKey, transaction });
    record('rotate-meter-key', fromStep);
  }

  if (leaveStep === undefined) return;
  state.setPendingChanges(state.pendingChanges().filter((change) => !isDepartureOf(member)(change)));
  if (leaveStep === NEVER) {
    record('leave-cancelled', nextToClear);
    return;
  }

  // Open steps may hold the member's contracts, which leaving must not void.
  const fromStep = Math.max(leaveStep, openSteps(genesis, clockMs).end);
  enterChange(context, { fromStep, kind: CHANGE.departure, member, key: NO_KEY, transaction });
  record('leave', fromStep);
}

export const amendRule: Rule = decreeRule({
  check: (context, body) => checkAmendment(context, payloadOf(body, 'amend'), ALL_FIELDS),
  apply: (context, body) => applyAmendment(context, payloadOf(body, 'amend'), bodyRoot(body)),
});

/** Requires ascending steps, so that no miner can replay an older change while its window is open. */
function oncePerStep(offset: 0 | 1, rule: Rule): Rule {
  return {
    check: (context, body) =>
      rule.check(context, body) ??
      (body.step < (context.state.nextOwnSteps()[2 * body.account + offset] ?? 0)
        ? violation('TX_DUPLICATE', 'the member has already made such a change for this step or a later one')
        : null),
    apply(context, body) {
      context.state.setNextOwnStep(2 * body.account + offset, body.step + 1);
      rule.apply(context, body);
    },
  };
}

export const declareRule: Rule = oncePerStep(0, {
  check(context, body) {
    const amendment = payloadOf(body, 'declare');
    const allowed = amendment.member === body.account ? MEMBER_FIELDS : 0;
    return checkMemberSlot(context, body) ?? checkAmendment(context, amendment, allowed);
  },
  apply: (context, body) => applyAmendment(context, payloadOf(body, 'declare'), bodyRoot(body)),
});

/** A meter record changes no register, so it cannot affect readings that are in flight. */
export const meterRule: Rule = oncePerStep(1, {
  check: (context, body) => checkMemberSlot(context, body) ?? checkMember(context, body.account),
  apply(context, body) {
    const { state } = context;
    const { account: member } = body;
    const fromStep = state.market().nextToClear;

    const others = state.meterRecords().filter((record) => record.member !== member);
    state.setMeterRecords([...others, { member, fromStep, ...payloadOf(body, 'meter') }]);

    addAction(context, {
      kind: 'meter-recorded',
      member,
      fromStep,
      untilStep: 0,
      transaction: bodyRoot(body),
    });
  },
});
