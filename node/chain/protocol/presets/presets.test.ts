import { describe, expect, it } from 'vitest';
import { checkPolicy } from '../../market/regulator.ts';
import { stepPrices } from '../../market/tariff.ts';
import { createTestGenesis } from '../../market/testing/helpers.ts';
import { findPreset, PRESETS } from './presets.ts';

/** The pilot's purchase price at an instant, in microEUR/kWh. */
function buyAt(utc: string): number {
  const { params, policy } = findPreset('pilot-15min')!;
  const genesis = createTestGenesis({ params: { ...params, calendarStartMs: Date.parse(utc) } });
  return stepPrices(genesis, policy, { step: 0, wholesaleMicroEurPerKwh: 1 }).buyMicroEurPerKwh;
}

// (energy + 0.012 + 0.052) x 1.1
const [F1, F2, F3] = [235_400, 224_400, 196_900];

describe('presets', () => {
  it('have policies that the rules accept', () => {
    for (const { name, policy } of PRESETS) expect([name, checkPolicy(policy)]).toEqual([name, null]);
  });

  it('the pilot has three bands by weekday and local hour, to the minute', () => {
    // Monday 13 to Sunday 19 January 2025; local time is UTC+1.
    const monday = ['05:59', '06:00', '06:59', '07:00', '17:59', '18:00', '21:59', '22:00'];
    expect(monday.map((time) => buyAt(`2025-01-13T${time}:00Z`))).toEqual([F3, F2, F2, F1, F1, F2, F2, F3]);
    const saturday = ['05:59', '06:00', '12:00', '21:59', '22:00'];
    expect(saturday.map((time) => buyAt(`2025-01-18T${time}:00Z`))).toEqual([F3, F2, F2, F2, F3]);
    expect(['00:00', '12:00', '22:59'].map((time) => buyAt(`2025-01-19T${time}:00Z`))).toEqual([F3, F3, F3]);
    expect(buyAt('2025-01-17T12:00:00Z')).toBe(F1);
    expect(buyAt('2025-01-20T12:00:00Z')).toBe(F1);
  });

  it("the pilot's feed-in price is below its purchase price in every band", () => {
    const { tariff } = findPreset('pilot-15min')!.policy;
    expect(tariff.feedInMicroEurPerKwh).toBeLessThan(F3!);
    expect(tariff.vatBps).toBe(1000);
  });
});
