import { describe, expect, it } from 'vitest';
import { ASK, BID } from '../../../chain/market/clearing/interface.ts';
import { reliabilityBps } from './reliability.ts';
import { reservationPrice, riskMargin, scarcityPrice } from './reservation.ts';

const TARIFF = { sellMicroEurPerKwh: 80_000, buyMicroEurPerKwh: 300_000 };

describe('reservationPrice', () => {
  const margin = riskMargin(TARIFF);
  const price = (side: typeof ASK | typeof BID, limit: number, expected: number) =>
    reservationPrice({
      side,
      limitMicroEurPerKwh: limit,
      expectedMicroEurPerKwh: expected,
      tariff: TARIFF,
      marginMicroEurPerKwh: margin,
    });

  it('is a quarter of the spread away from the better of auction and tariff', () => {
    expect(margin).toBe(55_000);
    expect(price(ASK, 0, 190_000)).toBe(135_000);
    expect(price(ASK, 0, 70_000)).toBe(25_000);
    expect(price(BID, 400_000, 190_000)).toBe(245_000);
    expect(price(BID, 400_000, 310_000)).toBe(355_000);
  });

  it('never goes beyond the limit', () => {
    expect(price(ASK, 135_000, 190_000)).toBe(135_000);
    expect(price(ASK, 135_001, 190_000)).toBe(135_001);
    expect(price(BID, 245_000, 190_000)).toBe(245_000);
    expect(price(BID, 244_999, 190_000)).toBe(244_999);
  });

  it('has no margin where the tariff has no spread', () => {
    expect(riskMargin({ sellMicroEurPerKwh: 5, buyMicroEurPerKwh: 5 })).toBe(0);
    expect(riskMargin({ sellMicroEurPerKwh: 5, buyMicroEurPerKwh: 4 })).toBe(0);
  });
});

describe('scarcityPrice', () => {
  const price = (demandWh: number, supplyWh: number, marginMicroEurPerKwh = 55_000) =>
    scarcityPrice({
      expectedMicroEurPerKwh: 190_000,
      tariff: TARIFF,
      slackMicroEurPerKwh: 0,
      marginMicroEurPerKwh,
      demandWh,
      supplyWh,
    });

  it('is unchanged when both sides announce equal energy, or one side none', () => {
    expect([price(500, 500), price(0, 500), price(500, 0)]).toEqual([190_000, 190_000, 190_000]);
  });

  it('moves to where the announced curves meet', () => {
    // (2 x 300 000 + 1 x 80 000) / 3 and the reverse.
    expect(price(1_000, 500)).toBe(226_667);
    expect(price(500, 1_000)).toBe(153_333);
  });

  it('moves by the margin at most', () => {
    expect(price(1_000, 1)).toBe(245_000);
    expect(price(1, 1_000)).toBe(135_000);
    expect(price(1_000, 1, 500_000)).toBeLessThanOrEqual(300_000);
  });
});

describe('reliabilityBps', () => {
  it('is full for newcomers and falls with undelivered energy', () => {
    expect(reliabilityBps({ contractedWh: 0, deliveredWh: 0 })).toBe(10_000);
    expect(reliabilityBps({ contractedWh: 2_000, deliveredWh: 0 })).toBe(5_000);
    expect(reliabilityBps({ contractedWh: 18_000, deliveredWh: 8_000 })).toBe(5_000);
    expect(reliabilityBps({ contractedWh: 18_000, deliveredWh: 18_000 })).toBe(10_000);
  });

  it('gives no credit for over-delivery or negative amounts', () => {
    expect(reliabilityBps({ contractedWh: 1_000, deliveredWh: 9_000 })).toBe(10_000);
    expect(reliabilityBps({ contractedWh: -5, deliveredWh: -5 })).toBe(10_000);
  });
});
