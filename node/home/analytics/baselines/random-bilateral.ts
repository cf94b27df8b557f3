import { WattmeshError } from '../../../platform/util/errors.ts';
import type { Rng } from '../../../platform/util/rng.ts';
import type { Baseline, RowTrade } from './baseline.ts';
import { settlePricedTrades, tradeFeeMicroEurPerKwh, tradersOf } from './baseline.ts';

/** Enough for 4 096 buyers and as many sellers. */
const MAX_MEETINGS = 2 ** 24;

/** 0..count - 1 in random order (Fisher and Yates 1938, as by Durstenfeld 1964). */
function randomOrder(count: number, rng: Rng): Uint32Array {
  const order = Uint32Array.from({ length: count }, (_, i) => i);
  for (let last = count - 1; last > 0; last--) {
    const other = rng.below(last + 1);
    [order[last], order[other]] = [order[other]!, order[last]!];
  }
  return order;
}

/**
 * Random bilateral trade: every buyer meets every seller once, in random order. If the value covers cost and network
 * fee, they trade as much as both have left at the midpoint: the seller gets floor((value + cost - fee) / 2), the buyer
 * pays that plus the fee. Traders do not search for a better partner; 100 truthful traders reach about 0.74 of the
 * optimum. O(buyers x sellers).
 *
 * @throws {WattmeshError} code BASELINE_TOO_LARGE above 2^24 meetings
 */
export const randomBilateral: Baseline = (step, rng) => {
  const { buyers, sellers } = tradersOf(step);
  const meetings = buyers.length * sellers.length;
  if (meetings > MAX_MEETINGS) {
    throw new WattmeshError({
      code: 'BASELINE_TOO_LARGE',
      message: `${meetings} meetings of ${buyers.length} buyers and ${sellers.length} sellers`,
      remedy: 'Compare communities of at most 4 096 buyers and 4 096 sellers with random bilateral trade.',
      details: { meetings },
    });
  }

  const trades: RowTrade[] = [];
  for (const meeting of randomOrder(meetings, rng)) {
    const buyer = buyers[meeting % buyers.length]!;
    const seller = sellers[Math.floor(meeting / buyers.length)]!;
    const energyWh = Math.min(buyer.energyWh, seller.energyWh);
    const fee = tradeFeeMicroEurPerKwh(step.tariff, seller.zone, buyer.zone);
    const gain = buyer.limitMicroEurPerKwh - seller.limitMicroEurPerKwh - fee;
    if (energyWh === 0 || gain < 0) continue;

    buyer.energyWh -= energyWh;
    seller.energyWh -= energyWh;
    trades.push({
      sellerRow: seller.row,
      buyerRow: buyer.row,
      energyWh,
      priceMicroEurPerKwh: seller.limitMicroEurPerKwh + Math.floor(gain / 2),
    });
  }

  return settlePricedTrades(step, trades);
};
