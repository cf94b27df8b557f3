/**
 * Clears a run's order books again under another rule, for rules that the chain does not have. Without a policy and
 * with orders sized to the expected energy, the rule does not affect later orders (agents price by the tariff). One run
 * then serves every rule, and for the chain's own rules the replica matches the chain exactly. Hedged orders depend on
 * members' earlier gains; the replica keeps those of the original run.
 */

import { createGenesisState } from '../../../chain/consensus/genesis.ts';
import type { AuctionTerms, Fill } from '../../../chain/market/clearing/auction.ts';
import type { Book } from '../../../chain/market/clearing/interface.ts';
import { type BlockContext, createBlockContext } from '../../../chain/market/context.ts';
import type { MeteredMember } from '../../../chain/market/metered-member.ts';
import { buildAuctionTerms, buildBook } from '../../../chain/market/order-book.ts';
import { bookSharing } from '../../../chain/market/sharing/booking.ts';
import { tradeCostNanoEur } from '../../../chain/market/sharing/savings.ts';
import type { AggregatorPrices } from '../../../chain/market/tariff.ts';
import { AGGREGATOR, FUND } from '../../../chain/protocol/accounts.ts';
import { type SettlementLine, TRADE_KINDS, type Trade } from '../../../chain/protocol/receipts.ts';
import type { Genesis } from '../../../chain/protocol/types.ts';
import { valueNanoEur } from '../../../chain/protocol/units.ts';
import { type SchemeReference, type SchemeResult, schemeOfRun } from '../../../home/analytics/kpi/schemes.ts';
import type { SettledStep } from './run.ts';

/** A clearing rule that only needs to return fills; every `AuctionRule` is one. */
export type FillRule = (book: Book, terms: AuctionTerms) => { readonly fills: readonly Fill[] };

/** The book of a step and the aggregator's terms, as the chain clears them under a policy without suspensions. */
function bookOfStep(genesis: Genesis, settled: SettledStep): { book: Book; terms: AuctionTerms } {
  const { step, orders, clearing } = settled;
  const { members, policy } = genesis;
  const zones = members.reduce((most, { neighbourhood }) => Math.max(most, neighbourhood), 0) + 1;
  return {
    book: buildBook(orders, step, (account) => members[account]!.neighbourhood),
    terms: buildAuctionTerms(genesis, policy, { ...clearing, zones, orders }),
  };
}

const AUCTION = TRADE_KINDS.indexOf('AUCTION');
const GRID_BUY = TRADE_KINDS.indexOf('GRID_BUY');
const GRID_SELL = TRADE_KINDS.indexOf('GRID_SELL');
const NO_EXTRAS = { sellerBonusNanoEur: 0n, buyerBonusNanoEur: 0n };

/** The same step with the rule's fills: trades between members, and deviations at the aggregator's prices. */
function clearStep(context: BlockContext, settled: SettledStep, rule: FillRule): SettledStep {
  const { step, orders, prices } = settled;
  const { book, terms } = bookOfStep(context.genesis, settled);
  const { fills } = rule(book, terms);

  const boughtWh = new Map<number, number>();
  const soldWh = new Map<number, number>();
  const add = (sums: Map<number, number>, account: number, wh: number) =>
    sums.set(account, (sums.get(account) ?? 0) + wh);
  const trades: Trade[] = [];
  for (const fill of fills) {
    const { energyWh, sellerPriceMicroEurPerKwh: price, networkFeeMicroEurPerKwh: fee } = fill;
    const seller = orders[fill.sellerIndex]!.account;
    const buyer = orders[fill.buyerIndex]!.account;

    add(soldWh, seller, energyWh);
    add(boughtWh, buyer, energyWh);
    trades.push({
      step,
      sequence: trades.length,
      kind: AUCTION,
      seller,
      buyer,
      energyWh,
      priceMicroEurPerKwh: price,
      feeNanoEur: valueNanoEur(energyWh, fee),
      ...NO_EXTRAS,
      penaltyNanoEur: valueNanoEur(energyWh, fill.buyerPriceMicroEurPerKwh - price - fee),
      marketTimeMs: 0,
    });
  }

  const lines = settled.lines.map((line) => {
    const { member } = line;
    return { ...line, boughtWh: boughtWh.get(member) ?? 0, soldWh: soldWh.get(member) ?? 0 };
  });
  if (lines[0]?.sharing) netAgain(context, { ...settled, trades, lines });

  for (const line of lines) {
    const trade = gridTrade(line, prices, trades.length);
    if (trade !== null) trades.push(trade);
  }

  return { ...settled, trades, lines };
}

/** Replaces the `sharing` of each line by the chain's own settlement. Without a policy no offer leads to a penalty. */
function netAgain(context: BlockContext, { step, prices, trades, lines }: SettledStep): void {
  for (const { buyer, penaltyNanoEur } of trades) context.ledger.transfer(buyer, FUND, penaltyNanoEur);

  const agreements = trades.map((trade) => ({
    ...trade,
    sellerMicroEurPerKwh: trade.priceMicroEurPerKwh,
    buyerMicroEurPerKwh: Number(tradeCostNanoEur(trade, trade.buyer) / BigInt(trade.energyWh)),
  }));

  const members = lines.map((line): MeteredMember => {
    const shortWh = line.importWh - line.exportWh - line.boughtWh + line.soldWh;
    return {
      ...line,
      metering: 'exact',
      prices: { ...prices, refundMicroEurPerKwh: 0 },
      paidNanoEur: 0n,
      shortWh: Math.max(0, shortWh),
      longWh: Math.max(0, -shortWh),
    };
  });

  const cleared = { step, policy: context.genesis.policy, departed: [], agreements, offers: [] };
  for (const [i, { sharing }] of bookSharing(context, cleared, members, prices).entries())
    lines[i]!.sharing = sharing;
}

/** A whole run under another rule; the fund and the members' running savings carry over between steps. */
export function clearAgain(genesis: Genesis, steps: readonly SettledStep[], rule: FillRule): SettledStep[] {
  const state = createGenesisState(genesis);
  const context = createBlockContext({
    genesis,
    genesisRoot: state.genesisRoot,
    state,
    clockMs: 0,
    height: 1,
    author: 0,
  });
  return steps.map((settled) => clearStep(context, settled, rule));
}

/** A member's trade with the aggregator; null if it has no deviation. */
function gridTrade(line: SettlementLine, prices: AggregatorPrices, sequence: number): Trade | null {
  const { step, member, sharing } = line;
  const nettedWh = sharing ? sharing.nettedSoldWh - sharing.nettedBoughtWh : 0;
  const deviationWh = line.exportWh - line.importWh - (line.soldWh - line.boughtWh) - nettedWh;
  if (deviationWh === 0) return null;
  const parties =
    deviationWh > 0
      ? { kind: GRID_SELL, seller: member, buyer: AGGREGATOR, priceMicroEurPerKwh: prices.sellMicroEurPerKwh }
      : { kind: GRID_BUY, seller: AGGREGATOR, buyer: member, priceMicroEurPerKwh: prices.buyMicroEurPerKwh };
  const extras = { ...NO_EXTRAS, feeNanoEur: 0n, penaltyNanoEur: 0n, marketTimeMs: 0 };
  return { step, sequence, ...parties, energyWh: Math.abs(deviationWh), ...extras };
}

/** A rule that the chain does not have, on the books of a run without policy. */
export function schemeOfRule(
  genesis: Genesis,
  reference: readonly SettledStep[],
  given: { rule: FillRule; yardstick: SchemeReference },
): SchemeResult {
  const steps = clearAgain(genesis, reference, given.rule);
  return schemeOfRun(genesis, steps, given);
}
