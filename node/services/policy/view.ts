/** Builds what a policy sees of a settled step. */
import { energyByTier, indexTrades, meteringOf, paymentsOf } from '../../accounting/member-step.ts';
import { billedPrices } from '../../analytics/kpi/settled-step.ts';
import { calendarMs } from '../../market/windows.ts';
import { accountName, FUND } from '../../protocol/accounts.ts';
import { hasHousehold } from '../../protocol/households.ts';
import { localClock } from '../../protocol/locale.ts';
import type { SettlementLine, Trade } from '../../protocol/receipts.ts';
import type { StateStore } from '../../protocol/state-interface.ts';
import type { Genesis } from '../../protocol/types.ts';
import type { PolicyMember, PolicyStep } from './interface.ts';

/** `lines` are the protocol 6 lines of one step; there is at least one. */
export function policyStepOf(
  genesis: Genesis,
  state: StateStore,
  lines: readonly SettlementLine[],
  trades: readonly Trade[],
): PolicyStep {
  const { step, sharing } = lines[0]!;
  const startMs = calendarMs(genesis, step);
  const prices = billedPrices(lines) ?? sharing!;
  const tradesOf = indexTrades(trades);
  const fund = state.systemBalance(FUND);
  const members = lines.flatMap((line): PolicyMember | [] => {
    const member = state.member(line.member);
    if (member.status !== 0 || !hasHousehold(member)) return [];
    const own = tradesOf(line.member);
    const energy = energyByTier(line, own);
    return {
      id: accountName(line.member),
      neighbourhood: member.neighbourhood,
      pvWp: member.pvWp,
      batteryWh: member.batteryWh,
      importWh: line.importWh,
      exportWh: line.exportWh,
      isEstimated: meteringOf(line, own).metering !== 'exact',
      boughtWh: line.boughtWh,
      soldWh: line.soldWh,
      deliveredWh: line.sharing!.deliveredWh,
      sharedWh: line.sharing!.sharedWh,
      gridBoughtWh: energy.boughtGridWh,
      gridSoldWh: energy.soldGridWh,
      cost: Number(paymentsOf(line, own).costNanoEur) / 1e9,
      suspendedUntilStep: member.suspendedUntilStep,
    };
  });
  return {
    step,
    startMs,
    hour: localClock(state.policy())(startMs).hour,
    gridBuyPerKwh: prices.buyMicroEurPerKwh / 1e6,
    gridSellPerKwh: prices.sellMicroEurPerKwh / 1e6,
    fund: Number(fund.creditNanoEur - fund.debitNanoEur) / 1e9,
    members,
  };
}
