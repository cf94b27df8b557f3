import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { createSizing, SIZINGS, type Sizing, type SizingMarket } from './sizing.ts';

const TARIFF = { buyMicroEurPerKwh: 110_000, sellMicroEurPerKwh: 90_000 };
const MARKET: SizingMarket = {
  tariff: TARIFF,
  own: TARIFF,
  bonusBps: 10_000,
  legMicroEurPerKwh: 0,
  expectedMicroEurPerKwh: 100_000,
  limitMicroEurPerKwh: 110_000,
};
const DEFICIT = { hour: 12, imbalanceWh: 1000, turnoverWh: 950 };
const SURPLUS = { hour: 12, imbalanceWh: -1000, turnoverWh: 950 };
const ASKING = { ...MARKET, limitMicroEurPerKwh: 90_000 };

/** A rule trained on sixty steps per side, in which `share` gives the realised part of the forecast. */
function seen(share: (i: number) => number, sizing: Sizing = createSizing('hedged')): Sizing {
  for (let i = 0; i < 60; i++) {
    for (const expected of [DEFICIT, SURPLUS]) {
      sizing.learn(expected, Math.round(expected.imbalanceWh * share(i)));
    }
  }
  return sizing;
}

/** First gives the member a trading gain, in microEUR. */
function gained(sizing: Sizing, microEur: number): Sizing {
  sizing.order(1, DEFICIT, MARKET);
  const wh = microEur / 10;
  sizing.settle({ step: 1, boughtWh: wh, soldWh: 0, importWh: wh, exportWh: 0 }, 100_000);
  return sizing;
}

describe('point sizing', () => {
  it("orders the whole forecast at the strategy's limit, whatever was learnt", () => {
    const sizing = seen(() => 0, createSizing('point'));
    expect(sizing.order(1, DEFICIT, MARKET)).toEqual({ energyWh: 1000, limitMicroEurPerKwh: 110_000 });
    expect(sizing.order(1, SURPLUS, ASKING)).toEqual({ energyWh: 1000, limitMicroEurPerKwh: 90_000 });
  });

  it('is not the default', () => {
    expect(SIZINGS).toEqual(['hedged', 'point']);
  });
});

describe('hedged sizing', () => {
  it('orders the whole forecast after accurate forecasts, and nothing after poor ones', () => {
    const right = seen(() => 1);
    expect(right.order(1, DEFICIT, MARKET).energyWh).toBe(1000);
    expect(right.order(2, SURPLUS, ASKING).energyWh).toBe(1000);
    const wrong = seen((i) => (i % 5 === 0 ? 1 : 0));
    expect(wrong.order(1, DEFICIT, MARKET).energyWh).toBe(0);
    expect(wrong.order(2, SURPLUS, ASKING).energyWh).toBe(0);
  });

  it('is more cautious without history than after correct forecasts', () => {
    const { energyWh } = createSizing('hedged').order(1, DEFICIT, MARKET);
    expect(energyWh).toBeGreaterThan(0);
    expect(energyWh).toBeLessThan(1000);
  });

  it('orders the quantile of the critical ratio once earlier gains cover it', () => {
    // Three fifths are delivered in full, two fifths by half: at the middle of the tariff the median is the best order.
    const share = (i: number) => (i % 5 < 2 ? 0.5 : 1);
    const poor = seen(share).order(2, DEFICIT, MARKET).energyWh;
    expect(poor).toBeLessThanOrEqual(500);
    expect(gained(seen(share), 100_000).order(2, DEFICIT, MARKET).energyWh).toBe(1000);
    // Near the member's side of the tariff a delivered Wh gains little, so only the certain energy is ordered.
    const dear = { ...MARKET, expectedMicroEurPerKwh: 108_000 };
    expect(gained(seen(share), 100_000).order(2, DEFICIT, dear).energyWh).toBeLessThanOrEqual(500);
  });

  it('risks no more than past gains, summed over all unsettled steps', () => {
    const share = (i: number) => (i % 5 < 2 ? 0.5 : 1);
    const sure = seen(share).order(2, DEFICIT, MARKET).energyWh;
    const sizing = gained(seen(share), 1000);
    // Undelivered energy loses 10 000 microEUR/kWh: 1 000 microEUR cover 100 Wh.
    expect(sizing.order(2, DEFICIT, MARKET).energyWh).toBe(sure + 100);
    expect(sizing.order(3, DEFICIT, MARKET).energyWh).toBe(sure);
    // Nothing was agreed or lost, so the amount at risk is released.
    sizing.settle({ step: 2, boughtWh: 0, soldWh: 0, importWh: 500, exportWh: 0 }, null);
    expect(sizing.order(4, DEFICIT, MARKET).energyWh).toBe(sure + 100);
    // 100 Wh that were not needed: the gain is gone.
    sizing.settle({ step: 4, boughtWh: 100, soldWh: 0, importWh: 0, exportWh: 0 }, 100_000);
    expect(sizing.order(5, DEFICIT, MARKET).energyWh).toBe(sure);
  });

  it('values a step without a public price at its limit, and ignores an unknown step', () => {
    const share = (i: number) => (i % 5 < 2 ? 0.5 : 1);
    const sure = seen(share).order(2, DEFICIT, MARKET).energyWh;
    const sizing = seen(share);
    sizing.settle({ step: 9, boughtWh: 5000, soldWh: 0, importWh: 5000, exportWh: 0 }, 90_000);
    expect(sizing.order(1, DEFICIT, MARKET)).toEqual({ energyWh: sure, limitMicroEurPerKwh: 100_000 });
    sizing.settle({ step: 1, boughtWh: 100, soldWh: 0, importWh: 100, exportWh: 0 }, null);
    expect(sizing.order(2, DEFICIT, MARKET).energyWh).toBe(sure + 100);
  });

  it('never goes beyond the middle of the tariff plus its network fee leg', () => {
    const right = seen(() => 1);
    const limit = (expected: typeof DEFICIT, change: Partial<SizingMarket>) =>
      right.order(1, expected, { ...MARKET, ...change }).limitMicroEurPerKwh;
    expect(limit(DEFICIT, {})).toBe(100_000);
    expect(limit(DEFICIT, { limitMicroEurPerKwh: 99_999 })).toBe(99_999);
    expect(limit(DEFICIT, { legMicroEurPerKwh: 1000 })).toBe(101_000);
    expect(limit(SURPLUS, ASKING)).toBe(100_000);
    expect(limit(SURPLUS, { limitMicroEurPerKwh: 100_001 })).toBe(100_001);
    expect(limit(SURPLUS, { ...ASKING, legMicroEurPerKwh: 1000 })).toBe(99_000);
    // Fees as wide as the tariff leave the strategy's limit.
    expect(limit(SURPLUS, { ...ASKING, legMicroEurPerKwh: 99_000 })).toBeLessThan(91_000);
  });

  it('pays up to its own middle under a penalty, and asks no more than the public one', () => {
    const own = { buyMicroEurPerKwh: 121_000, sellMicroEurPerKwh: 90_000 };
    const right = seen(() => 1);
    const bid = right.order(1, DEFICIT, { ...MARKET, own, limitMicroEurPerKwh: 121_000 });
    expect(bid.limitMicroEurPerKwh).toBe(105_500);
    expect(right.order(2, SURPLUS, { ...ASKING, own }).limitMicroEurPerKwh).toBe(100_000);
  });

  it("goes beyond the middle by the bonus, never beyond the aggregator's price, and orders more", () => {
    const right = seen(() => 1);
    const limit = (expected: typeof DEFICIT, bonusBps: number) =>
      right.order(1, expected, { ...(expected === DEFICIT ? MARKET : ASKING), bonusBps }).limitMicroEurPerKwh;
    expect([limit(DEFICIT, 10_500), limit(DEFICIT, 20_000)]).toEqual([105_000, 110_000]);
    expect([limit(SURPLUS, 10_500), limit(SURPLUS, 20_000)]).toEqual([95_239, 90_000]);
    // Near the member's side of the tariff only the bonus makes up for energy that may not be needed.
    const share = (i: number) => (i % 5 < 2 ? 0.5 : 1);
    const dear = { ...MARKET, expectedMicroEurPerKwh: 108_000 };
    const ordered = (bonusBps: number) =>
      gained(seen(share), 100_000).order(2, DEFICIT, { ...dear, bonusBps }).energyWh;
    expect(ordered(11_000)).toBeGreaterThan(ordered(10_000));
  });

  it('is point sizing where deviations cost nothing', () => {
    const flat = { buyMicroEurPerKwh: 0, sellMicroEurPerKwh: 0 };
    const order = seen(() => 0).order(1, DEFICIT, { ...MARKET, tariff: flat, own: flat });
    expect(order).toEqual({ energyWh: 1000, limitMicroEurPerKwh: 110_000 });
  });

  it('gives whole numbers, and a limit that is no worse than the strategy asked for', async () => {
    const wh = fc.integer({ min: -6000, max: 6000 });
    const price = fc.integer({ min: -50_000, max: 400_000 });
    await fc.assert(
      fc.property(
        fc.array(fc.tuple(wh, wh, fc.nat(6000)), { maxLength: 30 }),
        fc.record({
          ...{ low: price, width: fc.nat(200_000), penalty: fc.nat(40_000), leg: fc.nat(9000) },
          bonusBps: fc.integer({ min: 10_000, max: 20_000 }),
        }),
        price,
        price,
        (steps, { low, width, penalty, leg, bonusBps }, expectedMicroEurPerKwh, limitMicroEurPerKwh) => {
          const tariff = { buyMicroEurPerKwh: low + width, sellMicroEurPerKwh: low };
          const own = { ...tariff, buyMicroEurPerKwh: low + width + penalty };
          const prices = { expectedMicroEurPerKwh, limitMicroEurPerKwh };
          const market = { tariff, own, bonusBps, legMicroEurPerKwh: leg, ...prices };
          const sizing = createSizing('hedged');
          for (const [step, [imbalanceWh, cameWh, turnoverWh]] of steps.entries()) {
            const expected = { hour: step % 24, imbalanceWh, turnoverWh };
            const { energyWh, limitMicroEurPerKwh: limit } = sizing.order(step, expected, market);
            expect(Number.isSafeInteger(energyWh) && energyWh >= 0).toBe(true);
            expect(Number.isSafeInteger(limit)).toBe(true);
            if (imbalanceWh > 0) expect(limit).toBeLessThanOrEqual(limitMicroEurPerKwh);
            else expect(limit).toBeGreaterThanOrEqual(limitMicroEurPerKwh);
            sizing.learn(expected, cameWh);
            const [importWh, exportWh] = [Math.max(0, cameWh), Math.max(0, -cameWh)];
            const agreed =
              imbalanceWh > 0 ? { boughtWh: energyWh, soldWh: 0 } : { boughtWh: 0, soldWh: energyWh };
            sizing.settle({ step, ...agreed, importWh, exportWh }, step % 2 === 0 ? limit : null);
          }
        },
      ),
    );
  });
});
