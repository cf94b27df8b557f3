/** Handlers of `prosumer_*`. */

import { findExpulsion } from '../../chain/market/rules/sanctions.ts';
import { openSteps } from '../../chain/market/windows.ts';
import {
  accountFromName,
  accountName,
  computeBalanceNanoEur,
  isSystemAccount,
} from '../../chain/protocol/accounts.ts';
import { STATUS } from '../../chain/protocol/membership.ts';
import type { StateStore } from '../../chain/protocol/state-store.ts';
import type { Genesis } from '../../chain/protocol/types.ts';
import { findLastReadingMs, sendsReadings } from '../access/last-reading.ts';
import { genesisOf, type NodeAccess, tipState } from '../access/node-access.ts';
import { moneyToJson } from '../rpc/codec.ts';
import { invalidParams } from '../rpc/errors.ts';
import type { HandlersOf, Result } from '../rpc/schema/methods.ts';
import { getBalance } from './balances/past-balance.ts';
import { getDecisions } from './decisions.ts';
import { listMemberTransactions } from './member-transactions.ts';
import { listTestnetHomes } from './names.ts';
import { asOf, type Queries, requireMemberAccount } from './queries.ts';
import { statementHandlers } from './statements/statement.ts';

type Prosumer = Result<'prosumer_list'>['items'][number];

interface TipContext {
  genesis: Genesis;
  state: StateStore;
  /** The first step that still takes orders. */
  openStep: number;
  miners: ReadonlySet<number>;
}

function readTipContext(access: NodeAccess): TipContext {
  const state = tipState(access);
  return {
    genesis: genesisOf(access),
    state,
    openStep: openSteps(genesisOf(access), access.core.clockMs()).first,
    miners: new Set(state.miners().map((miner) => miner.member)),
  };
}

export function memberStatusOf(member: { status: number; suspendedUntilStep: number }, openStep: number) {
  if (member.status !== STATUS.active) return member.status === STATUS.left ? 'left' : 'expelled';
  return member.suspendedUntilStep > openStep ? 'suspended' : 'active';
}

function describeProsumer({ genesis, state, openStep, miners }: TipContext, index: number): Prosumer {
  const member = state.member(index);
  const account = state.account(index);

  return {
    id: accountName(index),
    neighbourhood: member.neighbourhood,
    latitudeMicroDeg: member.latitudeMicroDeg,
    longitudeMicroDeg: member.longitudeMicroDeg,
    connectionW: member.connectionW,
    pvWp: member.pvWp,
    batteryWh: member.batteryWh,
    miner: miners.has(index),
    status: memberStatusOf(member, openStep),
    suspendedUntilStep: member.suspendedUntilStep,
    balanceNanoEur: moneyToJson(computeBalanceNanoEur(account)),
    reservedNanoEur: moneyToJson(state.reservedNanoEur(index)),
    creditLimitNanoEur: moneyToJson(member.creditLimitNanoEur),
    p2pSteps: account.p2pSteps,
    gridSteps: account.gridSteps,
    bonusBps: account.bonusBps,
    penaltyBps: account.penaltyBps,
    importWh: account.importRegisterWh,
    exportWh: account.exportRegisterWh,
    sendsReadings: sendsReadings(member),
    lastReadingMs: findLastReadingMs(genesis, state, index),
  };
}

function parseCursor(cursor: string | undefined): number {
  if (cursor === undefined) return 0;
  const account = accountFromName(cursor);
  if (account === null || isSystemAccount(account)) throw invalidParams('cursor: invalid for this method');
  return account;
}

export function prosumerHandlers(queries: Queries): HandlersOf<'prosumer'> {
  const { access } = queries;
  return {
    ...statementHandlers(queries),
    prosumer_getDecisions: (params) => getDecisions(queries, params),
    prosumer_getBalance: (params) => getBalance(queries, params),
    prosumer_listTransactions: (params) => listMemberTransactions(queries, params),
    prosumer_list({ neighbourhood, limit, cursor }) {
      const tip = readTipContext(access);
      const items: Prosumer[] = [];
      let nextCursor: string | null = null;
      for (let index = parseCursor(cursor); index < tip.state.memberCount(); index++) {
        const isWanted =
          neighbourhood === undefined || tip.state.member(index).neighbourhood === neighbourhood;
        if (!isWanted) continue;

        if (items.length === limit) {
          nextCursor = accountName(index);
          break;
        }
        items.push(describeProsumer(tip, index));
      }

      return { items, nextCursor, asOf: asOf(access) };
    },
    prosumer_listNames: () => ({ items: listTestnetHomes(access), asOf: asOf(access) }),
    prosumer_get({ id }) {
      const index = requireMemberAccount(access, id);

      const tip = readTipContext(access);
      const member = tip.state.member(index);
      const account = tip.state.account(index);
      const expulsion = findExpulsion(tip.state, index);
      return {
        ...describeProsumer(tip, index),
        key: member.key.toHex(),
        meterKey: member.meterKey.toHex(),
        heating: member.heating,
        residents: member.residents,
        areaM2: member.areaM2,
        yearBuilt: member.yearBuilt,
        creditNanoEur: moneyToJson(account.creditNanoEur),
        debitNanoEur: moneyToJson(account.debitNanoEur),
        substitutedWh: account.substitutedWh,
        nextMeteredStep: account.nextMeteredStep,
        ...(expulsion && { expulsionStep: expulsion.fromStep }),
        asOf: asOf(access),
      };
    },
  };
}
