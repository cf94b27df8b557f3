import { describe, expect, it } from 'vitest';
import { bonusCoverage, manipulationGain, priceErrors, tamperDetection } from './quality-kpis.ts';

it('bonus coverage is the paid share of promised bonuses', () => {
  expect(bonusCoverage({ paidNanoEur: 30n, promisedNanoEur: 40n })).toBe(0.75);
  expect(bonusCoverage({ paidNanoEur: 40n, promisedNanoEur: 40n })).toBe(1);
  expect(bonusCoverage({ paidNanoEur: 0n, promisedNanoEur: 0n })).toBeNull();
});

it('the manipulation gain is the maximum over members with a truthful surplus', () => {
  const response = (honestNanoEur: bigint, bestNanoEur: bigint) => ({ honestNanoEur, bestNanoEur });
  expect(manipulationGain([response(100n, 110n), response(200n, 250n), response(0n, 999n)])).toBe(0.25);
  expect(manipulationGain([response(100n, 100n)])).toBe(0);
  expect(manipulationGain([response(0n, 5n)])).toBeNull();
});

describe('errors of price forecasts', () => {
  const pair = (realised: number, forecast: number, naive: number) => ({
    realisedMicroEurPerKwh: realised,
    forecastMicroEurPerKwh: forecast,
    naiveMicroEurPerKwh: naive,
    quantiles: [
      { level: 0.1, priceMicroEurPerKwh: forecast - 10 },
      { level: 0.9, priceMicroEurPerKwh: forecast + 10 },
    ],
  });

  it('match values computed by hand', () => {
    const { mae, rmse, rMae, pinball } = priceErrors([pair(100, 97, 90), pair(110, 114, 120)]);
    expect(mae).toBe(3.5);
    expect(rmse).toBe(Math.sqrt((9 + 16) / 2));
    expect(rMae).toBe(0.35);
    // Misses of 13 and -7 at 100, of 6 and -14 at 110: 0.1 x 13, 0.1 x 7, 0.1 x 6, 0.1 x 14.
    expect(pinball).toBeCloseTo((1.3 + 0.7 + 0.6 + 1.4) / 4, 12);
  });

  it('are undefined without forecasts, without quantiles, or where the naive one is right', () => {
    expect(priceErrors([])).toEqual({ mae: null, rmse: null, rMae: null, pinball: null });
    const exact = { ...pair(100, 97, 100), quantiles: [] };
    expect(priceErrors([exact])).toEqual({ mae: 3, rmse: 3, rMae: null, pinball: null });
  });
});

it('detection is the share of injected faults that were found', () => {
  const audit = { planted: 4, detected: 3, proofBytes: 1449, checkMs: 2 };
  expect(tamperDetection(audit)).toBe(0.75);
  expect(tamperDetection({ ...audit, planted: 0, detected: 0 })).toBeNull();
  expect(() => tamperDetection({ ...audit, detected: 5 })).toThrow('planted');
});
