import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { csvGrid } from './csv.ts';
import { findTable } from './layout.ts';
import { readTimeAxis } from './time-axis.ts';
import { findTimeColumns } from './time-columns.ts';

/** Start and minutes of each row. */
function periods(header: string, times: readonly string[], timeZone?: string): [number, number][] {
  const table = findTable(
    csvGrid([`${header};value`, ...times.map((time) => `${time};50,5`)].join('\n'), 'utf-8'),
  );
  const axis = readTimeAxis(table, findTimeColumns(table), { timeZone });
  return table.rows.map((_, i) => [axis.periodAt(i).startMs, axis.periodAt(i).lengthMs / 60_000]);
}
const list = <T>(length: number, make: (i: number) => T): T[] => Array.from({ length }, (_, i) => make(i));
const run = (start: string, count: number, minutes: number) =>
  list(count, (i): [number, number] => [Date.parse(start) + i * minutes * 60_000, minutes]);
const iso = ([startMs]: [number, number]) => new Date(startMs).toISOString();

describe('timestamps', () => {
  it.each([
    '2024-10-15 13:00',
    '2024/10/15 13:00:00',
    '15.10.2024 13:00',
    '15.10.24 13:00',
    '15/10/2024 13.00',
    '10/15/2024 1:00 PM',
    'Oct 15, 2024 1:00 PM',
    '15 ott 2024 13:00',
    '15. Oktober 2024, 13:00 Uhr',
    '2024-10-15T06:00-05:00',
    '2024-10-15 11:00:00+00',
    '20241015T110000Z',
    '202410151300',
    'Tue, 15 Oct 2024 11:00:00 GMT',
    '1728990000',
    'tiistai 15.10.2024 klo 13.00',
    'Di., 15.10.2024 13:00',
    '15.10.2024 (wtorek) 13:00',
    'mar. 15 oct. 2024 à 13h00',
    'terça-feira, 15 de outubro de 2024 às 13:00',
    '15 października 2024 r. 13:00',
    '15. lokakuuta 2024 13:00',
    '2024. 10. 15. 13:00',
    '2024. október 15. 13:00',
    '15/Oct/2024:13:00:00',
    '2024_10_15_13:00',
    '2024-10-15 11:00 UTC to 2024-10-15 12:00 UTC',
    '13:00 15/10/2024',
    'Oct 15, 2024 1 PM',
    '2024-10-15 Kl. 13-14',
    '15.10.2024 13:00 bis 14:00',
    '15.10.2024 13:00-15.10.2024 14:00',
    '2024-10-15 13:00 ~ 2024-10-15 14:00',
    '10/15/2024 1:00 PM to 10/15/2024 2:00 PM',
    '1728990000000',
    '2024-10-15T11:00Z/2024-10-15T12:00Z',
    '15.10.2024 13:00 - 13:59',
  ])('reads %s', (time) => expect(periods('time (CET)', [time])).toEqual(run('2024-10-15T11:00Z', 1, 60)));

  it.each<[string, (hour: number) => string]>([
    ['date;time', (h) => `2025-01-15;${h}:00`],
    ['date;time', (h) => `2025-01-15;${h + 1}:00`],
    ['date;hour', (h) => `2025-01-15;${h}`],
    ['date;hour', (h) => `2025-01-15 00:00:00;${h + 1}`],
    ['date;period', (h) => `2025-01-15;${h + 1}`],
    ['date;hours', (h) => `2025-01-15;${h} - ${(h + 1) % 24}`],
    ['date;from;to', (h) => `2025-01-15;${h}:00;${(h + 1) % 24}:00`],
    ['time', (h) => `2025-01-15 ${h}:00-${(h + 1) % 24}:00`],
    ['period end', (h) => `2025-01-15 ${h + 1}:00`],
    ['published;time', (h) => `2025-01-14 13:00;2025-01-15 ${h}:00`],
  ])('reads a day under "%s" (%#)', (header, row) => {
    expect(periods(header, list(24, row), 'Europe/Rome')).toEqual(run('2025-01-14T23:00Z', 24, 60));
  });

  it.each(['Total 15.10.2024', '15 listopada 2024 13:00', '15.10.2024 13:00 PST'])(
    'does not guess at %s',
    (time) => expect(() => periods('utc', [time])).toThrow('is not a date'),
  );

  it('takes the date order that gives consecutive days', () => {
    expect(periods('utc', ['03/04/2025 23:00', '03/05/2025 00:00'])).toEqual(run('2025-03-04T23:00Z', 2, 60));
    expect(periods('utc', ['03/04/2025 23:00', '04/04/2025 00:00'])).toEqual(run('2025-04-03T23:00Z', 2, 60));
  });
});

describe('daylight saving', () => {
  it.each(['Europe/Berlin', 'Europe/Lisbon', 'Europe/Helsinki'])(
    'reverses the clock of %s in either row order',
    (timeZone) => {
      const { format } = new Intl.DateTimeFormat('sv-SE', {
        timeZone,
        dateStyle: 'short',
        timeStyle: 'short',
      });
      for (const start of ['2025-03-29T20:00Z', '2025-10-25T20:00Z']) {
        for (const expected of [15, 30, 60].flatMap((minutes) => [
          run(start, 40, minutes),
          run(start, 40, minutes).reverse(),
        ])) {
          const ends = expected.map(([ms, minutes]) => format(ms + minutes * 60_000));
          expect(
            periods(
              'time',
              expected.map(([ms]) => format(ms)),
              timeZone,
            ),
          ).toEqual(expected);
          expect(periods('end', ends, timeZone)).toEqual(expected);
          expect(
            periods(
              'start;end',
              expected.map(([ms], i) => `${format(ms)};${ends[i]}`),
              timeZone,
            ),
          ).toEqual(expected);
        }
      }
    },
  );

  it('uses the labels in ENTSO-E cells', () => {
    const rows = [
      '26/10/2025 02:45:00 (CEST) - 26/10/2025 02:00:00 (CET)',
      '26/10/2025 02:00:00 (CET) - 26/10/2025 02:15:00',
    ];
    expect(periods('MTU (CET/CEST)', rows)).toEqual(run('2025-10-26T00:45Z', 2, 15));
  });

  it.each([
    ['2025-03-30', '0:00 1:00 2:00 4:00 5:00', '2025-03-29T23:00Z', 60],
    ['2025-03-30', '0:00 1:00 1:00 4:00 5:00', '2025-03-29T23:00Z', 60],
    ['2025-03-30', '1:30 1:45 2:00 2:15 2:30 2:45 4:00 4:15', '2025-03-30T00:30Z', 15],
    ['2025-10-26', '1:00 2:00 3:00 3:00 4:00', '2025-10-25T23:00Z', 60],
  ])('gives the odd rows of %s %s the free intervals', (day, clocks, start, minutes) => {
    const times = clocks.split(' ').map((clock) => `${day} ${clock}`);
    const expected = run(start, times.length, minutes);
    expect(periods('time', times, 'Europe/Rome')).toEqual(expected);
    expect(periods('time', times.toReversed(), 'Europe/Rome')).toEqual(expected.toReversed());
  });

  it('repairs nothing where no interval or several are free, or on another day', () => {
    const read = (day, hours) =>
      periods(
        'time',
        hours.map((hour) => `2025-03-${day} ${hour}:00`),
        'Europe/Rome',
      );
    expect(() => read(30, [0, 1, 2, 3, 4])).toThrow('does not exist');
    expect(() => read(30, [0, 1, 2, 5, 6])).toThrow('does not exist');
    expect(iso(read(29, [0, 1, 1, 3, 4])[2])).toBe('2025-03-29T00:00:00.000Z');
  });

  it('refuses a skipped time and an unknown zone', () => {
    expect(() => periods('time', ['2025-03-30 02:00'], 'Europe/Rome')).toThrow('does not exist');
    expect(() => periods('time', ['2025-03-30 02:00'], 'Europe/Turin')).toThrow('not a time zone');
  });
});

describe('period lengths', () => {
  it('follows a change from hours to quarter-hours', () => {
    const expected = [...run('2025-09-29T22:00Z', 24, 60), ...run('2025-09-30T22:00Z', 96, 15)];
    expect(periods('time', expected.map(iso))).toEqual(expected);
    const numbered = [
      ...list(24, (i) => `20250930;${i + 1};${i + 1}`),
      ...list(96, (i) => `20251001;${(i >> 2) + 1};${i + 1}`),
    ];
    expect(periods('Data;Ora;Periodo', numbered, 'Europe/Rome')).toEqual(expected);
  });

  it.each([[[1]], [[1, 3]], [[5, 6, 7]], [[5, 7]], [[13, 14, 15]]])(
    'leaves missing quarter-hours %j as gaps',
    (missing) => {
      const expected = run('2025-10-01T00:00Z', 16, 15).filter((_, i) => !missing.includes(i));
      expect(periods('time', expected.map(iso))).toEqual(expected);
    },
  );
});

it('reads dotted dates month first among others, and warns unless the days then follow each other', () => {
  const warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => {});
  onTestFinished(() => warn.mockRestore());
  const read = (first) => periods('time', [`${first} 23:00`, '04/13/2026 00:00'], 'UTC');

  expect(read('04.12.2026')).toEqual(run('2026-04-12T23:00Z', 2, 60));
  expect(warn).not.toHaveBeenCalled();

  expect(iso(read('04.11.2026')[0])).toBe('2026-04-11T23:00:00.000Z');
  expect(warn).toHaveBeenCalledWith(expect.stringContaining('"04.11.2026 23:00" seems to put the day first'));
});
