/**
 * Zero intelligence with a budget constraint (Gode and Sunder 1993, "Allocative efficiency of markets with
 * zero-intelligence traders", Journal of Political Economy 101): random partners and prices, but never at a loss.
 */
import { ASK } from '../../../chain/market/clearing/interface.ts';
import type { NegotiationStrategy, NegotiationView, Partner } from './interface.ts';

/** At most one margin beyond the expected price, so that prices stay reasonable if the tariff spread is wide. */
function farthest(view: NegotiationView, partner: Partner): number {
  const sign = view.side === ASK ? 1 : -1;
  const price = partner.expectedMicroEurPerKwh + sign * view.marginMicroEurPerKwh;
  return sign * (price - partner.limitMicroEurPerKwh) > 0 ? price : partner.limitMicroEurPerKwh;
}

export const zeroIntelligence: NegotiationStrategy = {
  name: 'zero-intelligence',
  choosePartners(_view, partners, rng) {
    const rest = [...partners];
    const ranked: { account: number; reason: string }[] = [];
    while (rest.length > 0) {
      const [partner] = rest.splice(rng.below(rest.length), 1);
      ranked.push({ account: partner!.account, reason: 'chosen at random' });
    }
    return ranked;
  },
  firstOffer(view, partner, rng) {
    const { limitMicroEurPerKwh: limit } = partner;
    const price = limit + Math.round((farthest(view, partner) - limit) * rng.next());
    return {
      energyWh: Math.min(view.freeWh, partner.maxWh),
      priceMicroEurPerKwh: price,
      reason: 'random price within the limit',
    };
  },
  respond(offer, view) {
    const { limitMicroEurPerKwh: limit } = offer.partner;
    const gain = (offer.priceMicroEurPerKwh - limit) * (view.side === ASK ? 1 : -1);
    if (gain >= 0) return { action: 'accept', reason: `no loss against the limit ${limit}` };
    return { action: 'reject', reason: `a loss of ${-gain} microEUR/kWh against the limit` };
  },
};
