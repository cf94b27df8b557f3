import { describe, expect, it } from 'vitest';
import { createTestGenesis } from '../../chain/market/testing/helpers.ts';
import { createRng } from '../../platform/util/rng.ts';
import { PRICING, rewardedLimit } from './pricing.ts';
import { viewAt } from './testing/view.ts';

const genesis = createTestGenesis();
/** The aggregator pays 95 000 and asks 105 000. */
const limitOf = (name: keyof typeof PRICING, side: 'bid' | 'ask', factors: object = {}) => {
  const view = viewAt(0, { wholesaleMicroEurPerKwh: 100_000, ...factors });
  return PRICING[name].limit(side, { genesis, step: 0, view }, createRng(3n)).microEurPerKwh;
};

describe('a limit under a bonus', () => {
  const own = { buyMicroEurPerKwh: 105_000, sellMicroEurPerKwh: 95_000 };
  const given = (bonusBps: number) => ({ bonusBps, own });

  it('is multiplied by the bonus for a buyer and divided by it for a seller, rounded in their favour', () => {
    expect(rewardedLimit('bid', 100_001, given(10_201))).toBe(102_011);
    expect(rewardedLimit('ask', 100_001, given(10_201))).toBe(98_031);
  });

  it("is capped at the aggregator's price, and never pulled back to it", () => {
    expect([104_999, 105_000, 105_001].map((limit) => rewardedLimit('bid', limit, given(11_000)))).toEqual([
      105_000, 105_000, 105_001,
    ]);
    expect([95_001, 95_000, 94_999].map((limit) => rewardedLimit('ask', limit, given(11_000)))).toEqual([
      95_000, 95_000, 94_999,
    ]);
  });

  it('is unchanged without a bonus, and at a price of zero or less', () => {
    for (const side of ['bid', 'ask'] as const) {
      expect(rewardedLimit(side, 100_001, given(10_000))).toBe(100_001);
      for (const limit of [0, -500]) expect(rewardedLimit(side, limit, given(11_000))).toBe(limit);
    }
  });
});

describe('pricing strategies', () => {
  it('zero intelligence goes further with a bonus, and a buyer with a penalty too', () => {
    const [bid, ask] = [limitOf('zero-intelligence', 'bid'), limitOf('zero-intelligence', 'ask')];
    expect([bid >= 100_000 && bid < 105_000, ask > 95_000 && ask <= 100_000]).toEqual([true, true]);
    expect(limitOf('zero-intelligence', 'bid', { bonusBps: 10_010 })).toBe(Math.floor(bid * 1.001));
    expect(limitOf('zero-intelligence', 'ask', { bonusBps: 10_010 })).toBe(Math.ceil(ask / 1.001));
    expect(limitOf('zero-intelligence', 'bid', { penaltyBps: 11_000 })).toBeGreaterThan(bid);
  });

  it('truthful limits ignore the bonus; the rule of the Prosumers project ignores all factors', () => {
    const factors = { bonusBps: 11_000, penaltyBps: 11_000 };
    expect([limitOf('truthful', 'bid', factors), limitOf('truthful', 'ask', factors)]).toEqual([
      115_500, 95_000,
    ]);
    for (const side of ['bid', 'ask'] as const)
      expect(limitOf('seed', side, factors)).toBe(limitOf('seed', side));
  });
});
