/** Expected and reservation prices, in microEUR/kWh, of any sign. */
import { ASK } from '../../../chain/market/clearing/interface.ts';
import { BPS_ONE } from '../../../chain/protocol/units.ts';
import type { Side } from './messages.ts';

/** The aggregator's prices: every member's outside option. `sell` <= `buy`. */
export interface TariffPrices {
  /** Price the aggregator pays for a surplus. */
  readonly sellMicroEurPerKwh: number;
  /** Price the aggregator charges for a deficit. */
  readonly buyMicroEurPerKwh: number;
}

/** Share of the tariff's spread that represents the value of certainty before the gate, and the forecast error. */
export const RISK_MARGIN_BPS = 2_500;

const clamp = (value: number, low: number, high: number) => Math.min(high, Math.max(low, value));

/** The risk margin of a tariff, rounded down, >= 0. */
export function riskMargin(tariff: TariffPrices, riskMarginBps = RISK_MARGIN_BPS): number {
  const spread = Math.max(0, tariff.buyMicroEurPerKwh - tariff.sellMicroEurPerKwh);
  return Math.floor((spread * riskMarginBps) / BPS_ONE);
}

/**
 * The worst price a member accepts: the better of the expected auction price and the tariff, relaxed by a risk margin
 * because both are uncertain and a contract is not; never beyond the member's limit.
 *
 * A seller takes no less than max(limit, max(expected, feed-in) - margin), a buyer pays, fees included, no more than
 * min(limit, min(expected, tariff) + margin).
 */
export function reservationPrice(given: {
  side: Side;
  limitMicroEurPerKwh: number;
  expectedMicroEurPerKwh: number;
  tariff: TariffPrices;
  marginMicroEurPerKwh: number;
}): number {
  const { limitMicroEurPerKwh: limit, expectedMicroEurPerKwh: expected, tariff } = given;
  if (given.side === ASK) {
    return Math.max(limit, Math.max(expected, tariff.sellMicroEurPerKwh) - given.marginMicroEurPerKwh);
  }
  return Math.min(limit, Math.min(expected, tariff.buyMicroEurPerKwh) + given.marginMicroEurPerKwh);
}

/**
 * The expected price adjusted for supply and demand in the intents seen.
 *
 * Intents come from bids above `expected - slack` and asks below `expected + slack`. With limits uniform over the
 * tariff, demand at p is D x (high - p) / (high - expected + slack) and supply is S x (p - low) / (expected + slack -
 * low). Returns their intersection, at most `margin` away, rounded to the nearest integer, or `expected` unless both
 * sides have intents.
 */
export function scarcityPrice(given: {
  expectedMicroEurPerKwh: number;
  tariff: TariffPrices;
  slackMicroEurPerKwh: number;
  marginMicroEurPerKwh: number;
  demandWh: number;
  supplyWh: number;
}): number {
  const { expectedMicroEurPerKwh: expected, demandWh, supplyWh, slackMicroEurPerKwh: slack } = given;
  const { sellMicroEurPerKwh: low, buyMicroEurPerKwh: high } = given.tariff;
  if (demandWh <= 0 || supplyWh <= 0) return expected;
  const demand = demandWh / Math.max(1, high - expected + slack);
  const supply = supplyWh / Math.max(1, expected + slack - low);
  const meeting = Math.round((demand * high + supply * low) / (demand + supply));
  const { marginMicroEurPerKwh: margin } = given;
  return clamp(clamp(meeting, expected - margin, expected + margin), low, high);
}
