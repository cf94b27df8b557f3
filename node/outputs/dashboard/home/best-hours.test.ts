import { expect, it } from 'vitest';
import { bestHours } from './best-hours.ts';

const HOUR_MS = 3_600_000;
const day = (priceAt: (hour: number) => number) =>
  Array.from({ length: 96 }, (_, i) => ({ startMs: (i * HOUR_MS) / 4, perKwh: priceAt(Math.floor(i / 4)) }));

it('names the whole cheap period, and ignores a shorter dip', () => {
  const prices = day((hour) =>
    hour === 3 ? 0.1 : hour >= 10 && hour < 15 ? 0.125 : hour >= 22 ? 0.5 : 0.25,
  );
  expect(bestHours(prices)).toEqual({
    cheapest: { fromMs: 10 * HOUR_MS, untilMs: 15 * HOUR_MS, perKwh: 0.125 },
    highestPerKwh: 0.5,
  });
});

it('recommends no hours under a flat price or without a forecast', () => {
  expect(bestHours(day(() => 0.25))).toEqual({ flatPerKwh: 0.25 });
  expect(bestHours(day(() => 0))).toEqual({ flatPerKwh: 0 });
  expect(bestHours([])).toBeNull();
});
