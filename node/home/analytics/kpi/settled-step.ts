/** Converts a settled step to KPI input, and compares its trades with the aggregator's tariff. */

import type { RegulatedLine } from '../../../chain/accounting/member-step.ts';
import {
  indexTrades,
  inferMetering,
  meteredCostNanoEur,
  sumEnergyByTier,
  sumMemberPayments,
} from '../../../chain/accounting/member-step.ts';
import { levyNanoEur, tradeCostNanoEur } from '../../../chain/market/sharing/savings.ts';
import { computePoolPrices } from '../../../chain/market/sharing/terms.ts';
import type { AggregatorPrices } from '../../../chain/market/tariff.ts';
import {
  type ClearingReceipt,
  type SettlementLine,
  TRADE_KINDS,
  type Trade,
} from '../../../chain/protocol/receipts.ts';
import type { OrderEntry } from '../../../chain/protocol/state.ts';
import type { Genesis, Policy } from '../../../chain/protocol/types.ts';
import { valueNanoEur } from '../../../chain/protocol/units.ts';
import { sumBigints } from '../../../platform/util/sums.ts';
import type { CommunityStep, MemberStep, OffChain } from './community-step.ts';
import { policyTotal } from './policy.ts';
import type { StandAloneFlow } from './stand-alone.ts';
import type { HouseholdFlows } from './to-community-step.ts';

/** A step after its settlement. */
export interface SettledStep {
  readonly step: number;
  readonly clearing: Pick<ClearingReceipt, 'wholesaleMicroEurPerKwh'>;
  /** The aggregator's prices, before penalties. */
  readonly prices: AggregatorPrices;
  /** The policy that the step cleared under, if a decree has replaced that of the genesis. */
  readonly policy?: Policy | undefined;
  readonly orders: readonly Pick<OrderEntry, 'account' | 'side' | 'energyWh'>[];
  /** Trades of all kinds, ordered by sequence number. */
  readonly trades: readonly Trade[];
  /** Bonuses that its trades earned, whether or not the fund could pay them; absent if unknown. */
  readonly bonusesDueNanoEur?: bigint;
  /** Ascending by member; expelled members have none. */
  readonly lines: readonly RegulatedLine[];
  /** By member number. Where one is missing, import and export stand in for load and PV. */
  readonly flows: readonly (HomeStep | undefined)[];
}

/** Behind-the-meter flows of one step. */
export interface HomeStep extends HouseholdFlows {
  /** At the end of the step. */
  readonly storedWh?: number;
  /** What the connection did not let cars and water heaters charge in time; default 0. */
  readonly shortfallWh?: number | undefined;
  /** Available in simulations only. */
  readonly standAlone?: StandAloneFlow | undefined;
  readonly offChain?: OffChain | undefined;
}

const P2P = TRADE_KINDS.indexOf('P2P');
const AUCTION = TRADE_KINDS.indexOf('AUCTION');

export function isContract(trade: Pick<Trade, 'kind'>): boolean {
  return trade.kind === P2P;
}

export function isBetweenMembers(trade: Pick<Trade, 'kind'>): boolean {
  return trade.kind === P2P || trade.kind === AUCTION;
}

/** Builds the KPI input from receipts and behind-the-meter flows. Mining income is not part of a member's cost. */
export function communityStepOf(settled: Omit<SettledStep, 'clearing' | 'orders'>): CommunityStep {
  const { step, prices, trades, lines, flows } = settled;
  const tradesOf = indexTrades(trades);
  let fundOutNanoEur = 0n;
  let networkFeesNanoEur = 0n;
  let deliveredWh: number | undefined;

  const members = lines.map((line): MemberStep => {
    const { member, importWh, exportWh, sharing } = line;
    const own = tradesOf(member);
    const home = flows[member];
    const { costNanoEur, bonusNanoEur, feeNanoEur } = sumMemberPayments(line, own);

    fundOutNanoEur += bonusNanoEur + (sharing?.refundNanoEur ?? 0n);
    networkFeesNanoEur += feeNanoEur + (sharing?.chargesNanoEur ?? 0n);
    if (sharing) deliveredWh = (deliveredWh ?? 0) + (importWh > exportWh ? sharing.deliveredWh : 0);

    return {
      member,
      loadWh: home?.loadWh ?? importWh,
      pvWh: home?.pvWh ?? exportWh,
      chargedWh: home?.chargedWh ?? 0,
      dischargedWh: home?.dischargedWh ?? 0,
      importWh,
      exportWh,
      costNanoEur: home?.offChain ? costNanoEur + home.offChain.costNanoEur : costNanoEur,
      deviationWh: exportWh - importWh - (line.soldWh - line.boughtWh),
      standAlone: home?.standAlone,
      offChain: home?.offChain,
      inexact:
        inferMetering(line, own).metering === 'exact'
          ? undefined
          : { gridOnlyNanoEur: meteredCostNanoEur(line, own, prices) },
      ...sumEnergyByTier(line, own),
    };
  });

  const penaltiesNanoEur =
    sumBigints(trades, (trade) => trade.penaltyNanoEur) + policyTotal(lines, 'policyPenaltyNanoEur');

  return {
    step,
    gridBuyMicroEurPerKwh: prices.buyMicroEurPerKwh,
    gridSellMicroEurPerKwh: prices.sellMicroEurPerKwh,
    members,
    fundDeltaNanoEur: penaltiesNanoEur + sumBigints(lines, levyNanoEur) - fundOutNanoEur,
    fundOutNanoEur,
    deliveredWh,
    networkFeesNanoEur,
  };
}

/** The aggregator's prices that a step was billed at; only version 6 lines record them. */
export function billedPrices(lines: readonly SettlementLine[]): AggregatorPrices | undefined {
  const sharing = lines.find((line) => inferMetering(line, []).metering !== 'catch-up')?.sharing;
  return (
    sharing && {
      buyMicroEurPerKwh: sharing.buyMicroEurPerKwh,
      sellMicroEurPerKwh: sharing.sellMicroEurPerKwh,
    }
  );
}

export function policyOfStep(genesis: Genesis, settled: Pick<SettledStep, 'policy'>): Policy {
  return settled.policy ?? genesis.policy;
}

/** The range in which a local price beats the aggregator: buyers pay the charges on shared energy on top. */
export function breakEvenPrices(genesis: Genesis, settled: SettledStep): AggregatorPrices {
  const { prices } = settled;
  const { chargesMicroEurPerKwh } = computePoolPrices(policyOfStep(genesis, settled).tariff, prices);
  return { ...prices, buyMicroEurPerKwh: prices.buyMicroEurPerKwh - chargesMicroEurPerKwh };
}

/** Trades between members, compared with the aggregator's tariff without penalties. */
export interface TradeQuality {
  trades: number;
  energyWh: number;
  /** Trades whose price, including bonuses and fees, was at least as good for that party as the aggregator's. */
  goodForSeller: number;
  goodForBuyer: number;
  goodForBoth: number;
  goodForBothWh: number;
}

export function emptyTradeQuality(): TradeQuality {
  return { trades: 0, energyWh: 0, goodForSeller: 0, goodForBuyer: 0, goodForBoth: 0, goodForBothWh: 0 };
}

/** `prices` are those of `breakEvenPrices`. */
export function addTradeQuality(sum: TradeQuality, trades: readonly Trade[], prices: AggregatorPrices): void {
  for (const trade of trades) {
    if (!isBetweenMembers(trade)) continue;

    const { energyWh } = trade;
    const isGoodForSeller =
      -tradeCostNanoEur(trade, trade.seller) >= valueNanoEur(energyWh, prices.sellMicroEurPerKwh);
    const isGoodForBuyer =
      tradeCostNanoEur(trade, trade.buyer) <= valueNanoEur(energyWh, prices.buyMicroEurPerKwh);

    sum.trades++;
    sum.energyWh += energyWh;
    if (isGoodForSeller) sum.goodForSeller++;
    if (isGoodForBuyer) sum.goodForBuyer++;

    if (!isGoodForSeller || !isGoodForBuyer) continue;
    sum.goodForBoth++;
    sum.goodForBothWh += energyWh;
  }
}
