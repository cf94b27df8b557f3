import { describe, expect, it } from 'vitest';
import { HOUR_MS } from '../../../platform/util/time.ts';
import { computeUsual, createWindow, isWeekend, ringLength, rowAt, type Window } from './window.ts';

/** Monday 13 January 2025, 00:00 in Turin. */
const MONDAY_MS = Date.parse('2025-01-12T23:00:00Z');
const calendar = { calendarStartMs: MONDAY_MS, stepNominalMs: HOUR_MS };
const windowOf = (change: object = {}): Window =>
  createWindow(calendar, {
    windowDays: 3,
    dayDecayBps: 5000,
    otherKindBps: 1000,
    priorBps: 0,
    ...change,
  });
const DAY = 24;

describe('the kind of a day', () => {
  it('changes at midnight of central European winter time', () => {
    const saturday = 5 * DAY;
    expect(
      [saturday - 1, saturday, saturday + 47, saturday + 48].map((step) => isWeekend(calendar, step)),
    ).toEqual([false, true, true, false]);
  });
});

describe('the usual value', () => {
  it('weighs the days of the window, the newest most', () => {
    // Wednesday to Friday predict the next day, with day kinds ignored: weights 10 000, 5000, 2500.
    const series = (step: number) => ({ [2 * DAY]: 40, [3 * DAY]: 60, [4 * DAY]: 100 })[step] ?? null;
    const usual = computeUsual(windowOf({ otherKindBps: 10_000 }), series, {
      step: 5 * DAY,
      newest: 4 * DAY,
      prior: 0,
    });
    expect(usual).toBe(Math.floor((100 * 10_000 + 60 * 5000 + 40 * 2500) / 17_500));
  });

  it('gives less weight to days of the other kind', () => {
    const series = (step: number) => (step === 4 * DAY ? 100 : step === 3 * DAY ? 60 : null);
    // Saturday: both days are workdays, so both weights shrink alike.
    const saturday = computeUsual(windowOf(), series, { step: 5 * DAY, newest: 4 * DAY, prior: 0 });
    expect(saturday).toBe(Math.floor((100 * 1000 + 60 * 500) / 1500));
    // Monday's most recent day is Sunday, which is a different day type.
    const weekend = (step: number) => (step === 6 * DAY ? 10 : step === 4 * DAY ? 100 : null);
    const monday = computeUsual(windowOf(), weekend, { step: 7 * DAY, newest: 6 * DAY, prior: 0 });
    expect(monday).toBe(Math.floor((10 * 1000 + 100 * 2500) / 3500));
  });

  it('starts at the latest known day', () => {
    const asked: number[] = [];
    const series = (step: number) => {
      asked.push(step);
      return 1;
    };
    const steps = (step: number, newest: number) => {
      asked.length = 0;
      computeUsual(windowOf(), series, { step, newest, prior: 0 });
      return [...asked];
    };
    expect(steps(100, 76)).toEqual([76, 52, 28]);
    expect(steps(100, 75)).toEqual([52, 28, 4]);
    expect(steps(30, 29)).toEqual([6]);
  });

  it('is the prior without data, and is pulled toward the prior by its weight', () => {
    const nothing = () => null;
    expect(computeUsual(windowOf({ priorBps: 1 }), nothing, { step: 50, newest: 49, prior: -7 })).toBe(-7);
    const hundred = (step: number) => (step === 26 ? 100 : null);
    const at = { step: 50, newest: 49, prior: 0 };
    expect(computeUsual(windowOf({ priorBps: 10_000 }), hundred, at)).toBe(50);
    expect(computeUsual(windowOf({ priorBps: 1 }), hundred, at)).toBe(99);
  });
});

describe('the ring of rows', () => {
  it('holds the window and a day', () => {
    expect(ringLength({ stepNominalMs: HOUR_MS }, 14)).toBe(360);
    expect(ringLength({ stepNominalMs: HOUR_MS / 4 }, 14)).toBe(1440);
  });

  it('returns a row only for its exact step', () => {
    const row = {
      observedMicroEurPerKwh: 0,
      temperatureCentiC: 0,
      priceMicroEurPerKwh: 0,
      shareBps: 0,
      demandWh: 0,
    };
    const rows = [
      { ...row, stepPlus1: 73 },
      { ...row, stepPlus1: 0 },
    ];
    expect(rowAt(rows, 72, 72)).toBe(rows[0]);
    expect(rowAt(rows, 72, 0)).toBeNull();
    expect(rowAt(rows, 72, 1)).toBeNull();
    expect(rowAt(rows, 72, 2)).toBeNull();
    expect(rowAt(rows, 72, -1)).toBeNull();
  });
});
