/** Monitors a long study: debts, list lengths and ledger consistency. */

import { ArrayType, ContainerType, ListBasicType, ListCompositeType, type Type } from '@chainsafe/ssz';
import { totalBalanceNanoEur } from '../../node/chain/market/ledger.ts';
import { stepsPerDay } from '../../node/chain/market/windows.ts';
import { accountName, TREASURY } from '../../node/chain/protocol/accounts.ts';
import { ACTION_KINDS } from '../../node/chain/protocol/action-kinds.ts';
import { STATUS } from '../../node/chain/protocol/membership.ts';
import { Receipts } from '../../node/chain/protocol/receipts.ts';
import { State } from '../../node/chain/protocol/state.ts';
import type { StateStore } from '../../node/chain/protocol/state-interface.ts';
import type { Genesis } from '../../node/chain/protocol/types.ts';
import { centsOf } from '../../node/outputs/billing/cents.ts';
import { accountsOf, balanceOf } from './five-years-operator.ts';

/** The greatest length of each list, by path. */
export type ListFills = Record<string, { length: number; limit: number }>;

/** The type that has all optional fields of an extensible container. */
const widest = (type: Type<unknown>): Type<unknown> =>
  'extended' in type ? widest(type.extended as Type<unknown>) : type;

function noteList(fills: ListFills, path: string, length: number, limit: number): void {
  if (length >= (fills[path]?.length ?? 0)) fills[path] = { length, limit };
}

/** Follows the SSZ type, so that a list added to the protocol is measured too. */
export function noteLists(fills: ListFills, path: string, of: Type<unknown>, value: unknown): void {
  if (value === undefined) return;
  const type = widest(of);
  if (type instanceof ListBasicType || type instanceof ListCompositeType) {
    noteList(fills, path, (value as unknown[]).length, type.limit);
  }
  if (type instanceof ArrayType && !type.elementType.isBasic) {
    for (const element of value as unknown[]) noteLists(fills, `${path}[]`, type.elementType, element);
  }
  if (type instanceof ContainerType) {
    for (const [name, field] of Object.entries<Type<unknown>>(type.fields)) {
      noteLists(fills, `${path}.${name}`, field, (value as Record<string, unknown>)[name]);
    }
  }
}

/** Counts since the period began, and its peaks. */
export interface Period {
  /** Regulator actions by kind. */
  actions: Record<string, number>;
  settlementLines: number;
  substitutedLines: number;
  /** Debt plus reservations of one member. */
  peakDebtNanoEur: bigint;
  /** Largest of the 64-bit credit and debit totals. */
  largestTotalNanoEur: bigint;
  stateBytes: number;
  lists: ListFills;
}

export const emptyPeriod = (): Period => ({
  actions: {},
  settlementLines: 0,
  substitutedLines: 0,
  peakDebtNanoEur: 0n,
  largestTotalNanoEur: 0n,
  stateBytes: 0,
  lists: {},
});

const SUBSTITUTED = 1;
const larger = (a: bigint, b: bigint): bigint => (a > b ? a : b);

export interface LedgerWatch {
  observe(receipts: Receipts, state: StateStore): void;
  /** Returns the period that ends now and starts the next. */
  closePeriod(): Period;
}

/** Debts and receipts are measured at every block; the whole state daily and after every action. */
export function createLedgerWatch(genesis: Genesis): LedgerWatch {
  let period = emptyPeriod();
  const measureState = (state: StateStore) => {
    const bytes = state.serialize();
    const value = State.deserialize(bytes);
    period.stateBytes = Math.max(period.stateBytes, bytes.length);
    noteLists(period.lists, 'state', State, value);
    for (const { creditNanoEur, debitNanoEur } of [...value.accounts, ...value.systemBalances]) {
      period.largestTotalNanoEur = [creditNanoEur, debitNanoEur].reduce(larger, period.largestTotalNanoEur);
    }
  };
  return {
    observe(receipts, state) {
      for (const [name, { limit }] of Object.entries(Receipts.fields)) {
        noteList(period.lists, `receipts.${name}`, receipts[name as keyof Receipts].length, limit);
      }
      for (const { kind } of receipts.actions) {
        period.actions[ACTION_KINDS[kind]!] = (period.actions[ACTION_KINDS[kind]!] ?? 0) + 1;
      }
      period.settlementLines += receipts.settlements.length;
      for (const { member, flags } of receipts.settlements) {
        period.substitutedLines += flags & SUBSTITUTED;
        const debtNanoEur = state.reservedNanoEur(member) - balanceOf(state, member);
        period.peakDebtNanoEur = larger(period.peakDebtNanoEur, debtNanoEur);
      }
      // One step more than a day, so that the samples pass through all times of day.
      const isSampled = state.market().nextToSettle % (stepsPerDay(genesis) + 1) === 0;
      const isChanged = receipts.actions.length > 0 || state.registrations().length > 0;
      if (isSampled || isChanged) measureState(state);
    },
    closePeriod() {
      const closed = period;
      period = emptyPeriod();
      return closed;
    },
  };
}

/** Lists mismatches between the final ledger and the bank account, and former members' open accounts. */
export function moneyProblems(state: StateStore, bankNanoEur: bigint): string[] {
  const total = totalBalanceNanoEur(state);
  const treasury = balanceOf(state, TREASURY);
  const open = accountsOf(state).filter(
    (member) => state.member(member).status !== STATUS.active && centsOf(balanceOf(state, member)) !== 0,
  );
  return [
    ...(total === 0n ? [] : [`the balances add up to ${total} nanoEUR`]),
    ...(treasury === -bankNanoEur
      ? []
      : [`the treasury has booked ${-treasury} nanoEUR, the bank ${bankNanoEur}`]),
    ...(open.length === 0 ? [] : [`former members have a balance: ${open.map(accountName).join(', ')}`]),
  ];
}
