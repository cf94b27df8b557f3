import { describe, expect, it } from 'vitest';
import type { HomeEnergy } from '../../agent/home-forecast.ts';
import { HOUR_MS } from '../../util/time.ts';
import { createBatteryControl, NODE_BATTERY, type StudyBattery } from './battery-control.ts';

const SURPLUS = { loadWh: 0, pvWh: 4000 };
const DEFICIT = { loadWh: 300, pvWh: 0 };

/** A home of 1 kWh, charged with 500 W at most, that knows its steps. */
function controlOf(change: Partial<StudyBattery>, steps: readonly HomeEnergy[]) {
  return createBatteryControl({
    batteryWh: 1000,
    durationMs: HOUR_MS,
    battery: { ...NODE_BATTERY, ...change },
    forecast: { learn: () => {}, forecast: (step) => steps[Math.min(step, steps.length - 1)]! },
  });
}

describe('the battery of a study', () => {
  it('takes two hours and loses a tenth, or takes one step, or loses nothing', () => {
    const charged = (change: Partial<StudyBattery>) => controlOf(change, [SURPLUS]).deliver(0, SURPLUS);
    expect(charged({})).toMatchObject({ storedWh: 450, gridExportWh: 3500, lossWh: 50 });
    expect(charged({ efficiencyBps: 10_000 })).toMatchObject({
      storedWh: 500,
      gridExportWh: 3500,
      lossWh: 0,
    });
    expect(charged({ isPowerLimited: false })).toMatchObject({ storedWh: 1000, gridExportWh: 2889 });
    const seed = { efficiencyBps: 10_000, isPowerLimited: false };
    expect(charged(seed)).toMatchObject({ storedWh: 1000, gridExportWh: 3000, lossWh: 0 });
  });

  it('is kept for dearer steps by a plan, and never by the greedy rule', () => {
    const steps = [SURPLUS, DEFICIT, DEFICIT];
    const prices = [100_000, 400_000].map((price) => ({
      buyMicroEurPerKwh: price,
      sellMicroEurPerKwh: price - 50_000,
    }));
    const lived = (dispatcher: StudyBattery['dispatcher']) => {
      const control = controlOf({ dispatcher }, steps);
      control.deliver(0, SURPLUS);
      control.plan(1, prices);
      const expected = control.expected(1);
      const { gridImportWh } = control.deliver(1, DEFICIT);
      return { expected, gridImportWh, laterWh: control.deliver(2, DEFICIT).gridImportWh };
    };
    // 450 Wh are stored: at the dearer price all of the later deficit comes from them.
    const planned = lived('look-ahead');
    expect(planned).toMatchObject({ gridImportWh: 150, laterWh: 0 });
    expect(planned.expected).toEqual({ imbalanceWh: 150, turnoverWh: 300 });
    const greedy = lived('greedy');
    expect(greedy).toMatchObject({ gridImportWh: 0, laterWh: 150 });
    expect(greedy.expected).toEqual({ imbalanceWh: 0, turnoverWh: 300 });
  });
});
