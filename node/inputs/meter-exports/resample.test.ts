import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { HOUR_MS, MINUTE_MS } from '../../platform/util/time.ts';
import { commonPeriod, resample } from './resample.ts';
import { seriesOf, totalWh } from './series.ts';

const regular = (values: readonly (number | null)[], lengthMs = HOUR_MS, fromMs = 0) =>
  seriesOf(
    values.flatMap((wh, i) =>
      wh === null ? [] : [{ startMs: fromMs + i * lengthMs, endMs: fromMs + (i + 1) * lengthMs, wh }],
    ),
  );

describe('resample', () => {
  it('conserves whole Wh for any resolution, offset and gaps', async () => {
    const lengths = fc.integer({ min: 1, max: 90 }).map((minutes) => minutes * MINUTE_MS);
    const property = fc.property(
      fc.array(fc.option(fc.nat(1e6))),
      lengths,
      lengths,
      lengths,
      (rest, lengthMs, stepMs, fromMs) => {
        const values = [7, ...rest];
        const steps = Math.ceil((fromMs + values.length * lengthMs) / stepMs);
        const result = resample(regular(values, lengthMs, fromMs), { startMs: 0, stepMs, steps });
        expect(totalWh(result) - result.filledWh).toBe(
          values.reduce<number>((sum, wh) => sum + (wh ?? 0), 0),
        );
        expect(result.wh.every((wh) => Number.isInteger(wh) && wh >= 0)).toBe(true);
      },
    );
    await fc.assert(property, { seed: 1 });
  });

  it('fills a gap from the same time of the nearest measured days', () => {
    const stepMs = 12 * HOUR_MS;
    const series = regular([10, 500, null, 600, null, 700, 30, null, 90], stepMs);
    const { wh, filled, filledWh } = resample(series, { startMs: 0, stepMs, steps: 9 });
    expect([...wh]).toEqual([10, 500, 20, 600, 20, 700, 30, 700, 90]);
    expect([filled.join(''), filledWh]).toEqual(['001010010', 740]);
  });

  it('fills the missing part of a step with the mean power if there is no other day', () => {
    const { wh } = resample(regular([10, null, 20, 30], HOUR_MS / 2), {
      startMs: 0,
      stepMs: HOUR_MS,
      steps: 2,
    });
    expect([...wh]).toEqual([30, 50]);
  });

  it('marks interpolated steps without adding energy', () => {
    const series = { ...regular([1, 2, 2]), interpolated: [{ startMs: HOUR_MS, endMs: 3 * HOUR_MS }] };
    const { filled, filledWh } = resample(series, { startMs: 0, stepMs: HOUR_MS, steps: 3 });
    expect([filled.join(''), filledWh]).toEqual(['011', 0]);
  });
});

it('commonPeriod keeps the whole steps that all series cover', () => {
  const a = { name: 'a', series: regular([1, 1, 1]) };
  const b = { name: 'b', series: regular([1, 1, 1], HOUR_MS, HOUR_MS / 2) };
  expect(commonPeriod([a, b], HOUR_MS)).toEqual({ startMs: HOUR_MS, stepMs: HOUR_MS, steps: 2 });
});
