import { describe, expect, it } from 'vitest';
import { checkSchedule, scheduleOf } from './schedule.ts';

function startOf(timeZone: string, start?: string): string {
  const clock = { timeZone, stepMinutes: 60 } as const;
  const schedule = scheduleOf({ start, sealedOrders: false }, clock, Date.parse('2027-10-29T10:07:13Z'));
  checkSchedule(schedule, clock);
  return new Date(schedule.calendarStartMs).toISOString().slice(0, 16);
}

describe('the start of billing', () => {
  it.each([
    ['Europe/Dublin', undefined, '2027-10-30T23:00'],
    ['Europe/Dublin', '2027-11-01', '2027-11-01T00:00'],
    ['Europe/Dublin', '2027-10-29 13:00', '2027-10-29T12:00'],
    ['Asia/Kolkata', undefined, '2027-10-30T18:30'],
    ['America/Los_Angeles', '2027-12-01T06:00', '2027-12-01T14:00'],
  ])('in %s, given %s, is %s UTC', (zone, start, expected) => {
    expect(startOf(zone, start)).toBe(expected);
  });

  it.each([
    ['2027-10-29T12:00', 'too early'],
    ['2028-01-01', 'too far ahead'],
    ['2027-11-01T10:15', 'not a multiple of 60 minutes'],
    ['2027-10-31T01:00', 'skips or repeats'],
    ['2027-11-31', '2027-11-31'],
    ['01/11/2027', 'invalid --start'],
  ])('cannot be %s', (start, message) => {
    expect(() => startOf('Europe/Dublin', start)).toThrow(message);
  });
});
