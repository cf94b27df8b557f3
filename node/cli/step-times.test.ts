/** A step has one time of day on every screen, and each screen names the zone. */

import { beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { DEFAULT_LOCALE } from '../chain/protocol/locale.ts';
import { SAMPLE_READING } from '../daemon/rpc/schema/meters.ts';
import { calendar, clock, setCommunityLocale } from '../outputs/dashboard/format.ts';
import { timeline } from '../outputs/reports/html/charts.ts';
import type { ChartData } from '../outputs/reports/html/data.ts';
import { ask, readExample } from './testing/fake-node.ts';
import { enterSandbox } from './testing/sandbox.ts';

beforeEach(enterSandbox);

// On 30 March 2025, Rome goes from UTC+1 to UTC+2 at 01:00 UTC. A preset's node names no zone.
// On 5 October 2025, Adelaide goes from UTC+9:30 to UTC+10:30, at 16:30 UTC of the day before.
describe.each([
  ['2025-03-30T00:00Z', undefined, '2025-03-30', '01:00'],
  ['2025-03-30T01:00Z', undefined, '2025-03-30', '03:00'],
  ['2025-10-04T16:30Z', 'Australia/Adelaide', '2025-10-05', '03:00'],
])('the step at %s, on a node with the zone %s', (utc, timeZone, date, time) => {
  const calendarMs = Date.parse(utc);
  const locale = { timeZone: timeZone ?? 'Europe/Rome', currency: 'EUR' };

  const answers = {
    node_info: { timeZone, pricesPublishedUntilMs: calendarMs },
    market_getStep: { calendarMs },
    price_getHistory: { items: [{ ...readExample('price_getHistory').items[0], calendarMs }] },
    audit_list: { items: [{ ...readExample('audit_list').items[0], calendarMs }] },
    meters_list: {
      meters: [{ ...readExample('meters_list').meters[0], latest: { ...SAMPLE_READING, atMs: calendarMs } }],
    },
    prosumer_getStatement: {
      timeZone,
      lines: [{ ...readExample('prosumer_getStatement').lines[0], calendarMs }],
    },
  };

  it.each([
    'market step',
    'price history',
    'audit list',
    'meters list',
    'status',
    'prosumer statement --member p-0003',
    'prosumer statement --member p-0003 --format html',
  ])(`is at ${time} in "%s"`, async (command) => {
    const { out, err } = await ask(command, answers);

    expect(out, err).toContain(`${date} ${time}`);
    expect(out).toContain(locale.timeZone);
  });

  it(`is at ${time} in a report's charts`, () => {
    const { x } = timeline({ locale, steps: [{ startMs: calendarMs }] } as ChartData);

    expect(x).toEqual({ name: `time (${locale.timeZone})`, categories: [time.slice(1)] });
  });

  it(`is at ${time} on the dashboard, where a block of that instant is marked UTC`, () => {
    setCommunityLocale(locale);
    onTestFinished(() => setCommunityLocale(DEFAULT_LOCALE));

    expect(calendar(calendarMs)).toContain(time);
    expect(clock(calendarMs)).toBe(`${utc.slice(11, 16)}:00 UTC`);
  });
});
