/** Registration and admission of households in the reference model. */
import { kindOf, payloadOf } from '../../../chain/protocol/codec.ts';
import type { Registration } from '../../../chain/protocol/state.ts';
import { type Member, TransactionBody } from '../../../chain/protocol/types.ts';
import { equalBytes } from '../../../platform/util/bytes.ts';
import { STATUS } from './codes.ts';
import { isAcceptable } from './keys.ts';
import { newAccount, type Progress, type ReferenceState, withAction } from './state.ts';
import { type Check, connectionWh, meterLimitWh, orderTiming } from './timing.ts';

const WAITING_STEPS = 96;
const MOST_WAITING = 64;
const MOST_ENTRIES = 8192;
const ZONES = 32;
const MAX_CREDIT = 10n ** 18n;

/** Registrations that have not expired. */
export function waitingOf(state: ReferenceState): Registration[] {
  return state.registrations.filter(({ step }) => step + WAITING_STEPS > state.nextToClear);
}

/** Placeholder account number for a key that has no account yet. */
export function registrantOf(key: Uint8Array): number {
  return key[0]! * 2 ** 24 + key[1]! * 2 ** 16 + key[2]! * 2 ** 8 + key[3]!;
}

function householdChecks({ state, genesis }: Progress, household: Member): Check[] {
  const limitWh = meterLimitWh(state.members.length + 1);
  const carries = ({ connectionW }: Member) => connectionWh(genesis, connectionW);
  return [
    ['REGISTER_MEMBER', household.status !== STATUS.active || household.suspendedUntilStep !== 0],
    ['REGISTER_KEY', !isAcceptable(household.key) || !isAcceptable(household.meterKey)],
    ['REGISTER_MEMBER', household.neighbourhood >= ZONES || household.creditLimitNanoEur > MAX_CREDIT],
    ['REGISTER_FULL', state.members.some((member) => carries(member) > limitWh)],
    ['REGISTER_MEMBER', carries(household) > limitWh],
  ];
}

export function registerChecks(progress: Progress, body: TransactionBody): Check[] {
  const { member } = payloadOf(body, 'register');
  const { state } = progress;
  const waiting = waitingOf(state);
  const taken = [...state.members, ...waiting.map((entry) => entry.member), ...state.pendingChanges];
  return [
    ...orderTiming(progress, body.step),
    ['REGISTER_ACCOUNT', body.account !== registrantOf(member.key) || body.sequence !== 0],
    ['TX_DUPLICATE', taken.some(({ key }) => equalBytes(key, member.key))],
    ['REGISTER_FULL', waiting.length >= MOST_WAITING],
    ...householdChecks(progress, member),
  ];
}

export function applyRegister(state: ReferenceState, body: TransactionBody): ReferenceState {
  const { member } = payloadOf(body, 'register');
  const id = TransactionBody.hashTreeRoot(body);
  return { ...state, registrations: [...waitingOf(state), { id, step: state.nextToClear, member }] };
}

function registrationOf(state: ReferenceState, body: TransactionBody): Registration | undefined {
  const { registration } = payloadOf(body, kindOf(body) === 'admit' ? 'admit' : 'admitWithLimit');
  const found = waitingOf(state).find(({ id }) => equalBytes(id, registration));
  if (found === undefined || kindOf(body) === 'admit') return found;
  const { creditLimitNanoEur } = payloadOf(body, 'admitWithLimit');
  return { ...found, member: { ...found.member, creditLimitNanoEur } };
}

export function admitChecks(progress: Progress, body: TransactionBody): Check[] {
  const { state, genesis } = progress;
  const { orderQuota, contractQuota, stepMs, spacingMs } = genesis.params;
  const found = registrationOf(state, body);

  const members = state.members.length + 1;
  const each = Math.max(1, orderQuota) + contractQuota;
  // Four phases of a block must close two steps, or steps last four spacings.
  const isSlow = members * (each + 3) > MOST_ENTRIES / 2 && stepMs < 4 * spacingMs;
  const isFull = members * Math.max(3, each) > MOST_ENTRIES || isSlow;
  const keys = [...state.members, ...state.pendingChanges];

  return [
    ['ADMIT_MINER', kindOf(body) === 'admit' && payloadOf(body, 'admit').miner],
    ['ADMIT_UNKNOWN', found === undefined],
    ['TX_DUPLICATE', found !== undefined && keys.some(({ key }) => equalBytes(key, found.member.key))],
    ['REGISTER_FULL', isFull],
    ...(found === undefined ? [] : householdChecks(progress, found.member)),
  ];
}

export function applyAdmit(progress: Progress, body: TransactionBody): Progress {
  const { state } = progress;
  const found = registrationOf(state, body)!;
  const joined = {
    ...state,
    members: [...state.members, found.member],
    accounts: [...state.accounts, newAccount(state.nextToClear)],
    reservedNanoEur: [...state.reservedNanoEur, 0n],
    registrations: waitingOf(state).filter((entry) => entry.id !== found.id),
  };
  return withAction({ ...progress, state: joined }, 'admit', {
    member: state.members.length,
    fromStep: state.nextToClear,
    untilStep: 0,
    transaction: TransactionBody.hashTreeRoot(body),
  });
}
