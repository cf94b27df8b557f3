import { describe, expect, it } from 'vitest';
import { ASK, BID } from '../../../chain/market/clearing/interface.ts';
import { formatReason } from '../../../platform/util/reason-prices.ts';
import { createRng } from '../../../platform/util/rng.ts';
import { bestPrice, bestResponse, expectedSurplus } from './best-response.ts';
import { aspiration, concededBps, concession } from './concession.ts';
import type { NegotiationView, Partner, ReceivedOffer } from './interface.ts';
import { zeroIntelligence } from './zero-intelligence.ts';

const view = (overrides: Partial<NegotiationView> = {}): NegotiationView => ({
  nowMs: 0,
  elapsedBps: 0,
  step: 1,
  account: 1,
  neighbourhood: 0,
  side: ASK,
  quantityWh: 1_000,
  freeWh: 800,
  minWh: 10,
  marginMicroEurPerKwh: 50_000,
  messagesLeft: 50,
  ...overrides,
});
/** The seller's reservation is a full margin below the expected price. */
const partner = (overrides: Partial<Partner> = {}): Partner => ({
  account: 2,
  neighbourhood: 0,
  minWh: 10,
  maxWh: 600,
  feeMicroEurPerKwh: 0,
  limitMicroEurPerKwh: 100_000,
  reservationMicroEurPerKwh: 140_000,
  expectedMicroEurPerKwh: 190_000,
  reliabilityBps: 10_000,
  ...overrides,
});
const offer = (priceMicroEurPerKwh: number, overrides: Partial<ReceivedOffer> = {}): ReceivedOffer => ({
  partner: partner(),
  round: 1,
  energyWh: 400,
  priceMicroEurPerKwh,
  ...overrides,
});
const rng = () => createRng(1n);

describe('concession', () => {
  it('concedes from half of the way to all of it, linearly', () => {
    expect([0, 5_000, 10_000].map(concededBps)).toEqual([5_000, 7_500, 10_000]);
  });

  it('accepts the expected price at the start and the reservation price at the end', () => {
    const at = (elapsedBps: number) => aspiration(view({ elapsedBps }), partner());
    expect([0, 5_000, 10_000].map(at)).toEqual([190_000, 165_000, 140_000]);
  });

  it('mirrors for buyers', () => {
    const buyer = partner({ reservationMicroEurPerKwh: 240_000, limitMicroEurPerKwh: 280_000 });
    const at = (elapsedBps: number) => aspiration(view({ side: BID, elapsedBps }), buyer);
    expect([0, 5_000, 10_000].map(at)).toEqual([190_000, 215_000, 240_000]);
  });

  it('delays members with little to gain', () => {
    const marginal = partner({ reservationMicroEurPerKwh: 190_000 });
    const chosen = (elapsedBps: number) =>
      concession.choosePartners(view({ elapsedBps }), [marginal], rng()).length;
    expect([0, 3_333, 3_334].map(chosen)).toEqual([0, 0, 1]);
    expect(concession.choosePartners(view(), [partner()], rng())).toHaveLength(1);
    // At 240 000 the ideal is the reservation price: it stays there.
    expect(aspiration(view(), partner({ reservationMicroEurPerKwh: 250_000 }))).toBe(250_000);
  });

  it('offers the expected price while it would settle for less', () => {
    expect(concession.firstOffer(view({ elapsedBps: 5_000 }), partner(), rng())).toMatchObject({
      energyWh: 600,
      priceMicroEurPerKwh: 190_000,
    });
  });

  it('accepts at its aspiration, counters below, and rejects where the partner could not follow', () => {
    const action = (price: number, overrides: Partial<ReceivedOffer> = {}) =>
      concession.respond(offer(price, overrides), view(), rng());
    expect(action(190_000).action).toBe('accept');
    expect(action(189_999)).toMatchObject({
      action: 'counter',
      energyWh: 400,
      priceMicroEurPerKwh: 190_000,
    });
    const marginal = partner({ reservationMicroEurPerKwh: 190_001 });
    expect(action(189_999, { partner: marginal }).action).toBe('reject');
  });

  it('concedes by rounds too, and does not counter in the last one', () => {
    // Round 4 concedes three eighths of the remaining distance: 190 000 - 50 000 x 3 / 8.
    const action = (price: number) => concession.respond(offer(price, { round: 4 }), view(), rng()).action;
    expect(action(171_250)).toBe('accept');
    expect(action(171_249)).toBe('reject');
  });
});

describe('zero-intelligence', () => {
  it('asks for anything between its limit and one margin beyond the expected price', () => {
    const random = rng();
    const prices = Array.from(
      { length: 200 },
      () => zeroIntelligence.firstOffer(view(), partner(), random).priceMicroEurPerKwh,
    );
    expect(Math.min(...prices)).toBeGreaterThanOrEqual(100_000);
    expect(Math.min(...prices)).toBeLessThan(110_000);
    expect(Math.max(...prices)).toBeLessThanOrEqual(240_000);
    expect(Math.max(...prices)).toBeGreaterThan(230_000);
  });

  it('accepts any price without a loss', () => {
    const action = (price: number, side: typeof ASK | typeof BID) =>
      zeroIntelligence.respond(offer(price), view({ side }), rng()).action;
    expect(action(100_000, ASK)).toBe('accept');
    expect(action(99_999, ASK)).toBe('reject');
    expect(action(100_000, BID)).toBe('accept');
    expect(action(100_001, BID)).toBe('reject');
  });

  it('chooses every partner once, in random order', () => {
    const partners = [2, 3, 4, 5].map((account) => partner({ account }));
    const order = (seed: bigint) =>
      zeroIntelligence.choosePartners(view(), partners, createRng(seed)).map(({ account }) => account);
    expect(order(1n).toSorted()).toEqual([2, 3, 4, 5]);
    expect(new Set([1n, 2n, 3n, 4n, 5n].map((seed) => order(seed).join())).size).toBeGreaterThan(1);
  });
});

describe('best-response', () => {
  it('offers the price with the highest expected surplus', () => {
    const worth = (price: number) => (price - 140_000) * Math.max(0, 240_000 - price);
    const best = bestPrice(view(), partner());
    for (let price = 130_000; price <= 250_000; price += 500)
      expect(worth(price), `${price}`).toBeLessThanOrEqual(worth(best));
    expect(best).toBe(190_000);
  });

  it('weights the expected surplus by reliability', () => {
    expect(expectedSurplus(view(), partner())).toBe(25_000);
    expect(expectedSurplus(view(), partner({ reliabilityBps: 4_000 }))).toBe(10_000);
    expect(expectedSurplus(view(), partner({ reservationMicroEurPerKwh: 240_000 }))).toBe(0);
  });

  it('breaks ties by reliability, and logs the reason', () => {
    const partners = [
      partner({ account: 2, reliabilityBps: 2_000 }),
      partner({ account: 3, reliabilityBps: 10_000 }),
    ];
    for (let seed = 0n; seed < 20n; seed++) {
      const ranked = bestResponse.choosePartners(view(), partners, createRng(seed));
      expect(ranked.map(({ account }) => account)).toEqual([3, 2]);
      expect(ranked[1]!.reason).toMatch(/reliability 20 %/);
    }
  });

  it('accepts an offer that beats waiting, whose value falls over time', () => {
    const action = (price: number, elapsedBps: number) =>
      bestResponse.respond(offer(price), view({ elapsedBps }), rng()).action;
    expect(action(165_000, 0)).toBe('accept');
    expect(action(164_999, 0)).toBe('counter');
    expect(action(140_000, 10_000)).toBe('accept');
    expect(action(139_999, 10_000)).toBe('counter');
    const hopeless = offer(139_999, { partner: partner({ reservationMicroEurPerKwh: 240_000 }) });
    expect(bestResponse.respond(hopeless, view(), rng()).action).toBe('reject');
  });
});

it.each([concession, bestResponse, zeroIntelligence])(
  'the reasons of $name have no price that is shown without its unit',
  (strategy) => {
    const rng = createRng(1n);
    const reasons = [0, 5000, 9999].flatMap((elapsedBps) => {
      const now = view({ elapsedBps });
      const hopeless = partner({ expectedMicroEurPerKwh: 20_000 });
      const offers = [50_000, 120_000, 150_000, 400_000].flatMap((price) => [
        offer(price),
        offer(price, { partner: hopeless }),
        offer(price, { round: 5 }),
      ]);

      return [
        ...strategy.choosePartners(now, [partner()], rng),
        strategy.firstOffer(now, partner(), rng),
        ...offers.map((received) => strategy.respond(received, now, rng)),
      ].map(({ reason }) => formatReason(reason, { format: () => 'PRICE', unit: 'ct/kWh' }));
    });

    expect(reasons.join()).toContain('PRICE ct/kWh');
    expect(reasons.filter((reason) => /\d(?![\d.]* (?:Wh|%))|micro/.test(reason))).toEqual([]);
  },
);
