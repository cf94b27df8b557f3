/** Transactions of a community's operator and its moving households: monthly payments, departures and admissions. */

import { hashReference } from '../../node/chain/market/postings.ts';
import { deriveRegistrant } from '../../node/chain/market/rules/joining.ts';
import { openSteps } from '../../node/chain/market/windows.ts';
import {
  AGGREGATOR,
  computeBalanceNanoEur,
  isSystemAccount,
  NETWORK_OPERATOR,
} from '../../node/chain/protocol/accounts.ts';
import { AUTHORITY_ROLES } from '../../node/chain/protocol/authority-types.ts';
import { bodyRoot, createBody } from '../../node/chain/protocol/codec.ts';
import { localeOf } from '../../node/chain/protocol/locale.ts';
import { buildAmendment, POSTING_KINDS, STATUS } from '../../node/chain/protocol/membership.ts';
import type { StateStore } from '../../node/chain/protocol/state-interface.ts';
import type { Genesis, TransactionBody } from '../../node/chain/protocol/types.ts';
import { deriveKeySeed, publicKeyOf } from '../../node/inputs/community/keys.ts';
import { centsOf, NANO_PER_CENT } from '../../node/outputs/billing/cents.ts';
import { localDateAt, localDayStartUtcMs } from '../../node/platform/time/local-time.ts';
import { addMonths } from '../../node/platform/util/time.ts';

/** Days of the month. Bills are paid in the month after theirs, and a joiner takes a home left on the 1st. */
const DAYS = { close: 1, join: 3, pay: 15, notice: 20 };
/** Founders below this number hold the regulator and oracle keys, and stay. */
export const KEY_HOLDERS = 6;

/** Builds a transaction for an open step, or null if none is needed. */
type Action = (state: StateStore, step: number) => TransactionBody | null;

export interface Operator {
  /** At most one transaction; call after every block. */
  transactions(state: StateStore, clockMs: number): TransactionBody[];
  /** Payments minus payouts: the balance of the community's bank account. */
  bankNanoEur(): bigint;
}

/** The step at which a day begins; `month` counts from the community's first. */
export function stepOfDay({ params, policy }: Genesis, month: number, day = 1): number {
  const { timeZone } = localeOf(policy);
  const first = localDateAt(params.calendarStartMs, timeZone).slice(0, 7);
  const date = `${addMonths(first, month)}-${String(day).padStart(2, '0')}`;
  return (localDayStartUtcMs(date, timeZone) - params.calendarStartMs) / params.stepNominalMs;
}

export const accountsOf = (state: StateStore): number[] => [...state.accounts().keys()];

export function balanceOf(state: StateStore, account: number): bigint {
  const totals = isSystemAccount(account) ? state.systemBalance(account) : state.account(account);
  return computeBalanceNanoEur(totals);
}

const decree = (state: StateStore, step: number) => ({
  step,
  account: 0,
  sequence: state.market().adminSequence,
});

/** Closes a month, and later books each member's amount due, in whole cents. */
function createBilling(
  month: number,
  onBank: (amountNanoEur: bigint) => void,
): Record<'close' | 'pay', Action> {
  let bills: { account: number; dueNanoEur: bigint }[] = [];
  return {
    close(state) {
      bills = [...accountsOf(state), AGGREGATOR, NETWORK_OPERATOR]
        .map((account) => ({
          account,
          dueNanoEur: -BigInt(centsOf(balanceOf(state, account))) * NANO_PER_CENT,
        }))
        .filter(({ dueNanoEur }) => dueNanoEur !== 0n);
      return null;
    },
    pay(state, step) {
      const entries = bills.map(({ account, dueNanoEur }) => ({
        kind: POSTING_KINDS.indexOf(dueNanoEur > 0n ? 'payment' : 'payout'),
        account,
        amountNanoEur: dueNanoEur > 0n ? dueNanoEur : -dueNanoEur,
        reference: hashReference(state.genesisRoot, `${month}-${account}`),
        fromStep: 0,
        untilStep: 0,
        importWh: 0,
        exportWh: 0,
      }));
      for (const { dueNanoEur } of bills) onBank(dueNanoEur);
      return createBody({ kind: 'post', ...decree(state, step), payload: { entries } });
    },
  };
}

/** One household leaves; its successor registers, is admitted, records its meter and takes over any miner's seat. */
function createMove(month: number, leaveStep: number): { notice: Action; join: Action[] } {
  const keyOf = (purpose: string) => publicKeyOf(deriveKeySeed('five-years', `${month} ${purpose}`));
  const key = keyOf('account');
  const joiner = (state: StateStore) => state.memberCount() - 1;
  let leaver: number;
  let registration: Uint8Array;
  const notice: Action = (state, step) => {
    const movable = accountsOf(state).filter(
      (m) => m >= KEY_HOLDERS && state.member(m).status === STATUS.active,
    );
    leaver = movable[(7 * month) % movable.length]!;
    const payload = buildAmendment(leaver, { leaveStep });
    return createBody({ kind: 'declare', step, account: leaver, sequence: 0, payload });
  };
  const register: Action = (state, step) => {
    const member = { ...state.member(leaver), key, meterKey: keyOf('meter'), status: STATUS.active };
    const body = createBody({
      kind: 'register',
      step,
      account: deriveRegistrant(key),
      sequence: 0,
      payload: { member },
    });
    registration = bodyRoot(body);
    return body;
  };
  const admit: Action = (state, step) =>
    createBody({ kind: 'admit', ...decree(state, step), payload: { registration, miner: false } });
  const recordMeter: Action = (state, step) => {
    const { importRegisterWh: importWh, exportRegisterWh: exportWh } = state.account(leaver);
    const zero = { importWh: 0, exportWh: 0 };
    const payload = { closing: zero, opening: { importWh, exportWh }, base: zero };
    return createBody({ kind: 'meter', step, account: joiner(state), sequence: 0, payload });
  };
  const replaceMiner: Action = (state, step) => {
    const seat = state.miners().find(({ member }) => member === leaver);
    if (seat === undefined) return null;
    const role = AUTHORITY_ROLES.indexOf('miner');
    const payload = { role, oldKey: seat.key, newKey: key, member: joiner(state), threshold: 0 };
    return createBody({ kind: 'authority', ...decree(state, step), payload });
  };
  return { notice, join: [register, admit, recordMeter, replaceMiner] };
}

/** Each month but the last is billed, and ends with a change of household. */
export function createOperator(genesis: Genesis, given: { months: number; isPaying: boolean }): Operator {
  let bankNanoEur = 0n;
  const agenda: { settledSteps: number; action: Action }[] = [];
  const plan = (month: number, day: number, ...actions: Action[]) =>
    agenda.push(...actions.map((action) => ({ settledSteps: stepOfDay(genesis, month, day), action })));
  for (let month = 0; month < given.months - 1; month++) {
    const move = createMove(month, stepOfDay(genesis, month + 1));
    const billing = createBilling(month, (amountNanoEur) => {
      bankNanoEur += amountNanoEur;
    });
    plan(month, DAYS.notice, move.notice);
    plan(month + 1, DAYS.close, billing.close);
    plan(month + 1, DAYS.join, ...move.join);
    if (given.isPaying) plan(month + 1, DAYS.pay, billing.pay);
  }
  return {
    transactions(state, clockMs) {
      if (agenda.length === 0 || state.market().nextToSettle < agenda[0]!.settledSteps) return [];
      const body = agenda.shift()!.action(state, openSteps(genesis, clockMs).first);
      return body === null ? [] : [body];
    },
    bankNanoEur: () => bankNanoEur,
  };
}
