/**
 * Best response to the belief that a partner's acceptance price is uniform within one margin of the expected price
 * (take-it-or-leave-it pricing as in Chatterjee and Samuelson 1983, "Bargaining under incomplete information",
 * Operations Research 31), with every surplus weighted by the partner's on-chain reliability.
 */
import { ASK } from '../../../chain/market/clearing/interface.ts';
import { BPS_ONE } from '../../../chain/protocol/units.ts';
import { rankByGain } from './concession.ts';
import type { NegotiationStrategy, NegotiationView, Partner } from './interface.ts';

const direction = (view: NegotiationView) => (view.side === ASK ? 1 : -1);

/** The price that maximises (price - reservation) x Pr(accepted), rounded towards the reservation price. */
export function bestPrice(view: NegotiationView, partner: Partner): number {
  const sign = direction(view);
  const farthest = partner.expectedMicroEurPerKwh + sign * view.marginMicroEurPerKwh;
  const room = sign * (farthest - partner.reservationMicroEurPerKwh);
  return partner.reservationMicroEurPerKwh + sign * Math.max(0, Math.floor(room / 2));
}

/** Expected surplus of an offer at the best price, fees paid, times the partner's reliability; microEUR/kWh. */
export function expectedSurplus(view: NegotiationView, partner: Partner): number {
  const sign = direction(view);
  const price = bestPrice(view, partner);
  const surplus = sign * (price - partner.reservationMicroEurPerKwh);
  const farthest = partner.expectedMicroEurPerKwh + sign * view.marginMicroEurPerKwh;
  const width = Math.max(1, 2 * view.marginMicroEurPerKwh);
  const accepted = Math.min(1, Math.max(0, (sign * (farthest - price)) / width));
  return (surplus * accepted * partner.reliabilityBps) / BPS_ONE;
}

/** Value of waiting for another offer: the expected surplus, discounted linearly with elapsed time. */
function worthWaiting(view: NegotiationView, partner: Partner): number {
  return (expectedSurplus({ ...view }, partner) * (BPS_ONE - view.elapsedBps)) / BPS_ONE;
}

export const bestResponse: NegotiationStrategy = {
  name: 'best-response',
  choosePartners(view, partners, rng) {
    const open = partners.filter((partner) => expectedSurplus(view, partner) > 0);
    return rankByGain(view, open, (partner) => expectedSurplus(view, partner), rng).map((ranked) => {
      const reliability = partners.find(({ account }) => account === ranked.account)!.reliabilityBps;
      return { ...ranked, reason: `${ranked.reason}, reliability ${reliability / 100} %` };
    });
  },
  firstOffer(view, partner) {
    const price = bestPrice(view, partner);
    return {
      energyWh: Math.min(view.freeWh, partner.maxWh),
      priceMicroEurPerKwh: price,
      reason: `best price against acceptance around ${partner.expectedMicroEurPerKwh}`,
    };
  },
  respond(offer, view) {
    const { partner, priceMicroEurPerKwh: price } = offer;

    const gain =
      (direction(view) * (price - partner.reservationMicroEurPerKwh) * partner.reliabilityBps) / BPS_ONE;
    const waiting = worthWaiting(view, partner);

    if (gain >= 0 && gain >= waiting)
      return { action: 'accept', reason: `gains ${Math.round(gain)}, waiting ${Math.round(waiting)}` };
    if (expectedSurplus(view, partner) <= 0)
      return { action: 'reject', reason: `${price} is beyond the reservation price` };

    return {
      action: 'counter',
      energyWh: Math.min(offer.energyWh, view.freeWh),
      priceMicroEurPerKwh: bestPrice(view, partner),
      reason: `gains ${Math.round(gain)}, waiting is worth ${Math.round(waiting)}`,
    };
  },
};
