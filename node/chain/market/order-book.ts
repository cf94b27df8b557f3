/** Builds a step's auction book and terms from its orders, and runs the rule that the genesis selects. */

import { STATUS } from '../protocol/membership.ts';
import type { OrderEntry } from '../protocol/state.ts';
import type { Genesis, Member, Policy } from '../protocol/types.ts';
import type { Auction, AuctionRule, AuctionTerms } from './clearing/auction.ts';
import { AUCTION_RULES } from './clearing/auction-rules.ts';
import { ASK, BID, type Book } from './clearing/interface.ts';
import { computeLegFees } from './fees.ts';
import { computePoolPrices } from './sharing/terms.ts';
import { stepPrices } from './tariff.ts';

const RULES: readonly AuctionRule[] = Object.values(AUCTION_RULES);
/** Rule number in receipts when the book was too thin for the configured rule, or the step has no trading. */
const POSTED_RATE = 255;

/** The order fields that the book needs. */
export type BookOrder = Pick<
  OrderEntry,
  'account' | 'sequence' | 'side' | 'energyWh' | 'limitMicroEurPerKwh'
>;

/** Tie-breaker for single Wh: FNV-1a over (step, account, sequence). Manipulating it gains at most 1 Wh. */
function tieRank(step: number, order: BookOrder): number {
  let hash = 0x811c9dc5;
  for (const value of [step, order.account, order.sequence]) {
    for (let shift = 0; shift < 32; shift += 8)
      hash = Math.imul(hash ^ ((value >>> shift) & 0xff), 0x01000193);
  }
  return hash >>> 0;
}

/** Whether an order is eligible: not cancelled, and its member is neither expelled nor suspended in that step. */
export function mayTrade(
  { energyWh }: Pick<OrderEntry, 'energyWh'>,
  { status, suspendedUntilStep }: Pick<Member, 'status' | 'suspendedUntilStep'>,
  step: number,
): boolean {
  return energyWh > 0 && status === STATUS.active && suspendedUntilStep <= step;
}

/** Row i of the book is order i, by ascending account and sequence; `zoneOf` gives the neighbourhood of an account. */
export function buildBook(
  orders: readonly BookOrder[],
  step: number,
  zoneOf: (account: number) => number,
): Book {
  return {
    count: orders.length,
    zone: Uint8Array.from(orders, (order) => zoneOf(order.account)),
    side: Uint8Array.from(orders, (order) => order.side),
    energyWh: Uint32Array.from(orders, (order) => order.energyWh),
    limitMicroEurPerKwh: Int32Array.from(orders, (order) => order.limitMicroEurPerKwh),
    rank: Uint32Array.from(orders, (order) => tieRank(step, order)),
  };
}

/** Fees and the aggregator's prices of a step, which every rule clears under. */
export function buildAuctionTerms(
  genesis: Genesis,
  policy: Policy,
  given: {
    step: number;
    wholesaleMicroEurPerKwh: number;
    /** Neighbourhoods of the community. */
    zones: number;
    /** In the order of the book's rows. */
    orders: readonly BookOrder[];
  },
): AuctionTerms {
  const { wholesaleMicroEurPerKwh, zones, orders } = given;
  const prices = stepPrices(genesis, policy, given);
  return {
    tariff: { feeMicroEurPerKwh: computeLegFees(policy, zones, wholesaleMicroEurPerKwh) },
    // Limits exclude the charges on shared energy, which are due at settlement.
    gridBuyMicroEurPerKwh:
      prices.buyMicroEurPerKwh - computePoolPrices(policy.tariff, prices).chargesMicroEurPerKwh,
    gridSellMicroEurPerKwh: prices.sellMicroEurPerKwh,
    owner: Uint32Array.from(orders, ({ account }) => account),
  };
}

/** Whether the terms are those of a step with inverted prices (`isInverted`). */
export const isTradingClosed = (terms: AuctionTerms): boolean =>
  terms.gridSellMicroEurPerKwh > terms.gridBuyMicroEurPerKwh;

/** Runs the auction under the genesis rule, or at the posted rate if either side has too few members. */
export function callAuction(
  { clearingRule, thinMarketMembers }: Genesis['params'],
  book: Book,
  terms: AuctionTerms,
): { auction: Auction; rule: number } {
  if (isTradingClosed(terms)) {
    const zonePriceMicroEurPerKwh = Array.from(terms.tariff.feeMicroEurPerKwh, () => null);
    const auction = {
      fills: [],
      filledWh: new Uint32Array(book.count),
      zonePriceMicroEurPerKwh,
      tradedWh: 0,
    };
    return { auction, rule: POSTED_RATE };
  }

  const countMembers = (wanted: number) => {
    const found = new Set<number>();
    for (let i = 0; i < book.count; i++) if (book.side[i] === wanted) found.add(terms.owner?.[i] ?? i);
    return found.size;
  };

  return Math.min(countMembers(BID), countMembers(ASK)) < thinMarketMembers
    ? { auction: AUCTION_RULES['mid-market-rate'](book, terms), rule: POSTED_RATE }
    : { auction: RULES[clearingRule]!(book, terms), rule: clearingRule };
}
