/** Builds a policy's view of a settled step. */

import {
  indexTrades,
  inferMetering,
  sumEnergyByTier,
  sumMemberPayments,
} from '../../../chain/accounting/member-step.ts';
import {
  computeIncentiveCaps,
  expectedTerms,
  findAnnounceableSteps,
} from '../../../chain/market/incentives.ts';
import { calendarMs } from '../../../chain/market/windows.ts';
import { accountName, computeBalanceNanoEur, FUND } from '../../../chain/protocol/accounts.ts';
import { hasHousehold } from '../../../chain/protocol/households.ts';
import { localClock } from '../../../chain/protocol/locale.ts';
import { STATUS } from '../../../chain/protocol/membership.ts';
import type { SettlementLine, Trade } from '../../../chain/protocol/receipts.ts';
import type { StateStore } from '../../../chain/protocol/state-interface.ts';
import type { Genesis } from '../../../chain/protocol/types.ts';
import { rulesOfState } from '../../../chain/protocol/versions.ts';
import { billedPrices } from '../../../home/analytics/kpi/settled-step.ts';
import type { PolicyMember, PolicyStep, UpcomingStep } from './interface.ts';

export function upcomingSteps(genesis: Genesis, state: StateStore, clockMs: number): UpcomingStep[] {
  if (!rulesOfState(state).announcesIncentives) return [];

  const { first, end } = findAnnounceableSteps(genesis, clockMs);
  const termsOf = expectedTerms(genesis, state);
  const announced = new Map(state.announced().map((entry) => [entry.step, entry]));

  return Array.from({ length: end - first }, (_, i) => {
    const step = first + i;
    const { policy, prices } = termsOf(step);
    const startMs = calendarMs(genesis, step);
    const { hour, weekday } = localClock(policy)(startMs);
    const caps = computeIncentiveCaps(policy.tariff, prices);
    const rates = announced.get(step);

    return {
      step,
      startMs,
      hour,
      weekday,
      gridBuyPerKwh: prices.buyMicroEurPerKwh / 1e6,
      gridSellPerKwh: prices.sellMicroEurPerKwh / 1e6,
      maxExportLevyPerKwh: caps.exportLevyMicroEurPerKwh / 1e6,
      maxSharedRewardPerKwh: caps.sharedRewardMicroEurPerKwh / 1e6,
      announced:
        rates === undefined
          ? null
          : {
              step,
              importLevyPerKwh: rates.importLevyMicroEurPerKwh / 1e6,
              exportLevyPerKwh: rates.exportLevyMicroEurPerKwh / 1e6,
              sharedRewardPerKwh: rates.sharedRewardMicroEurPerKwh / 1e6,
            },
    };
  });
}

/** `lines` are those of one step of protocol 6 or later; there is at least one. */
export function policyStepOf(
  genesis: Genesis,
  state: StateStore,
  lines: readonly SettlementLine[],
  trades: readonly Trade[],
): Omit<PolicyStep, 'upcoming'> {
  const { step, sharing } = lines[0]!;
  const startMs = calendarMs(genesis, step);
  const prices = billedPrices(lines) ?? sharing!;
  const tradesOf = indexTrades(trades);
  const fund = state.systemBalance(FUND);

  const members = lines.flatMap((line): PolicyMember | [] => {
    const member = state.member(line.member);
    if (member.status !== STATUS.active || !hasHousehold(member)) return [];

    const own = tradesOf(line.member);
    const energy = sumEnergyByTier(line, own);
    return {
      id: accountName(line.member),
      neighbourhood: member.neighbourhood,
      pvWp: member.pvWp,
      batteryWh: member.batteryWh,
      importWh: line.importWh,
      exportWh: line.exportWh,
      isEstimated: inferMetering(line, own).metering !== 'exact',
      boughtWh: line.boughtWh,
      soldWh: line.soldWh,
      deliveredWh: line.sharing!.deliveredWh,
      sharedWh: line.sharing!.sharedWh,
      gridBoughtWh: energy.boughtGridWh,
      gridSoldWh: energy.soldGridWh,
      cost: Number(sumMemberPayments(line, own).costNanoEur) / 1e9,
      suspendedUntilStep: member.suspendedUntilStep,
    };
  });

  return {
    step,
    startMs,
    hour: localClock(state.policy())(startMs).hour,
    gridBuyPerKwh: prices.buyMicroEurPerKwh / 1e6,
    gridSellPerKwh: prices.sellMicroEurPerKwh / 1e6,
    fund: Number(computeBalanceNanoEur(fund)) / 1e9,
    members,
  };
}
