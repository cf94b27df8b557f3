/** The auction of a step: what every rule takes and gives, and the rules a genesis can choose from. */
import type { Book, ZoneTariff } from './interface.ts';

/** What the aggregator asks and pays in the step, microEUR/kWh, before penalties. */
export interface AuctionTerms {
  tariff: ZoneTariff;
  /** What a member pays the aggregator. */
  gridBuyMicroEurPerKwh: number;
  /** What a member gets from the aggregator. */
  gridSellMicroEurPerKwh: number;
  /** Per row: the account behind the order. Without it every row counts as an account of its own. */
  owner?: Uint32Array;
}

/** Energy of one ask that goes to one bid; rows of the book. */
export interface Fill {
  sellerIndex: number;
  buyerIndex: number;
  /** At least 1. */
  energyWh: number;
  /** What the seller gets, at least the ask's limit. */
  sellerPriceMicroEurPerKwh: number;
  /** What the buyer pays, at most the bid's limit, at least the seller's price and the network fee. */
  buyerPriceMicroEurPerKwh: number;
  /** For the network operator: both legs where the fill crosses zones, else 0. What remains is the fund's. */
  networkFeeMicroEurPerKwh: number;
}

/** The outcome of a rule. Sold and bought energy are equal, exactly. */
export interface Auction {
  fills: Fill[];
  /** Per order of the book: the sum of its fills. */
  filledWh: Uint32Array;
  /**
   * Per zone; null where nobody of the zone traded. Under `kda` the uniform price; under other rules the mean of what
   * the zone's buyers pay and its sellers get, weighted by Wh, rounded down.
   */
  zonePriceMicroEurPerKwh: (number | null)[];
  tradedWh: number;
}

/** A pure rule: the same book and terms give the same auction on every machine. */
export type AuctionRule = (book: Book, terms: AuctionTerms) => Auction;
