/** A settled step as the KPIs want it, and how its trades compare with the aggregator's tariff. */

import type { AggregatorPrices } from '../../market/tariff.ts';
import { AGGREGATOR } from '../../protocol/accounts.ts';
import {
  type ClearingReceipt,
  type SettlementLine,
  TRADE_KINDS,
  type Trade,
} from '../../protocol/receipts.ts';
import type { OrderEntry } from '../../protocol/state.ts';
import { valueNanoEur } from '../../protocol/units.ts';
import type { HouseholdFlows } from '../baselines/to-community-step.ts';
import { type CommunityStep, type MemberStep, untradedStep } from './community-step.ts';

/** A step after its settlement. */
export interface SettledStep {
  readonly step: number;
  readonly clearing: Pick<ClearingReceipt, 'wholesaleMicroEurPerKwh'>;
  /** The aggregator's prices, before penalties. */
  readonly prices: AggregatorPrices;
  readonly orders: readonly Pick<OrderEntry, 'account' | 'side' | 'energyWh'>[];
  /** Of all kinds, in the order of their numbers. */
  readonly trades: readonly Trade[];
  /** Bonuses that its trades earned, whatever the fund could pay of them; absent: not known. */
  readonly bonusesDueNanoEur?: bigint;
  /** By member. */
  readonly lines: readonly Pick<SettlementLine, 'member' | 'importWh' | 'exportWh' | 'boughtWh' | 'soldWh'>[];
  /** `storedWh`: left in the battery at the end of the step; absent: not known. */
  readonly flows: readonly (HouseholdFlows & { readonly storedWh?: number })[];
}

const P2P = TRADE_KINDS.indexOf('P2P');
const AUCTION = TRADE_KINDS.indexOf('AUCTION');

/** What a trade costs its buyer: price, network fee and what goes to the fund, less its bonus. */
export function buyerPaysNanoEur(trade: Trade): bigint {
  const { energyWh, priceMicroEurPerKwh, feeNanoEur, penaltyNanoEur, buyerBonusNanoEur } = trade;
  return valueNanoEur(energyWh, priceMicroEurPerKwh) + feeNanoEur + penaltyNanoEur - buyerBonusNanoEur;
}

/** What a trade brings its seller, its bonus included. */
export function sellerGetsNanoEur(trade: Trade): bigint {
  return valueNanoEur(trade.energyWh, trade.priceMicroEurPerKwh) + trade.sellerBonusNanoEur;
}

export function isContract(trade: Pick<Trade, 'kind'>): boolean {
  return trade.kind === P2P;
}

export function isBetweenMembers(trade: Pick<Trade, 'kind'>): boolean {
  return trade.kind === P2P || trade.kind === AUCTION;
}

/**
 * The step as the KPIs see it, from receipts and what happened behind the meters. What a member earns by mining is no
 * part of its bill.
 */
export function communityStepOf({ step, prices, trades, lines, flows }: SettledStep): CommunityStep {
  const members = lines.map((line) => untradedStep(line, flows[line.member]!));
  let fundDeltaNanoEur = 0n;
  let networkFeesNanoEur = 0n;
  for (const trade of trades) {
    post(members, trade);
    fundDeltaNanoEur += trade.penaltyNanoEur - trade.sellerBonusNanoEur - trade.buyerBonusNanoEur;
    networkFeesNanoEur += trade.feeNanoEur;
  }
  return {
    step,
    gridBuyMicroEurPerKwh: prices.buyMicroEurPerKwh,
    gridSellMicroEurPerKwh: prices.sellMicroEurPerKwh,
    members,
    fundDeltaNanoEur,
    networkFeesNanoEur,
  };
}

/** Lines stand in the order of the members' numbers, and every member has one. */
function post(members: MemberStep[], trade: Trade): void {
  const { kind, seller, buyer, energyWh } = trade;
  if (buyer !== AGGREGATOR) {
    const line = members[buyer]!;
    line.costNanoEur += buyerPaysNanoEur(trade);
    if (kind === P2P) line.boughtContractWh += energyWh;
    else if (kind === AUCTION) line.boughtAuctionWh += energyWh;
    else line.boughtGridWh += energyWh;
  }
  if (seller !== AGGREGATOR) {
    const line = members[seller]!;
    line.costNanoEur -= sellerGetsNanoEur(trade);
    if (kind === P2P) line.soldContractWh += energyWh;
    else if (kind === AUCTION) line.soldAuctionWh += energyWh;
    else line.soldGridWh += energyWh;
  }
}

/** Trades between members beside the tariff without penalties: what both would have had from the aggregator. */
export interface TradeQuality {
  trades: number;
  energyWh: number;
  /** The seller got at least what the aggregator pays, the buyer paid at most what it asks; bonuses and fees included. */
  goodForSeller: number;
  goodForBuyer: number;
  goodForBoth: number;
  goodForBothWh: number;
}

export function emptyTradeQuality(): TradeQuality {
  return { trades: 0, energyWh: 0, goodForSeller: 0, goodForBuyer: 0, goodForBoth: 0, goodForBothWh: 0 };
}

export function addTradeQuality(sum: TradeQuality, trades: readonly Trade[], prices: AggregatorPrices): void {
  for (const trade of trades) {
    if (!isBetweenMembers(trade)) continue;
    const { energyWh } = trade;
    const isGoodForSeller = sellerGetsNanoEur(trade) >= valueNanoEur(energyWh, prices.sellMicroEurPerKwh);
    const isGoodForBuyer = buyerPaysNanoEur(trade) <= valueNanoEur(energyWh, prices.buyMicroEurPerKwh);
    sum.trades++;
    sum.energyWh += energyWh;
    if (isGoodForSeller) sum.goodForSeller++;
    if (isGoodForBuyer) sum.goodForBuyer++;
    if (!isGoodForSeller || !isGoodForBuyer) continue;
    sum.goodForBoth++;
    sum.goodForBothWh += energyWh;
  }
}
