import { describe, expect, it } from 'vitest';
import { formatLocalTime, localDayStartUtcMs } from './local-time.ts';
import { isSameTimeZone, isTimeZone, offsetMsAt } from './time-zone.ts';
import { findZoneProblem, findZoneProblemIn } from './zone-names.ts';

const JANUARY = Date.UTC(2027, 0, 15);

describe('a new time zone', () => {
  it.each(['Europe/London', 'europe/kyiv', 'America/Port-au-Prince', 'UTC', 'CET', 'Etc/GMT-2', '-03:30'])(
    'may be %s',
    (name) => expect(findZoneProblem(name)).toBeNull(),
  );

  it.each([
    ['BST', 'write Europe/London or Asia/Dhaka; data stored with "BST" use Asia/Dhaka'],
    ['ist', expect.stringMatching(/^write Europe\/Dublin, Asia\/Jerusalem or Asia\/(Calcutta|Kolkata);/)],
    ['US/Pacific-New', expect.stringMatching(/^write America\/Los_Angeles;/)],
    ['Etc/GMT+01', expect.stringMatching(/^write \+01:00;/)],
    ['\u221201:00', expect.stringMatching(/^write -01:00;/)],
    ['Canada/East-Saskatchewan', expect.stringMatching(/^write America\/Regina;/)],
    ['SystemV/EST5', 'write a name such as Europe/Rome'],
    ['Mars+05', 'write a name such as Europe/Rome'],
    ['CEST', 'write Europe/Brussels'],
    ['new york', 'write America/New_York'],
    ['2020-01-01T00:00Z', 'write a name such as Europe/Rome'],
    ['', 'write a name such as Europe/Rome'],
  ])('may not be "%s"', (name, remedy) => {
    expect(findZoneProblem(name)).toEqual({
      problem: `"${name}" is not an IANA time zone or an offset`,
      remedy,
    });
  });

  it.each([
    ['EST', 'write America/New_York or America/Panama; data stored with "EST" use America/Panama'],
    ['mst', 'write America/Denver or America/Phoenix; data stored with "mst" use America/Phoenix'],
  ])('may not be "%s", although IANA has it', (name, remedy) => {
    expect(findZoneProblem(name)).toEqual({
      problem: `"${name}" names a time zone without summer time`,
      remedy,
    });
  });

  it('has three letters only if IANA has the name', () => {
    const letters = [...'ABCDEFGHIJKLMNOPQRSTUVWXYZ'];
    const endingInT = letters.flatMap((first) => letters.map((second) => `${first}${second}T`));
    const accepted = endingInT.filter((name) => isTimeZone(name) && findZoneProblem(name) === null);

    expect(accepted).toEqual(['CET', 'EET', 'GMT', 'HST', 'MET', 'UCT', 'WET']);
  });

  it('is found under any key of a time zone', () => {
    const file = { name: 'BST', timeZone: 'UTC', members: [{}, { load: { priceTimeZone: 'BST' } }] };

    expect(findZoneProblemIn(file).path).toEqual(['members', 1, 'load', 'priceTimeZone']);
    expect(findZoneProblemIn({ ...file, members: [] })).toBeNull();
  });
});

describe('a stored time zone', () => {
  it.each([
    ['BST', 6],
    ['IST', 5.5],
    ['pst', -8],
    ['EST', -5],
    ['MST', -7],
    ['Canada/East-Saskatchewan', -6],
    ['Etc/GMT+15', 15],
    ['Etc/GMT+01', 1],
    ['Etc/GMT+1', -1],
    ['-00:30', -0.5],
  ])('%s is %d hours ahead of UTC in January', (name, hours) => {
    expect(isTimeZone(name)).toBe(true);
    expect(offsetMsAt(JANUARY, name)).toBe(hours * 3_600_000);
  });

  it('keeps its days', () => {
    expect(localDayStartUtcMs('2027-01-01', 'BST')).toBe(Date.UTC(2026, 11, 31, 18));
    expect(formatLocalTime(JANUARY, 'BST')).toBe('2027-01-15 06:00');
  });

  it('is the same as the IANA zone that it means, and no other', () => {
    expect(['Asia/Dhaka', 'Europe/London', 'Mars'].map((name) => isSameTimeZone('BST', name))).toEqual([
      true,
      false,
      false,
    ]);
    expect(isSameTimeZone('America/New_York', 'est5edt')).toBe(true);
    expect(isSameTimeZone('Mars', 'Venus')).toBe(false);
  });
});
