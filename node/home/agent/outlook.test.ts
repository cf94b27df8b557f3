import { describe, expect, it } from 'vitest';
import { createTestGenesis } from '../../chain/market/testing/helpers.ts';
import { calendarMs, deliveryStartMs } from '../../chain/market/windows.ts';
import { HOUR_MS } from '../../platform/util/time.ts';
import { createOutlook } from './outlook.ts';
import { viewAt } from './testing/view.ts';

const hourOf = (utcMs: number) => Math.floor(utcMs / HOUR_MS) % 24;
/** Expensive evenings, EUR/MWh, and warm afternoons. */
const usual = {
  priceEurPerMwh: (utcMs: number) => (hourOf(utcMs) >= 17 ? 200 : 100),
  temperatureCentiC: (utcMs: number) => (hourOf(utcMs) >= 12 ? 2500 : 1500),
};

function outlookOf(stepNominalMs = HOUR_MS) {
  const genesis = createTestGenesis({ params: { stepNominalMs } });
  const outlook = createOutlook({ genesis, usual });
  const hour = (step: number) => hourOf(calendarMs(genesis, step));
  /** The chain during the delivery of `step`, with the reported observations. */
  const show = (step: number, reports: readonly (readonly [number, number])[] = [], change = {}) =>
    outlook.observe(viewAt(deliveryStartMs(genesis, step), { references: new Map(reports), ...change }));
  return { outlook, hour, show };
}

describe('an outlook', () => {
  it('starts from the typical price, then extrapolates the last one along the daily profile', () => {
    const { outlook, hour, show } = outlookOf();
    const evening = Array.from({ length: 24 }, (_, step) => step).find((step) => hour(step) === 20)!;
    const noon = evening + 16;
    expect(outlook.wholesaleMicroEurPerKwh(evening)).toBe(200_000);
    show(noon, [], { wholesaleMicroEurPerKwh: 80_000 });
    expect(outlook.wholesaleMicroEurPerKwh(noon)).toBe(80_000);
    expect(outlook.wholesaleMicroEurPerKwh(evening + 24)).toBe(160_000);
  });

  it.each([300_000, 900_000, HOUR_MS])(
    'returns reported prices, then repeats the pattern of earlier days: %i ms',
    (stepMs) => {
      const { outlook, hour, show } = outlookOf(stepMs);
      const perDay = (24 * HOUR_MS) / stepMs;
      const price = (step: number) => (hour(step) >= 8 ? 300_000 : 50_000);
      const last = 10 * perDay - 1;
      for (let step = 0; step <= last; step++) show(step - 1, [[step, price(step)]]);
      expect(outlook.wholesaleMicroEurPerKwh(last)).toBe(price(last));
      for (const hours of [2, 14, 20, 26]) {
        const step = last + (hours * HOUR_MS) / stepMs;
        const missed = Math.abs(outlook.wholesaleMicroEurPerKwh(step) - price(step));
        expect(missed, `${hours} hours ahead`).toBeLessThan(100_000);
      }
    },
  );

  it('still forecasts after months without reports', () => {
    const { outlook, show } = outlookOf();
    show(0, [[1, 100_000]]);
    show(2000, [[2001, 444_000]]);
    expect(outlook.wholesaleMicroEurPerKwh(2001)).toBe(444_000);
    expect(outlook.wholesaleMicroEurPerKwh(2002)).toBeGreaterThan(200_000);
  });

  it('extrapolates the last temperature along the daily profile', () => {
    const { outlook, hour, show } = outlookOf();
    const afternoon = Array.from({ length: 24 }, (_, step) => step).find((step) => hour(step) === 14)!;
    expect(outlook.temperatureCentiC(afternoon)).toBe(2500);
    show(afternoon, [], { temperatureCentiC: 3000 });
    expect(outlook.temperatureCentiC(afternoon + 1)).toBe(3000);
    expect(outlook.temperatureCentiC(afternoon + 14)).toBe(2000);
  });
});
