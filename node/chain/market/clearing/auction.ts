/** Input and output types shared by all auction rules. */
import type { Book, ZoneTariff } from './interface.ts';

/** Network fees and the aggregator's prices for the step, in microEUR/kWh, before penalties. */
export interface AuctionTerms {
  tariff: ZoneTariff;
  /** Price that a member pays the aggregator. */
  gridBuyMicroEurPerKwh: number;
  /** Price that the aggregator pays a member. */
  gridSellMicroEurPerKwh: number;
  /** Per row: the order's account. If omitted, every row counts as a separate account. */
  owner?: Uint32Array;
}

/** Energy matched between one ask and one bid; the indices are rows of the book. */
export interface Fill {
  sellerIndex: number;
  buyerIndex: number;
  /** At least 1. */
  energyWh: number;
  /** At least the ask's limit. */
  sellerPriceMicroEurPerKwh: number;
  /** At most the bid's limit, and at least the seller's price plus the network fee. */
  buyerPriceMicroEurPerKwh: number;
  /** Paid to the network operator: both legs across zones, else 0. The remaining spread goes to the fund. */
  networkFeeMicroEurPerKwh: number;
}

/** The outcome of a rule. Sold and bought energy are equal, exactly. */
export interface Auction {
  fills: Fill[];
  /** Per order of the book: the sum of its fills. */
  filledWh: Uint32Array;
  /**
   * Per zone; null if the zone had no trades. Under `kda` the uniform price; under other rules the Wh-weighted mean of
   * the prices of the zone's buyers and sellers, rounded down.
   */
  zonePriceMicroEurPerKwh: (number | null)[];
  tradedWh: number;
}

/** A pure rule: the same book and terms give the same auction on every machine. */
export type AuctionRule = (book: Book, terms: AuctionTerms) => Auction;
