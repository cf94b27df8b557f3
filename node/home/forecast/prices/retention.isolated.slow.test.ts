import { expect, it, vi } from 'vitest';
import { createSyntheticYear } from '../../../inputs/feeds/synthetic-year.ts';
import { HOUR_MS } from '../../../platform/util/time.ts';
import { createPriceForecaster } from './forecaster.ts';
import { createLiveTable, type LiveTable } from './live-table.ts';
import { historyDays, LIVE_OPTIONS } from './model.ts';

vi.mock('./live-table.ts', { spy: true });
vi.mock('./model.ts', { spy: true });

const year = createSyntheticYear(5n);
const fitted = [
  { ...LIVE_OPTIONS[0]!, ridgeWindows: [60], lassoWindows: [], kernelWindows: [40], expertWindows: [50] },
];

/** Forecasts at noon on the days around the first and the second deletion, and the most days that were held. */
function live(models: typeof fitted, firstDeletion: number) {
  const forecaster = createPriceForecaster({ models });
  const { table } = vi.mocked(createLiveTable).mock.results.at(-1)!.value as LiveTable;
  const days = [-1, 0, 1, 91].map((offset) => firstDeletion + offset);
  const forecasts = [];
  let heldDays = 0;
  for (let hour = 0; hour < (firstDeletion + 93) * 24; hour++) {
    const startUtcMs = Date.UTC(2024, 0, 1) + hour * HOUR_MS;
    forecaster.observe({ startUtcMs, lengthMs: HOUR_MS, priceMicroEurPerKwh: year.at(startUtcMs) });
    if (days.includes((hour - 12) / 24)) forecasts.push(forecaster.forecast());
    heldDays = Math.max(heldDays, table.periods.length);
  }
  return { forecasts, heldDays };
}

it.each([
  ['shipped', [], 182],
  ['fitted', fitted, 242],
])('holds a bounded history under %s weights, and forecasts as with all of it', (_, models, limit) => {
  const bounded = live(models, limit);
  vi.mocked(historyDays).mockReturnValue(Number.POSITIVE_INFINITY);
  const unbounded = live(models, limit);
  vi.mocked(historyDays).mockReset();
  expect(bounded.heldDays).toBeLessThanOrEqual(limit + 2);
  expect(unbounded.heldDays).toBeGreaterThan(limit + 90);
  expect(bounded.forecasts).toEqual(unbounded.forecasts);
});
