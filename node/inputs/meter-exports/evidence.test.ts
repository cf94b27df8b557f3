import { strToU8, zipSync } from 'fflate';
import { describe, expect, it } from 'vitest';
import { tempFiles } from '../tables/testing/temp-files.ts';
import { matchesFiles } from './choices.ts';
import { ProfileReader } from './reader.ts';
import { missingIn } from './series.ts';
import { summarizeMeters } from './summary.ts';
import { dayTable, FEED_ONLY, HOURS, LOAD_ONLY, NEM12, PORTALS, SDAT } from './testing/portals.ts';

const fileWith = tempFiles();
const reader = new ProfileReader({ timeZone: 'Europe/Rome' });
const read = (file, options = {}) => summarizeMeters(reader.meters({ file, ...options }).meters);
const loads = dayTable('t,Wh', (h) => [h.start, h.load]);
const midday = dayTable('t,Wh', (h) => [h.end, h.load], HOURS.slice(5, 20));

it.each(PORTALS)('reads %s', (_, text, summary) => {
  expect(read(fileWith(text))).toMatchObject(summary);
});

describe('a file that leaves something open', () => {
  const twoHomes = dayTable('t,Anna Wh,Bob Wh,Total Wh', (h) => [h.start, h.load, 100, h.load + 100]);
  const rivals = dayTable('t,Import Wh,Bezug Wh', (h) => [h.start, h.load, 7]);

  it.each([
    [
      'two unnamed series',
      twoHomes,
      { direction: 'import' },
      { importWh: LOAD_ONLY.importWh + 2400, meters: [{ id: 'Anna' }, { id: 'Bob' }] },
    ],
    [
      'two unnamed series',
      twoHomes,
      { importColumn: 'Anna Wh', exportColumn: 'Bob Wh' },
      { ...LOAD_ONLY, exportWh: 2400 },
    ],
    [
      'an unnamed series beside import',
      dayTable('t,Import Wh,Bbb Wh', (h) => [h.start, h.load, 100]),
      { exportColumn: 'Bbb Wh' },
      { ...LOAD_ONLY, exportWh: 2400 },
    ],
    [
      'unnamed tariffs',
      dayTable('t,Aaa Wh,Bbb Wh', (h) => [
        h.start,
        ...(h.hour < 8 || h.hour > 17 ? [h.load, 0] : [0, h.load]),
      ]),
      { importColumn: ['Aaa Wh', 'Bbb Wh'] },
      LOAD_ONLY,
    ],
    ['two columns of import', rivals, { importColumn: 'Import Wh' }, LOAD_ONLY],
    [
      'two equal headings',
      rivals.replace('Bezug', 'Import'),
      { importColumn: 'Import Wh #2' },
      { importWh: 168 },
    ],
    [
      'consumption that follows the sun',
      dayTable('t,Consumption Wh', (h) => [h.start, h.fed]),
      { direction: 'export' },
      FEED_ONLY,
    ],
    [
      'rows that start and end within a day',
      midday,
      { stamp: 'end' },
      { firstStart: '2025-01-15T04:00:00Z' },
    ],
    ['rows from midnight to midnight', `${loads}\n2025-01-16T00:00,5`, { stamp: 'start' }, { count: 25 }],
    ['gas in the title', `Commodity,Gas\n${loads}`, { column: 'Wh' }, LOAD_ONLY],
    [
      'gas beside its volume',
      dayTable('t,Usage kWh,Usage m3', (h) => [h.start, h.load / 1000, h.load / 11_000]),
      { column: 'Usage kWh' },
      LOAD_ONLY,
    ],
    [
      'an unknown word without a unit',
      dayTable('t,Aaa', (h) => [h.start, h.load / 1000]),
      { unit: 'kWh' },
      LOAD_ONLY,
    ],
    ['large values without a unit', loads.replace('Wh', 'value'), { unit: 'Wh' }, LOAD_ONLY],
    [
      'an ambiguous date',
      loads.replaceAll('2025-01-15T', '01/02/2025 '),
      { dateOrder: 'mdy' },
      { firstStart: '2025-01-01T23:00:00Z' },
    ],
    [
      'an ambiguous number',
      't;Wh\n2025-01-15 00:00;1.200\n2025-01-15 01:00;800',
      { decimalMark: 'comma' },
      { importWh: 2000 },
    ],
    ['a time that the zone skips', loads.replaceAll('01-15', '03-30'), { timeZone: 'UTC' }, { count: 24 }],
    [
      'an archive of two files',
      Buffer.from(zipSync({ 'a.csv': strToU8(midday), 'b.csv': strToU8(loads) })),
      { sheet: 'b.csv' },
      LOAD_ONLY,
    ],
  ])('is refused for %s, and read with the option that the remedy names', (_, text, options, summary) => {
    const file = fileWith(text);
    for (const key of Object.keys(options))
      expect(() => read(file)).toThrow(
        expect.objectContaining({ remedy: expect.stringContaining(`"${key}"`) }),
      );
    expect(read(file, options)).toMatchObject(summary);
  });

  it('asks for each flow that has two versions, rather than making meters of them', () => {
    const header = 't,Import aaa Wh,Export bbb Wh,Import ccc Wh,Export ddd Wh';
    const file = fileWith(dayTable(header, (h) => [h.start, h.drawn + 9, h.fed + 9, h.load, h.fed]));
    expect(() => read(file)).toThrow('several columns could hold the import');
    expect(() => read(file, { importColumn: 'Import ccc Wh' })).toThrow(
      'several columns could hold the export',
    );
    const chosen = { importColumn: 'Import ccc Wh', exportColumn: 'Export ddd Wh' };
    expect(read(file, chosen)).toMatchObject({ ...LOAD_ONLY, exportWh: FEED_ONLY.exportWh });
  });

  it('is read for a study with a notice, and for a named meter and direction as released', () => {
    const lenient = new ProfileReader({ timeZone: 'Europe/Rome', assumesStart: true });
    expect(lenient.series({ file: fileWith(midday) }, 'import').notices.join()).toContain(
      'starts are assumed',
    );
    expect(reader.series({ file: fileWith(twoHomes), meter: 'Bob' }, 'import').series.wh[0]).toBe(100);
  });

  it.each([
    ['mill-*.csv', 'in/Mill-2025-02.csv', true],
    ['mill-*.csv', 'in/sawmill-1.csv', false],
    ['a/*', 'in/a/x.csv', true],
    ['a/*', 'in/b/x.csv', false],
    ['a*a', 'a', false],
  ])('matches the choice %s with %s: %s', (pattern, path, matches) => {
    expect(matchesFiles(pattern, path)).toBe(matches);
  });
});

describe('faults', () => {
  it.each([
    [loads.replace('2025-01-15T23', '2026-01-15T23'), 'line 25: the year 2026'],
    [loads.replace('2025-01-15T00', '2015-01-15T00'), 'line 2: the year 2015'],
    [
      dayTable('start,end,Wh', (h) => [h.start, h.hour === 3 ? h.end.replace('25', '26') : h.end, 1]),
      'line 5: the interval lasts 365 days',
    ],
    ['t,Import Wh,Import Wh\n2025-01-15 00:00,1,2\n2025-01-15 01:00,1,x', 'line 3: "x" is not a number'],
    [`${loads}\n,5`, 'line 26: "" is not a date'],
    [NEM12.replace('Wh,60', 'Wh,30'), 'line 3: the day does not have 48 values'],
    ['100,NEM13,1,A,B\n250,1,2', 'occasional readings'],
    [SDAT.replace('<Sequence>2', '<Sequence>3'), 'observation "3"'],
  ])('refuses fault %#', (text, problem) => {
    expect(() => read(fileWith(text))).toThrow(problem);
  });

  it('does not cut the years between register readings into steps', () => {
    const rows = [0, 1, 2, 3].flatMap((year) =>
      Array.from(
        { length: 72 },
        (_, hour) =>
          `${new Date(Date.UTC(2018 + 2 * year, 0, 1, hour)).toISOString()},${9000 + 2000 * year + hour}`,
      ),
    );
    expect(read(fileWith(['t,Meter reading kWh', ...rows].join('\n')))).toMatchObject({
      count: 287,
      importWh: 6_071_000,
    });
  });
});

describe("a grid operator's allocation", () => {
  const allocationsOf = (text) =>
    read(fileWith(text)).allocations.map(({ meter, flow, wh, count }) => [meter, flow, wh, count]);

  it('follows the direction row and the participation factor of an EDA report', () => {
    const text = `MeteringpointID;A;A;B;B;B;B
Energy direction;CONSUMPTION;CONSUMPTION;GENERATION;GENERATION;GENERATION;GENERATION
Metercode;Gesamtverbrauch [KWH];Eigendeckung gemeinschaftliche Erzeugung [KWH];Gesamtverbrauch [KWH];Gemeinschaftsüberschuss [KWH];Erzeugung lt. Messung entsprechend dem Teilnahmefaktor [KWH];Restüberschuss [KWH]
15.01.2025 00:00;2;2;5;3;;
15.01.2025 00:15;1;1;8;0;4;3`;
    expect(read(fileWith(text))).toMatchObject({ importWh: 3000, exportWh: 13_000 });
    expect(allocationsOf(text)).toEqual([
      ['A', 'received', 3000, 2],
      ['B', 'supplied', 3000, 2],
    ]);
  });

  it('uses substitutes of quality L2, and no value of quality L3', () => {
    const text = `MeteringpointID;A;MM;A;MM;B;MM
Metercode;Gesamtverbrauch [KWH];;Eigendeckung gemeinschaftliche Erzeugung [KWH];;Gesamtverbrauch [KWH]
15.01.2025 00:00;1;L1;1;L2;10;L1
15.01.2025 00:15;2;L3;0;L3;20;L1
15.01.2025 00:30;4;L2;3;L3;40;L1`;
    expect(read(fileWith(text))).toMatchObject({ importWh: 75_000, gaps: [{ meter: 'A' }] });
    expect(allocationsOf(text)).toEqual([['A', 'received', 1000, 1]]);
    expect(reader.meters({ file: fileWith(text) }).notices.join()).toContain(
      '"L3" count as missing: 1, from line 4',
    );
  });

  it('has gaps where it is still to come', () => {
    const header = 'Messzeitpunkt;Einspeisung (kWh);Gemeinschaftsüberschuss (kWh)';
    expect(allocationsOf(`${header}\n15.01.2025 00:15;3;1\n15.01.2025 00:30;3;`)).toEqual([
      ['', 'supplied', 2000, 1],
    ]);
    expect(reader.meters({ file: fileWith(`${header}\n15.01.2025 00:15;3;`) }).meters[0].allocation).toEqual(
      {},
    );
    expect(reader.meters({ file: fileWith(PORTALS[0][1]) }).meters[0].allocation).toBeUndefined();
  });

  it('tells missing intervals from estimated ones', () => {
    const { series } = reader.series({ file: fileWith(NEM12) }, 'import');
    const hours = (from, to) => ({
      startMs: Date.UTC(2025, 0, 14, 14 + from),
      endMs: Date.UTC(2025, 0, 14, 14 + to),
    });
    expect(missingIn(series, hours(0, 25))).toEqual([hours(0, 1), hours(24, 25)]);
    expect(series.estimated).toEqual([hours(1, 3)]);
  });
});
