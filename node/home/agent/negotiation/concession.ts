/**
 * Time-dependent concession (Faratin, Sierra and Jennings 1998, "Negotiation decision functions for autonomous agents",
 * Robotics and Autonomous Systems 24): the target price moves from an ideal to the reservation price by
 * alpha(t) = kappa + (1 - kappa) t^(1 / beta), here with kappa = 1/2 and beta = 1.
 *
 * A member with more to gain has a better reservation price, so it reaches the expected price first. Those pairs trade
 * first and marginal ones wait, which keeps welfare high.
 */
import { ASK } from '../../../chain/market/clearing/interface.ts';
import { BPS_ONE } from '../../../chain/protocol/units.ts';
import type { Rng } from '../../../platform/util/rng.ts';
import type { NegotiationStrategy, NegotiationView, Partner, RankedPartner } from './interface.ts';
import { MAX_ROUNDS } from './messages.ts';

/** Initial concession of one half, so that two sides with enough room meet at the expected price immediately. */
const KAPPA_BPS = 5_000;
/** Probability of doubling a partner's score, so that no partner is starved. */
const EXPLORATION = 0.1;
/** Each further round of a dialogue counts as 1 / ROUND_DIVISOR of the remaining time. */
const ROUND_DIVISOR = 8;

/** Share of the way from ideal to reservation that is conceded, 0..10 000, beta = 1. */
export function concededBps(elapsedBps: number): number {
  return KAPPA_BPS + Math.floor(((BPS_ONE - KAPPA_BPS) * elapsedBps) / BPS_ONE);
}

/** Rounds take negligible time, so each counts as an eighth of the remaining time. */
function inRound(elapsedBps: number, round: number): number {
  return elapsedBps + Math.floor(((BPS_ONE - elapsedBps) * (round - 1)) / ROUND_DIVISOR);
}

/** Sign of a price change that favours this member. */
const direction = (view: NegotiationView) => (view.side === ASK ? 1 : -1);

/**
 * The member's current target price with this partner, rounded in the member's favour. The ideal lies one margin beyond
 * the expected price; a member without room for that starts at its reservation price.
 */
export function aspiration(view: NegotiationView, partner: Partner): number {
  const sign = direction(view);
  const ideal = partner.expectedMicroEurPerKwh + sign * view.marginMicroEurPerKwh;
  const room = sign * (ideal - partner.reservationMicroEurPerKwh);
  if (room <= 0) return partner.reservationMicroEurPerKwh;
  return ideal - sign * Math.floor((room * concededBps(view.elapsedBps)) / BPS_ONE);
}

/** The worst price, from the partner's side, that a partner with enough room would accept now. */
function partnerWouldTake(view: NegotiationView, partner: Partner): number {
  const swing = 2 * concededBps(view.elapsedBps) - BPS_ONE;
  return (
    partner.expectedMicroEurPerKwh +
    direction(view) * Math.floor((view.marginMicroEurPerKwh * swing) / BPS_ONE)
  );
}

/** The opening price: the expected one, unless the member's target is better for it. */
function chooseOpeningPrice(view: NegotiationView, partner: Partner): number {
  const settleFor = aspiration(view, partner);
  const { expectedMicroEurPerKwh: expected } = partner;
  return direction(view) * (settleFor - expected) > 0 ? settleFor : expected;
}

/**
 * Ranks partners by tradable energy x `gain` over the reservation price, randomly reduced by up to half. The reasons
 * give `statedGain`.
 */
export function rankByGain(
  view: NegotiationView,
  partners: readonly Partner[],
  gain: (partner: Partner) => number,
  rng: Rng,
  statedGain = gain,
): RankedPartner[] {
  const ranked = partners.map((partner) => {
    const energyWh = Math.min(view.freeWh, partner.maxWh);
    const score = energyWh * Math.max(0, gain(partner)) * (0.5 + rng.next() / 2);
    return { partner, energyWh, score: rng.next() < EXPLORATION ? score * 2 : score };
  });
  ranked.sort((a, b) => b.score - a.score || a.partner.account - b.partner.account);
  return ranked.map(({ partner, energyWh }) => ({
    account: partner.account,
    reason: `${energyWh} Wh available, fee ${partner.feeMicroEurPerKwh}, expected gain ${Math.round(statedGain(partner))} microEUR/kWh`,
  }));
}

export const concession: NegotiationStrategy = {
  name: 'concession',
  choosePartners(view, partners, rng) {
    const sign = direction(view);
    const gain = (partner: Partner) =>
      sign * (partnerWouldTake(view, partner) - partner.reservationMicroEurPerKwh);
    const open = partners.filter(
      (partner) => sign * (partnerWouldTake(view, partner) - aspiration(view, partner)) >= 0,
    );

    // The score counts the most that the partner might concede; the reason counts only the price that is proposed.
    const gainOverLimit = (partner: Partner) =>
      sign * (chooseOpeningPrice(view, partner) - partner.limitMicroEurPerKwh);
    return rankByGain(view, open, gain, rng, gainOverLimit);
  },
  firstOffer(view, partner) {
    const settleFor = aspiration(view, partner);
    const price = chooseOpeningPrice(view, partner);

    return {
      energyWh: Math.min(view.freeWh, partner.maxWh),
      priceMicroEurPerKwh: price,
      reason: `proposes ${price}, would settle for ${settleFor}, expects ${partner.expectedMicroEurPerKwh}`,
    };
  },
  respond(offer, view) {
    const { partner } = offer;
    const sign = direction(view);
    const hurried = { ...view, elapsedBps: inRound(view.elapsedBps, offer.round) };
    const settleFor = aspiration(hurried, partner);

    if (sign * (offer.priceMicroEurPerKwh - settleFor) >= 0)
      return { action: 'accept', reason: `${offer.priceMicroEurPerKwh} meets the target ${settleFor}` };
    if (offer.round < MAX_ROUNDS && sign * (partnerWouldTake(hurried, partner) - settleFor) >= 0) {
      return {
        action: 'counter',
        energyWh: Math.min(offer.energyWh, view.freeWh),
        priceMicroEurPerKwh: settleFor,
        reason: `would settle for ${settleFor} now`,
      };
    }

    return { action: 'reject', reason: `${offer.priceMicroEurPerKwh} misses the target ${settleFor}` };
  },
};
