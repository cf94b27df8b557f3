/** Amendments, departures and meter records in the reference model: docs/protocol/membership.md. */
import { kindOf, payloadOf } from '../../../chain/protocol/codec.ts';
import type { Amendment } from '../../../chain/protocol/membership.ts';
import { TransactionBody } from '../../../chain/protocol/types.ts';
import { activeChecks, complaintChecks } from './admin-rules.ts';
import { CHANGE } from './codes.ts';
import { isAcceptable } from './keys.ts';
import { type Progress, withAction, withExtension, withMember } from './state.ts';
import { type Check, connectionWh, meterLimitWh } from './timing.ts';
import { firstUnopenedStep } from './upgrade-rules.ts';

const PV = 1;
const BATTERY = 2;
const LEAVE = 4;
const CONNECTION = 8;
const CREDIT = 16;
const METER_KEY = 32;
const NEVER = 2 ** 32 - 1;

export function amendmentChecks({ state, genesis }: Progress, body: TransactionBody): Check[] {
  const given = body.payload.value as Amendment;
  const has = (bit: number) => (given.fields & bit) !== 0;
  const isLeaving = state.pendingChanges.some(
    ({ kind, member }) => kind === CHANGE.departure && member === given.member,
  );
  const stepWh = connectionWh(genesis, given.connectionW);
  return [
    ...activeChecks(state, given.member),
    ['AMEND_RANGE', given.fields === 0 || given.fields >= 64],
    ['AMEND_RANGE', kindOf(body) === 'declare' && (given.fields >= 8 || given.member !== body.account)],
    ['AMEND_RANGE', has(CONNECTION) && (stepWh === 0n || stepWh > meterLimitWh(state.members.length))],
    ['AMEND_RANGE', has(CONNECTION) && state.members[given.member]?.connectionW === 0],
    ['AMEND_RANGE', has(CREDIT) && given.creditLimitNanoEur > 10n ** 18n],
    ['REGISTER_KEY', has(METER_KEY) && !isAcceptable(given.meterKey)],
    ['AMEND_RANGE', has(LEAVE) && given.leaveStep === NEVER && !isLeaving],
    ['ADMIN_FULL', (has(METER_KEY) || (has(LEAVE) && !isLeaving)) && state.pendingChanges.length >= 48],
  ];
}

export function applyAmendment(begun: Progress, body: TransactionBody): Progress {
  const given = body.payload.value as Amendment;
  const { member } = given;
  const has = (bits: number) => (given.fields & bits) !== 0;

  const transaction = TransactionBody.hashTreeRoot(body);
  const now = { member, fromStep: begun.state.nextToClear, untilStep: 0, transaction };

  const state = withMember(begun.state, member, {
    ...(has(PV) && { pvWp: given.pvWp }),
    ...(has(BATTERY) && { batteryWh: given.batteryWh }),
    ...(has(CONNECTION) && { connectionW: given.connectionW }),
    ...(has(CREDIT) && { creditLimitNanoEur: given.creditLimitNanoEur }),
  });
  const pendingChanges = state.pendingChanges.filter(
    (change) => !(has(LEAVE) && change.kind === CHANGE.departure && change.member === member),
  );

  let progress = has(PV | BATTERY | CONNECTION | CREDIT) ? withAction(begun, 'member-updated', now) : begun;
  if (has(METER_KEY)) {
    const fromStep = state.nextToClear + begun.genesis.params.timeLockSteps;
    pendingChanges.push({ fromStep, kind: CHANGE.meterKey, member, key: given.meterKey, transaction });
    progress = withAction(progress, 'rotate-meter-key', { ...now, fromStep });
  }

  if (has(LEAVE) && given.leaveStep === NEVER) progress = withAction(progress, 'leave-cancelled', now);
  else if (has(LEAVE)) {
    const fromStep = Math.max(given.leaveStep, firstUnopenedStep(begun));
    pendingChanges.push({ fromStep, kind: CHANGE.departure, member, key: new Uint8Array(32), transaction });
    progress = withAction(progress, 'leave', { ...now, fromStep });
  }

  return { ...progress, state: { ...state, pendingChanges } };
}

const ownIndex = (body: TransactionBody): number => 2 * body.account + Number(kindOf(body) === 'meter');

export function replayCheck({ state }: Progress, body: TransactionBody): Check {
  return ['TX_DUPLICATE', (state.extension!.nextOwnSteps[ownIndex(body)] ?? 0) > body.step];
}

export function withOwnStep(progress: Progress, body: TransactionBody): Progress {
  const old = progress.state.extension!.nextOwnSteps;
  const nextOwnSteps = Array.from({ length: Math.max(old.length, ownIndex(body) + 1) }, (_, i) =>
    i === ownIndex(body) ? body.step + 1 : (old[i] ?? 0),
  );
  return { ...progress, state: withExtension(progress.state, { nextOwnSteps }) };
}

export function recordChecks(progress: Progress, body: TransactionBody): Check[] {
  return [
    ...complaintChecks(progress, body),
    ...activeChecks(progress.state, body.account),
    replayCheck(progress, body),
  ];
}

export function applyMeter(progress: Progress, body: TransactionBody): Progress {
  const { state } = progress;
  const place = { member: body.account, fromStep: state.nextToClear };
  const meters = state.extension!.meters.filter(({ member }) => member !== body.account);
  meters.push({ ...place, ...payloadOf(body, 'meter') });
  const action = { ...place, untilStep: 0, transaction: TransactionBody.hashTreeRoot(body) };
  return withAction({ ...progress, state: withExtension(state, { meters }) }, 'meter-recorded', action);
}
