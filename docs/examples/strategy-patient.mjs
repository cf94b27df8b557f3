/**
 * A negotiation strategy that can wait: it asks for a good price and concedes only when time runs out
 * ("Boulware", Faratin, Sierra and Jennings 1998, Robotics and Autonomous Systems 24: conceded share t^(1/beta),
 * here with beta = 1/2). Messages are limited to 60 per step, so it saves its proposals for the second half.
 *
 * Try it:   wattmesh simulate run --preset demo --steps 3 --strategy docs/examples/strategy-patient.mjs
 *               --strategy-member p-0003 --out ./books
 * Use it:   wattmesh start --strategy docs/examples/strategy-patient.mjs
 */
const ASK = 1;
const LAST_ROUND = 4;
/** Share of the negotiation time without proposals, in basis points. */
const LISTENS_BPS = 5_000;

/** Favourable price direction: up for a seller, down for a buyer. */
const direction = (view) => (view.side === ASK ? 1 : -1);

/** The worst price that the member takes now, microEUR/kWh: from beyond the expected price down to its reservation. */
function wanted(view, partner) {
  const sign = direction(view);
  const ideal = partner.expectedMicroEurPerKwh + sign * view.marginMicroEurPerKwh;
  const room = sign * (ideal - partner.reservationMicroEurPerKwh);
  if (room <= 0) return partner.reservationMicroEurPerKwh;
  const conceded = (view.elapsedBps / 10_000) ** 2;
  return ideal - sign * Math.floor(room * conceded);
}

export default {
  name: 'patient',

  /** Ranks partners by energy and expected price; ties are broken at random. */
  choosePartners(view, partners, rng) {
    if (view.elapsedBps < LISTENS_BPS) return [];
    const sign = direction(view);
    return partners
      .map((partner) => {
        const energyWh = Math.min(view.freeWh, partner.maxWh);
        const gain = sign * (partner.expectedMicroEurPerKwh - partner.reservationMicroEurPerKwh);
        return { account: partner.account, energyWh, score: energyWh * Math.max(1, gain), lot: rng.next() };
      })
      .sort((a, b) => b.score - a.score || a.lot - b.lot)
      .map(({ account, energyWh }) => ({ account, reason: `${energyWh} Wh within reach` }));
  },

  /** Makes the opening offer. */
  firstOffer(view, partner) {
    return {
      energyWh: Math.min(view.freeWh, partner.maxWh),
      priceMicroEurPerKwh: wanted(view, partner),
      reason: `${view.elapsedBps / 100} % of the time is over`,
    };
  },

  /** Responds to an offer. */
  respond(offer, view) {
    const price = wanted(view, offer.partner);
    if (direction(view) * (offer.priceMicroEurPerKwh - price) >= 0) {
      return { action: 'accept', reason: `as good as ${price}` };
    }
    if (offer.round === LAST_ROUND || view.elapsedBps < LISTENS_BPS) {
      return { action: 'reject', reason: `${price} is wanted now` };
    }
    return {
      action: 'counter',
      energyWh: Math.min(offer.energyWh, view.freeWh),
      priceMicroEurPerKwh: price,
      reason: `${price} is wanted now`,
    };
  },
};
