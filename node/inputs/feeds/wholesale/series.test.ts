import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { MINUTE_MS } from '../../../platform/util/time.ts';
import { priceSeries } from './series.ts';

it('averages like a minute-by-minute sum, and gives no mean across a gap', async () => {
  const period = fc.record({
    gap: fc.constantFrom(0, 0, 0, 15),
    length: fc.constantFrom(15, 30, 60),
    price: fc.integer({ min: -20_000_000, max: 20_000_000 }),
  });
  const property = fc.property(
    fc.array(period, { minLength: 1 }),
    fc.nat(60),
    fc.integer({ min: 1, max: 120 }),
    (periods, from, count) => {
      const minutes: number[] = [];
      const prices = periods.map(({ gap, length, price }) => {
        minutes.push(...Array(gap).fill(Number.NaN), ...Array(length).fill(price));
        return {
          startUtcMs: (minutes.length - length) * MINUTE_MS,
          lengthMs: length * MINUTE_MS,
          priceMicroEurPerKwh: price,
        };
      });
      const sum = Array.from({ length: count }, (_, i) => minutes[from + i] ?? Number.NaN).reduce(
        (a, b) => a + b,
      );
      expect(priceSeries(prices).meanOver(from * MINUTE_MS, count * MINUTE_MS)).toBe(
        Number.isNaN(sum) ? null : Math.round(sum / count) || 0,
      );
    },
  );
  await fc.assert(property, { seed: 1, numRuns: 300 });
});
