import { describe, expect, it } from 'vitest';
import { HOUR_MS } from '../../platform/util/time.ts';
import type { ExpectedStep } from './forecast-errors.ts';
import { warmUp } from './warm-up.ts';

const NO_BATTERY = { capacityWh: 0, powerW: 0, efficiencyBps: 9000 };

/** Replays loads with a persistence forecast; returns each realised energy with its forecast. */
function rehearsed(loadsWh: readonly number[], battery = NO_BATTERY) {
  const lessons: { expected: ExpectedStep; realisedWh: number }[] = [];
  let lastWh = 0;
  const forecast = {
    learn(_: number, { loadWh }: { loadWh: number }) {
      lastWh = loadWh;
    },
    forecast: () => ({ loadWh: lastWh, pvWh: 0 }),
  };
  warmUp(
    {
      ...{ battery, durationMs: HOUR_MS, forecast },
      hourOf: (step) => step + 100,
      learn: (expected, realisedWh) => lessons.push({ expected, realisedWh }),
    },
    loadsWh.map((loadWh, i) => ({ step: i - loadsWh.length, loadWh, pvWh: 0 })),
  );
  return { lessons, lastWh };
}

describe('a rehearsal', () => {
  it('forecasts each step before the previous one ends, and learns the realised energy', () => {
    const { lessons, lastWh } = rehearsed([100, 200, 300, 400]);
    expect(lessons).toEqual([
      { expected: { hour: 97, imbalanceWh: 0, turnoverWh: 0 }, realisedWh: 200 },
      { expected: { hour: 98, imbalanceWh: 100, turnoverWh: 100 }, realisedWh: 300 },
      { expected: { hour: 99, imbalanceWh: 200, turnoverWh: 200 }, realisedWh: 400 },
    ]);
    expect(lastWh).toBe(400);
  });

  it('learns nothing without history', () => {
    expect(rehearsed([]).lessons).toEqual([]);
    expect(rehearsed([100]).lessons).toEqual([]);
  });
});
