/** Meter files with merged cells, hidden days and dates in either order. All values are invented. */
import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { tempFiles } from '../tables/testing/temp-files.ts';
import { SHEET_FORMATS, writeMergedSheet } from '../tables/testing/workbook.ts';
import { ProfileReader } from './reader.ts';
import { periodOf, totalWh } from './series.ts';

const write = tempFiles();
const read = (content, options = {}) =>
  new ProfileReader({ timeZone: 'UTC', isStrict: true }).meters({ file: write(content), ...options });

const listSeries = ({ meters }) =>
  meters.flatMap(({ channels }) => Object.values(channels).map(({ series }) => series));
const listWh = (result) =>
  listSeries(result)
    .map(({ wh }) => wh.join(' '))
    .join(' | ');

describe.each(SHEET_FORMATS)('merged cells in .%s', (format) => {
  const DAY = '2026-04-01';
  const readSheet = (text, options) => {
    const rows = text.split('|').map((row) => row.split(',').map((cell) => Number(cell) || cell));
    return read(writeMergedSheet(format, rows), options);
  };
  const HOURS = Array.from({ length: 24 }, (_, hour) => `${hour}:00`);

  it.each([
    ['a day', `Date,Start,Import Wh|${DAY},00:00,1|^,01:00,2`, '1 2'],
    ['a serial day', 'Date,Start,Import Wh|46113,00:00,1|^,01:00,2', '1 2'],
    [
      'a day in a given format',
      'Date,Start,Import Wh|010426x,0h,1|^,1h,2',
      '1 2',
      { timeFormat: 'DDMMYY[x] H[h]', stamp: 'start' },
    ],
    ['a day over its total', `Date,Start,Import Wh|${DAY},00:00,1|^,01:00,2|^,Total,3`, '1 2'],
    [
      'numeric ids',
      `Meter,Date,Start,Import Wh|17,${DAY},00:00,1|^,^,01:00,2|18,^,00:00,3|^,^,01:00,4`,
      '1 2 | 3 4',
    ],
    [
      'directions and a unit',
      `Direction,Date,Start,Value,Unit|Import,${DAY},11:00,1,Wh|^,^,12:00,2,^|Export,^,11:00,3,^|^,^,12:00,4,^`,
      '1 2 | 3 4',
    ],
    ['energy', `Date,Start,Import Wh|${DAY},00:00,10|^,01:00,^|^,02:00,^|^,03:00,7`, '3 4 3 7'],
    ['energy, newest first', `Date,Start,Import Wh|${DAY},02:00,10|^,01:00,^|^,00:00,7`, '7 5 5'],
    ['power', `Date,Start,Import W|${DAY},00:00,10|^,01:00,^|^,02:00,7`, '10 10 7'],
    [
      'energy of two meters',
      `Start,POD,Import Wh|${DAY} 00:00,A1,1|^,B2,2|${DAY} 01:00,A1,8|^,B2,^`,
      '1 8 | 2',
    ],
    [
      'energy in a row per day',
      `Import (Wh)|Date,${HOURS}|${DAY},4,<${',1'.repeat(22)}`,
      `2 2${' 1'.repeat(22)}`,
    ],
    ['a title', `Readings,<,<|^,^,^|Date,Start,Import Wh|${DAY},00:00,1|^,01:00,2`, '1 2'],
    ['wide columns', `Start,<,Import Wh,<,Note|${DAY} 00:00,<,1,<|${DAY} 01:00,<,2,<`, '1 2'],
    ['headings beside units', `Start,Import,Export|^,Wh,Wh|${DAY} 11:00,1,3|${DAY} 12:00,2,1`, '1 2 | 3 1'],
    ['a unit below headings', `Start,Import,Export|^,Wh,<|${DAY} 11:00,1,3|${DAY} 12:00,2,1`, '1 2 | 3 1'],
    [
      'a caption above headings',
      `Start,Energy,<|^,Import Wh,Export Wh|${DAY} 11:00,1,3|${DAY} 12:00,2,1`,
      '1 2 | 3 1',
    ],
    [
      'meters above directions',
      `Start,Flat,<,Shop,<|^,Import Wh,Export Wh,Import Wh,Export Wh|${DAY} 11:00,1,3,5,9|${DAY} 12:00,2,1,7,4`,
      '1 2 | 3 1 | 5 7 | 9 4',
    ],
  ])('reads %s', (_, text, expected, options = {}) => {
    expect(listWh(readSheet(text, options))).toBe(expected);
  });

  it("does not add a day's merged total to its hours", () => {
    const rows = HOURS.map((hour, i) => (i === 0 ? `${DAY},${hour},1,24` : `^,${hour},1,^`));
    const result = readSheet(['Date,Start,Import kWh,Day total kWh', ...rows].join('|'));

    expect(listSeries(result).map(totalWh)).toEqual([24_000]);
  });

  it('names merged readings, and still refuses a day that is only empty', () => {
    expect(readSheet(`Date,Start,Import Wh|${DAY},00:00,10|^,01:00,^`).notices.join()).toContain('C2:C3');
    expect(() => readSheet(`Date,Start,Import Wh|${DAY},00:00,1|^,01:00,2|,02:00,9`)).toThrow('not a date');
  });
});

it('keeps the days of timestamps that LibreOffice shows as times', () => {
  const [series] = listSeries(read(readFileSync(new URL('testing/time-format.ods', import.meta.url))));

  expect(totalWh(series)).toBe(24_000);
  expect(periodOf(series)).toEqual({ startMs: Date.UTC(2026, 3, 1), endMs: Date.UTC(2026, 3, 3) });
});

it('takes the days from a date column if the times were copied from one day', () => {
  const rows = [1, 2].flatMap((day) => [0, 1].map((hour) => `2026-04-0${day},2026-01-01T0${hour}:00:00,1`));
  const [series] = listSeries(read(['Date,Start,Import Wh', ...rows].join('\n')));

  expect(periodOf(series)).toEqual({ startMs: Date.UTC(2026, 3, 1), endMs: Date.UTC(2026, 3, 2, 2) });
});

it("lets one meter's dates decide the order for all, and offers that order in place of a wrong one", () => {
  const rows = ['A1,04/03/2026', 'B2,04/15/2026'].flatMap((day) => [`${day},00:00,1`, `${day},01:00,2`]);
  const text = ['POD,Datum,Start,Import Wh', ...rows].join('\n');

  expect(listSeries(read(text))[0].startMs[0]).toBe(Date.UTC(2026, 3, 3));
  expect(() => read(text, { dateOrder: 'dmy' })).toThrow(
    expect.objectContaining({ remedy: expect.stringContaining('choose mdy') }),
  );
});
