/** Converts the RPC rows of a chain into settled steps in protocol types. */

import type { RegulatedLine } from '../../../chain/accounting/member-step.ts';
import { ASK, BID } from '../../../chain/market/clearing/interface.ts';
import { type AggregatorPrices, stepPrices } from '../../../chain/market/tariff.ts';
import { readingWindow, stepAt } from '../../../chain/market/windows.ts';
import { accountFromName } from '../../../chain/protocol/accounts.ts';
import { METERINGS, TRADE_KINDS, type Trade } from '../../../chain/protocol/receipts.ts';
import type { OrderEntry } from '../../../chain/protocol/state.ts';
import type { Genesis, Policy } from '../../../chain/protocol/types.ts';
import type { OffChain } from '../../../home/analytics/kpi/community-step.ts';
import { billedPrices, type HomeStep, type SettledStep } from '../../../home/analytics/kpi/settled-step.ts';
import type { StandAloneFlow } from '../../../home/analytics/kpi/stand-alone.ts';
import type { ChainData, Clearing, Settlement, TradeReceipt } from './collect.ts';

/** Behind-the-meter energies of one step. */
export interface HouseFlows {
  pvWh: number;
  loadWh: number;
  /** At the end of the step. */
  storedWh: number;
  /** Into the battery's terminals, negative when discharging. Default: derived from load, PV and the meter. */
  chargedWh?: number;
  /** The part of the load used by cars and water heaters, and the PV energy curtailed by an export limit. */
  flexibleWh?: number;
  curtailedWh?: number;
  shortfallWh?: number | undefined;
  standAlone?: StandAloneFlow | undefined;
  offChain?: OffChain | undefined;
}

/** Null: the run does not know the member's flows in that step. */
export type FlowsOf = (member: string, step: number) => HouseFlows | null;

export interface ChainStep extends Omit<SettledStep, 'clearing' | 'prices' | 'orders'> {
  /** Undefined if the node no longer has that block's receipts. */
  readonly clearing: SettledStep['clearing'] | undefined;
  /** Undefined for a version 5 step without the genesis. */
  readonly prices: AggregatorPrices | undefined;
  readonly orders: readonly Pick<OrderEntry, 'account' | 'side' | 'energyWh' | 'limitMicroEurPerKwh'>[];
}

export function groupByStep<T extends { step: number }>(entries: readonly T[]): Map<number, T[]> {
  return Map.groupBy(entries, ({ step }) => step);
}

export function decodeTrade(trade: TradeReceipt): Trade {
  return {
    ...trade,
    kind: TRADE_KINDS.indexOf(trade.kind),
    seller: accountFromName(trade.seller)!,
    buyer: accountFromName(trade.buyer)!,
    feeNanoEur: BigInt(trade.feeNanoEur),
    sellerBonusNanoEur: BigInt(trade.sellerBonusNanoEur),
    buyerBonusNanoEur: BigInt(trade.buyerBonusNanoEur),
    penaltyNanoEur: BigInt(trade.penaltyNanoEur),
  };
}

/** Drops the regulator's reasons, which no report reads. */
export function lineOf({ sharing, incentives, substituted, ...row }: Settlement): RegulatedLine {
  const line = { ...row, member: accountFromName(row.member)!, flags: substituted ? 1 : 0, reasons: 0 };
  if (sharing === undefined) return line;
  return {
    ...line,
    sharing: {
      ...sharing,
      metering: METERINGS.indexOf(sharing.metering),
      chargesNanoEur: BigInt(sharing.chargesNanoEur),
      bonusNanoEur: BigInt(sharing.bonusNanoEur),
      incentiveNanoEur: BigInt(sharing.incentiveNanoEur),
      reliefNanoEur: BigInt(sharing.reliefNanoEur),
      reliefPaidNanoEur: BigInt(sharing.reliefPaidNanoEur),
      refundNanoEur: BigInt(sharing.refundNanoEur),
    },
    ...(incentives && {
      incentives: {
        ...incentives,
        levyNanoEur: BigInt(incentives.levyNanoEur),
        rewardNanoEur: BigInt(incentives.rewardNanoEur),
      },
    }),
  };
}

function homesOf(rows: readonly Settlement[], flowsOf: FlowsOf): HomeStep[] {
  const homes: HomeStep[] = [];
  for (const { member, step, importWh, exportWh } of rows) {
    const home = flowsOf(member, step);
    if (home === null) continue;
    const takenWh = home.chargedWh ?? importWh - exportWh - home.loadWh + home.pvWh;
    homes[accountFromName(member)!] = {
      ...home,
      chargedWh: Math.max(0, takenWh),
      dischargedWh: Math.max(0, -takenWh),
    };
  }
  return homes;
}

function decreedPolicy({ policies }: ChainData, step: number): Policy | undefined {
  return policies?.findLast(({ fromStep }) => fromStep <= step)?.policy;
}

/** Version 5 lines record no prices. They are settled under the policy of the latest step cleared by then. */
function version5Prices(data: ChainData, genesis: Genesis, clearing: Clearing): AggregatorPrices {
  const latest = stepAt(genesis, readingWindow(genesis, clearing.step).untilMs - 1);
  return stepPrices(genesis, decreedPolicy(data, latest) ?? genesis.policy, clearing);
}

/** Ascending by step. */
export function chainSteps(data: ChainData, flowsOf: FlowsOf, genesis?: Genesis): ChainStep[] {
  const trades = groupByStep(data.trades);
  const orders = groupByStep(data.orders);
  const clearings = new Map(data.clearings.map((clearing) => [clearing.step, clearing]));
  const steps = Array.from(groupByStep(data.settlements), ([step, rows]): ChainStep => {
    const clearing = clearings.get(step);
    const lines = rows.map(lineOf).sort((a, b) => a.member - b.member);
    return {
      step,
      clearing,
      policy: decreedPolicy(data, step),
      prices: billedPrices(lines) ?? (genesis && clearing && version5Prices(data, genesis, clearing)),
      orders: (orders.get(step) ?? []).map((order) => ({
        ...order,
        account: accountFromName(order.account)!,
        side: order.side === 'buy' ? BID : ASK,
      })),
      trades: (trades.get(step) ?? []).map(decodeTrade),
      lines,
      flows: homesOf(rows, flowsOf),
    };
  });
  return steps.sort((a, b) => a.step - b.step);
}
