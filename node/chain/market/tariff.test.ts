import { describe, expect, it } from 'vitest';
import { NO_TARIFF } from '../protocol/presets/seed-policy.ts';
import type { Tariff } from '../protocol/types.ts';
import { retailMicroEurPerKwh, stepPrices } from './tariff.ts';
import { createTestGenesis, TEST_POLICY } from './testing/helpers.ts';

const MONDAY = 1;
const WORKDAYS = 31;
const WEEKEND = 96;
const EVERY_DAY = 127;
const DAY = 1440;

/** Peak: working days 8 to 19. Shoulder: working days 7 to 8 and 19 to 23, and Saturdays 7 to 23. */
const BANDS: Tariff['bands'] = [
  { weekdays: WORKDAYS, fromMinute: 480, untilMinute: 1140, energyMicroEurPerKwh: 300_000 },
  { weekdays: WORKDAYS | 32, fromMinute: 420, untilMinute: 1380, energyMicroEurPerKwh: 200_000 },
  { weekdays: EVERY_DAY, fromMinute: 0, untilMinute: DAY, energyMicroEurPerKwh: 100_000 },
];

/** The aggregator's prices of the step that begins at an instant, UTC. */
function pricesAt(utc: string, tariff: Partial<Tariff>, stepNominalMs = 3_600_000, step = 5) {
  const calendarStartMs = Date.parse(utc) - step * stepNominalMs;
  const genesis = createTestGenesis({ members: 1, miners: 1, params: { calendarStartMs, stepNominalMs } });
  const policy = { ...TEST_POLICY, tariff: { ...NO_TARIFF, ...tariff } };
  return stepPrices(genesis, policy, { step, wholesaleMicroEurPerKwh: 115_000 });
}
const energyAt = (utc: string, bands = BANDS, stepNominalMs?: number) =>
  pricesAt(utc, { bands }, stepNominalMs).buyMicroEurPerKwh;

describe('the bands of a tariff', () => {
  it('match the start of a step in local time; the first match wins', () => {
    // Wednesday 2025-01-15, UTC+1.
    expect(energyAt('2025-01-15T05:45:00Z')).toBe(100_000);
    expect(energyAt('2025-01-15T06:00:00Z')).toBe(200_000);
    expect(energyAt('2025-01-15T06:59:59Z')).toBe(200_000);
    expect(energyAt('2025-01-15T07:00:00Z')).toBe(300_000);
    expect(energyAt('2025-01-15T17:59:00Z')).toBe(300_000);
    expect(energyAt('2025-01-15T18:00:00Z')).toBe(200_000);
    expect(energyAt('2025-01-15T21:59:00Z')).toBe(200_000);
    expect(energyAt('2025-01-15T22:00:00Z')).toBe(100_000);
  });

  it('distinguish the days of the week', () => {
    // Noon of Friday, Saturday, Sunday and Monday.
    const noons = ['17', '18', '19', '20'].map((day) => energyAt(`2025-01-${day}T11:00:00Z`));
    expect(noons).toEqual([300_000, 200_000, 100_000, 300_000]);
    const days = [1, 2, 4, 8, 16, 32, 64].map((weekdays, i) =>
      energyAt(`2025-01-${13 + i}T11:00:00Z`, [
        { weekdays, fromMinute: 0, untilMinute: DAY, energyMicroEurPerKwh: 5 },
        { weekdays: EVERY_DAY, fromMinute: 0, untilMinute: DAY, energyMicroEurPerKwh: 7 },
      ]),
    );
    expect(days).toEqual([5, 5, 5, 5, 5, 5, 5]);
  });

  it('start a day at local midnight, not at UTC midnight', () => {
    const bands = [
      { weekdays: WEEKEND, fromMinute: 0, untilMinute: DAY, energyMicroEurPerKwh: 5 },
      { weekdays: MONDAY, fromMinute: 0, untilMinute: DAY, energyMicroEurPerKwh: 7 },
      { weekdays: EVERY_DAY, fromMinute: 0, untilMinute: DAY, energyMicroEurPerKwh: 9 },
    ];
    expect(energyAt('2025-01-17T22:59:59Z', bands)).toBe(9);
    expect(energyAt('2025-01-17T23:00:00Z', bands)).toBe(5);
    expect(energyAt('2025-01-19T22:59:59Z', bands)).toBe(5);
    expect(energyAt('2025-01-19T23:00:00Z', bands)).toBe(7);
    expect(energyAt('2025-07-20T21:59:59Z', bands)).toBe(5);
    expect(energyAt('2025-07-20T22:00:00Z', bands)).toBe(7);
  });

  it('follow daylight saving changes', () => {
    // Sunday 2025-03-30: 02:00 becomes 03:00 at 01:00 UTC. Sunday 2025-10-26: 03:00 becomes 02:00 at 01:00 UTC.
    const night = [
      { weekdays: EVERY_DAY, fromMinute: 120, untilMinute: 180, energyMicroEurPerKwh: 5 },
      { weekdays: EVERY_DAY, fromMinute: 0, untilMinute: DAY, energyMicroEurPerKwh: 9 },
    ];
    const hours = ['00:00', '00:59', '01:00', '02:00'];
    const on = (day: string) => hours.map((hour) => energyAt(`2025-${day}T${hour}:00Z`, night));
    expect(on('03-29')).toEqual([9, 9, 5, 9]);
    // The hour from 2 to 3 does not exist.
    expect(on('03-30')).toEqual([9, 9, 9, 9]);
    // It occurs twice.
    expect(on('10-26')).toEqual([5, 5, 5, 9]);
    expect(on('10-27')).toEqual([9, 9, 5, 9]);
  });

  it('of a quarter-hour step are chosen by its start', () => {
    expect(energyAt('2025-01-15T06:45:00Z', BANDS, 900_000)).toBe(200_000);
    expect(energyAt('2025-01-15T07:00:00Z', BANDS, 900_000)).toBe(300_000);
  });

  it('fall back to the most expensive where none matches', () => {
    const gaps = [
      { weekdays: MONDAY, fromMinute: 0, untilMinute: 60, energyMicroEurPerKwh: 5 },
      { weekdays: MONDAY, fromMinute: 60, untilMinute: 120, energyMicroEurPerKwh: 8 },
      { weekdays: MONDAY, fromMinute: 120, untilMinute: 180, energyMicroEurPerKwh: 6 },
    ];
    expect(energyAt('2025-01-12T23:00:00Z', gaps)).toBe(5);
    expect(energyAt('2025-01-13T02:00:00Z', gaps)).toBe(8);
    expect(energyAt('2025-01-14T11:00:00Z', gaps)).toBe(8);
  });
});

describe('the aggregator’s price', () => {
  it('is energy, network charge and levies with VAT on all of it, rounded up', () => {
    const of = (vatBps: number, energy: number) =>
      retailMicroEurPerKwh(
        { ...NO_TARIFF, networkMicroEurPerKwh: 10, leviesMicroEurPerKwh: 1, vatBps },
        energy,
      );
    expect(of(0, 89)).toBe(100);
    expect(of(1000, 89)).toBe(110);
    expect(of(1000, 90)).toBe(112);
    expect(of(1, 89)).toBe(101);
    expect(of(10_000, 89)).toBe(200);
  });

  it('to sellers is the feed-in, whatever the hour and the wholesale price', () => {
    const tariff = { bands: BANDS, feedInMicroEurPerKwh: 60_000, vatBps: 2200 };
    for (const utc of ['2025-01-15T11:00:00Z', '2025-01-19T02:00:00Z']) {
      expect(pricesAt(utc, tariff).sellMicroEurPerKwh).toBe(60_000);
    }
  });

  it('follows the reference price without bands, regardless of the other tariff terms', () => {
    const tariff = { networkMicroEurPerKwh: 7, vatBps: 2200, feedInMicroEurPerKwh: 9 };
    expect(pricesAt('2025-01-15T11:00:00Z', tariff)).toEqual({
      buyMicroEurPerKwh: 120_750,
      sellMicroEurPerKwh: 109_250,
    });
  });
});
