/** Joining: a household registers, and the regulator admits it. */

import { equalBytes } from '../../../platform/util/bytes.ts';
import { bodyRoot, kindOf, payloadOf } from '../../protocol/codec.ts';
import { STATUS } from '../../protocol/membership.ts';
import { isAcceptableKey } from '../../protocol/signing.ts';
import type { Account, Registration } from '../../protocol/state.ts';
import { MAX_REGISTRATIONS, MAX_ZONES, type Member, type TransactionBody } from '../../protocol/types.ts';
import { BPS_ONE } from '../../protocol/units.ts';
import { addAction } from '../actions.ts';
import type { BlockContext } from '../context.ts';
import { fitsStep, leastStepMs, MAX_GENESIS_NANO_EUR, meterLimitWh } from '../limits.ts';
import { type Violation, violation } from '../violation.ts';
import { connectionLimitWh, orderWindow } from '../windows.ts';
import { decreeRule } from './decree.ts';
import { checkWindow, type Rule } from './shared.ts';

/** Steps after which a pending registration expires. */
export const REGISTRATION_STEPS = 96;

/**
 * The account number of a registration: the first four bytes of its key, so that registrations in one step do not
 * collide.
 */
export function deriveRegistrant(key: Uint8Array): number {
  return new DataView(key.buffer, key.byteOffset, 4).getUint32(0);
}

/** An account before its first step. */
export function openAccount(nextMeteredStep: number): Account {
  return {
    creditNanoEur: 0n,
    debitNanoEur: 0n,
    p2pSteps: 0,
    gridSteps: 0,
    bonusBps: BPS_ONE,
    penaltyBps: BPS_ONE,
    brokenSteps: 0,
    importRegisterWh: 0,
    exportRegisterWh: 0,
    substitutedWh: 0,
    nextMeteredStep,
    worstBuyMicroEurPerKwh: 0,
    worstSellMicroEurPerKwh: 0,
    worstRefundMicroEurPerKwh: 0,
    ownFactorBps: BPS_ONE,
    ownErrorBps: 0,
  };
}

/** Registrations that are pending and have not expired. */
function listWaiting(context: BlockContext): Registration[] {
  const { nextToClear } = context.state.market();
  return context.state.registrations().filter(({ step }) => step + REGISTRATION_STEPS > nextToClear);
}

/** Checks the requirements that apply to every household, at genesis or on joining. */
export function checkHousehold(context: BlockContext, member: Member): Violation | null {
  if (member.status !== STATUS.active || member.suspendedUntilStep !== 0) {
    return violation('REGISTER_MEMBER', 'a household must register as active');
  }
  if (!isAcceptableKey(member.key) || !isAcceptableKey(member.meterKey)) {
    return violation('REGISTER_KEY', 'a key is not an acceptable ed25519 key');
  }

  if (member.neighbourhood >= MAX_ZONES) {
    return violation('REGISTER_MEMBER', `neighbourhoods are numbered 0 to ${MAX_ZONES - 1}`);
  }
  if (member.creditLimitNanoEur > MAX_GENESIS_NANO_EUR) {
    return violation('REGISTER_MEMBER', `the credit limit exceeds ${MAX_GENESIS_NANO_EUR} nanoEUR`);
  }

  // The meter limit falls as the community grows, and every connection must stay within it.
  const count = context.state.memberCount() + 1;
  const limitWh = meterLimitWh(count);
  for (let held = 0; held < count - 1; held++) {
    const { connectionW } = context.state.member(held);
    if (connectionLimitWh(context.genesis, connectionW) > limitWh) {
      return violation('REGISTER_FULL', `the connections are too large for ${count} members`);
    }
  }

  return connectionLimitWh(context.genesis, member.connectionW) > limitWh
    ? violation('REGISTER_MEMBER', `the connection capacity exceeds ${limitWh} Wh per step`)
    : null;
}

/** Whether a member has this key or a pending change to it. */
export function isKeyTaken(context: BlockContext, key: Uint8Array): boolean {
  const { state } = context;
  for (let held = 0; held < state.memberCount(); held++) {
    if (equalBytes(state.member(held).key, key)) return true;
  }
  return state.pendingChanges().some((change) => equalBytes(change.key, key));
}

/** Whether a registration with this key is pending. */
export function isKeyWaiting(context: BlockContext, key: Uint8Array): boolean {
  return listWaiting(context).some(({ member }) => equalBytes(member.key, key));
}

function checkRegister(context: BlockContext, body: TransactionBody): Violation | null {
  const { member } = payloadOf(body, 'register');
  const { step, account, sequence } = body;

  const refused = checkWindow(context, step, orderWindow(context.genesis, step));
  if (refused) return refused;

  if (account !== deriveRegistrant(member.key) || sequence !== 0) {
    return violation('REGISTER_ACCOUNT', `expected account ${deriveRegistrant(member.key)} and sequence 0`);
  }

  const held = listWaiting(context);
  if (isKeyTaken(context, member.key) || isKeyWaiting(context, member.key)) {
    return violation('TX_DUPLICATE', 'this key is already registered');
  }
  if (held.length >= MAX_REGISTRATIONS) {
    return violation('REGISTER_FULL', `${held.length} registrations are already pending`);
  }

  return checkHousehold(context, member);
}

export const registerRule: Rule = {
  check: checkRegister,
  apply(context, body) {
    const { member } = payloadOf(body, 'register');
    const step = context.state.market().nextToClear;
    context.state.setRegistrations([...listWaiting(context), { id: bodyRoot(body), step, member }]);
  },
};

/** The payload of `admit` or `admitWithLimit`; `terms` override the household's requested terms. */
export function readAdmission(body: TransactionBody): {
  registration: Uint8Array;
  miner: boolean;
  terms: Partial<Member>;
} {
  if (kindOf(body) === 'admit') return { ...payloadOf(body, 'admit'), terms: {} };
  const { registration, ...terms } = payloadOf(body, 'admitWithLimit');
  return { registration, miner: false, terms };
}

function checkAdmit(context: BlockContext, body: TransactionBody): Violation | null {
  const { registration, miner, terms } = readAdmission(body);

  // Miners change only by an `authority` decree, which the header signals.
  if (miner) return violation('ADMIT_MINER', 'an admission cannot add a miner');

  const found = listWaiting(context).find(({ id }) => equalBytes(id, registration));
  if (found === undefined) return violation('ADMIT_UNKNOWN', 'no such registration is pending');
  if (isKeyTaken(context, found.member.key))
    return violation('TX_DUPLICATE', 'a member already uses this key');

  // Admission must keep the limits of a genesis: a step's entries fit their lists, and blocks keep up.
  const { params } = context.genesis;
  const members = context.state.memberCount() + 1;
  if (!fitsStep(params, members) || params.stepMs < leastStepMs(params, members)) {
    return violation('REGISTER_FULL', `${members} members could exceed block capacity`);
  }

  return checkHousehold(context, { ...found.member, ...terms });
}

export const admitRule: Rule = decreeRule({
  check: checkAdmit,
  apply(context, body) {
    const { registration, terms } = readAdmission(body);
    const held = listWaiting(context);
    const found = held.find(({ id }) => equalBytes(id, registration))!;

    const { nextToClear } = context.state.market();
    const member = context.state.memberCount();
    context.state.addMember({ ...found.member, ...terms }, openAccount(nextToClear));
    context.state.setRegistrations(held.filter((other) => other !== found));

    addAction(context, {
      kind: 'admit',
      member,
      fromStep: nextToClear,
      untilStep: 0,
      transaction: bodyRoot(body),
    });
  },
});
