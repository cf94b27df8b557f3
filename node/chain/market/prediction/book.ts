/**
 * The price that the next step's order book implies. A trial clearing gives the agreed trades; any further demand is
 * netted in the pool as far as spare energy is expected, and comes from the aggregator otherwise.
 */
import type { BookOutlook } from '../../protocol/receipts.ts';
import { valueNanoEur } from '../../protocol/units.ts';
import { BID } from '../clearing/interface.ts';
import type { BlockContext } from '../context.ts';
import { isTradingClosed } from '../order-book.ts';
import { computePoolPrices } from '../sharing/terms.ts';
import { type AuctionedStep, runStepAuction } from '../step-auction.ts';
import type { AggregatorPrices } from '../tariff.ts';
import { type Purchases, realisedPrice } from './realised.ts';

/** Divisors that turn on-chain data into expected deviations (docs/guides/forecasting.md). */
const SETTLED_DIVISOR = 4;
const OPTION_DIVISOR = 5;
const ASK_DIVISOR = 2;
const AGREED_DIVISOR = 8;

/** A predicted step with the terms expected for it. */
export interface Target extends AuctionedStep {
  readonly prices: AggregatorPrices;
}

/** Clears the target's current book without changing the state. */
export function computeBookOutlook(
  context: BlockContext,
  target: Target,
  settled: Pick<BookOutlook, 'shortWh' | 'spareWh'>,
): BookOutlook {
  const { orders, terms, auction } = runStepAuction(context, target);
  const contracts = isTradingClosed(terms) ? [] : context.state.contracts(target.step);

  const agreed: Purchases = { energyWh: 0, paidNanoEur: 0n };
  const agree = (energyWh: number, priceMicroEurPerKwh: number): void => {
    agreed.energyWh += energyWh;
    agreed.paidNanoEur += valueNanoEur(energyWh, priceMicroEurPerKwh);
  };
  for (const one of contracts) agree(one.energyWh, one.priceMicroEurPerKwh + one.feeMicroEurPerKwh);

  const leftWh = orders.map(({ energyWh }) => energyWh);
  for (const fill of auction.fills) {
    agree(fill.energyWh, fill.buyerPriceMicroEurPerKwh);
    leftWh[fill.buyerIndex]! -= fill.energyWh;
    leftWh[fill.sellerIndex]! -= fill.energyWh;
  }

  const pool = computePoolPrices(target.policy.tariff, target.prices);
  let firmWh = 0;
  let optionalWh = 0;
  let askWh = 0;
  // An order that rejects the pool price is usually an optional battery order, which lapses if it is not filled.
  for (const [i, { side, limitMicroEurPerKwh: limit }] of orders.entries()) {
    if (side !== BID) askWh += limit < pool.poolMicroEurPerKwh ? leftWh[i]! : 0;
    else if (limit > pool.poolMicroEurPerKwh) firmWh += leftWh[i]!;
    else optionalWh += leftWh[i]!;
  }

  return {
    entries: orders.length + contracts.length,
    agreedWh: agreed.energyWh,
    agreedMicroEurPerKwh: realisedPrice(agreed) ?? 0,
    bidWh: firmWh + Math.floor(optionalWh / OPTION_DIVISOR),
    askWh,
    shortWh: settled.shortWh,
    spareWh: settled.spareWh,
    poolMicroEurPerKwh: pool.poolMicroEurPerKwh,
    chargesMicroEurPerKwh: pool.chargesMicroEurPerKwh,
  };
}

/** Expected mean price of the step's purchases, microEUR/kWh, rounded down; null for an empty book. */
export function computeBookPrice(book: BookOutlook, askedMicroEurPerKwh: number): number | null {
  if (book.entries === 0) return null;

  const { agreedWh, chargesMicroEurPerKwh: charges } = book;
  // The extra Wh gives a price even to a step with no expected purchases.
  const needWh = 1 + book.bidWh + Math.floor(book.shortWh / SETTLED_DIVISOR);
  const spareWh =
    Math.floor(book.askWh / ASK_DIVISOR) +
    Math.floor(book.spareWh / SETTLED_DIVISOR) +
    Math.floor(agreedWh / AGREED_DIVISOR);
  const nettedWh = Math.min(needWh, spareWh);

  return realisedPrice({
    energyWh: agreedWh + needWh,
    paidNanoEur:
      valueNanoEur(agreedWh, book.agreedMicroEurPerKwh + charges) +
      valueNanoEur(nettedWh, book.poolMicroEurPerKwh + charges) +
      valueNanoEur(needWh - nettedWh, askedMicroEurPerKwh),
  });
}
