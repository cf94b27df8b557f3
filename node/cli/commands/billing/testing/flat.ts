/** One flat's meter files and books, from June 2026. All values are invented: it uses 287.72 kWh, and 297.68 in July. */
import { expect } from 'vitest';
import { appendEntry } from '../../../../outputs/billing/books/journal.ts';
import { monthFromFiles } from '../../../../outputs/billing/from-files/month.ts';
import type { Estimate } from '../../../../outputs/billing/from-files/readings.ts';
import { prepareIssue } from '../../../../outputs/billing/invoices/issue.ts';
import { openBooks } from '../books.ts';
import { testLane } from './test-lane.ts';

/** From and until, in hours since the start of June. */
type Hours = [number, number];

export const JUNE = 720;
export const BOTH = 1464;
export const TRUE_WH = 287_720;
export const range = (from: number, until: number) =>
  Array.from({ length: until - from }, (_, i) => from + i);
const time = (hour: number) => new Date(Date.UTC(2026, 5, 1, hour)).toISOString();
export const kwh = (wh: number) => (wh / 1000).toFixed(3);
export const use = (hour: number) => 200 + ((hour * 37) % 11) * 40;
export const isIn = (hour: number, [from, until]: Hours) => hour >= from && hour < until;

export const writeRows = (
  headings: string,
  toCells: (hour: number) => unknown,
  [from, until]: Hours = [0, JUNE],
) => [`Start,${headings}`, ...range(from, until).map((hour) => `${time(hour)},${toCells(hour)}`)].join('\n');
export const writeImport = (toWh: (hour: number) => number) =>
  writeRows('Import (kWh)', (hour) => kwh(toWh(hour)));

/** The readings at the start of each hour. During the outage the portal repeats the last one. */
export function listReadings(flow = use, outage: Hours = [0, 0]): number[] {
  const readings = [5_000_000];
  for (const hour of range(0, BOTH)) readings.push(readings[hour]! + flow(hour));
  return readings.map((wh, hour) => (isIn(hour - 1, outage) ? readings[outage[0]]! : wh));
}

/** Rows with the reading at their end, and their value. */
export function writeBoth({
  outage = [0, 0] as Hours,
  blank = '0.000',
  flow = use,
  show = kwh as (wh: number, hour: number) => string,
  unit = ' (kWh)',
  hours = [0, JUNE] as Hours,
}) {
  const readings = listReadings(flow, outage);
  const rows = range(...hours).map((hour) =>
    [time(hour + 1), show(readings[hour + 1]!, hour), isIn(hour, outage) ? blank : kwh(flow(hour))].join(),
  );
  return [`End,Meter reading${unit},Import (kWh)`, ...rows].join('\n');
}

export function startJune(flat: string, member = {}, settings = {}) {
  const lane = testLane();
  lane.write('d/flat-2026-06.csv', flat);
  const community = lane.write(
    'community.json5',
    JSON.stringify({
      name: 'One',
      timeZone: 'UTC',
      stepMinutes: 60,
      readings: 'd',
      tariff: { buyPerKwh: 0.3, feedInPerKwh: 0.05 },
      billing: { model: 'community', issuer: { address: '1 Main Street' } },
      members: [{ name: 'Flat', meter: 'flat', ...member }],
      ...settings,
    }),
  );
  const open = () => openBooks({ community, json: false });

  function read(estimate?: Estimate, month = '2026-06') {
    const { totals, errors, missing, warnings } = monthFromFiles(open(), month, { estimate });
    return { wh: totals.members[0]!.importWh, stop: [...errors, ...missing].join('\n'), warnings, totals };
  }

  async function book(estimate?: Estimate, month = '2026-06') {
    const { totals, stop, wh } = read(estimate, month);
    expect(stop).toBe('');
    await appendEntry(open().books, prepareIssue(open(), totals).issue);
    return wh;
  }
  return { ...lane, open, read, book };
}

export const closesWith = (wh: number) => ({ wh, stop: '' });

/** Settings that apply these options to the flat's files. */
export const choose = (options: object) => ({ fileChoices: [{ files: 'flat-*.csv', ...options }] });
