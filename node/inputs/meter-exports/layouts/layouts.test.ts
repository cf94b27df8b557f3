import { describe, expect, it } from 'vitest';
import { tempFiles } from '../../tables/testing/temp-files.ts';
import { ProfileReader } from '../reader.ts';
import { summarizeMeters } from '../summary.ts';
import { BOTH, dayTable, HOURS, LOAD_ONLY, MSCONS } from '../testing/portals.ts';

const fileWith = tempFiles();
const read = (text) =>
  summarizeMeters(new ProfileReader({ timeZone: 'Europe/Rome' }).meters({ file: fileWith(text) }).meters);
const cells = (length, make) => Array.from({ length }, (_, i) => make(i + 1)).join(';');

describe('MSCONS', () => {
  const message = /UNH.*(?=UNZ)/.exec(MSCONS)[0];
  const prepend = (other) => MSCONS.replace('UNH', `${other}UNH`);

  it.each([
    ['as sent', MSCONS],
    ['with a value marked as missing', MSCONS.replace('20:9', 'Z30:0')],
    [
      "beside a month's total",
      MSCONS.replace(
        'UNT',
        "LIN+9'PIA+5+1-1?:1.9.0'QTY+220:300'DTM+163:202412312300?+00:303'DTM+164:202501312300?+00:303'UNT",
      ),
    ],
    ['wrapped at a fixed width', MSCONS.replace(/.{40}/g, '$&\r\n')],
    ['with other separators', MSCONS.replaceAll("'", '~').replaceAll('?', '\\')],
    ['without UNA', MSCONS.slice(9).replaceAll(',', '.')],
    [
      'with one start and a period',
      MSCONS.replace(/DTM\+16[^']*'/g, '').replace('LIN', "DTM+163:202501142300?+00:303'DTM+672:60:806'LIN"),
    ],
  ])('reads active electricity %s', (_, text) => {
    expect(read(text)).toMatchObject({
      meters: [{ id: '59999999991', importWh: 3250, exportWh: 500 }],
      firstStart: '2025-01-14T23:00:00Z',
      gaps: [{ start: '2025-01-15T00:00:00Z' }],
    });
  });

  it('takes the later of two messages, and keeps metering points apart', () => {
    expect(
      read(prepend(message.replace('137:20250116', '137:20250117').replace('20:9', '220:4'))).importWh,
    ).toBe(7250);
    expect(read(prepend(message.replace('59999999991', '59999999992'))).meters).toHaveLength(2);
  });

  it('follows a meter whose clock was set by a minute', () => {
    expect(read(MSCONS.replace('20:9', '220:4').replaceAll('150100', '150101')).importWh).toBe(7250);
  });

  it.each([
    [MSCONS.slice(0, 300), 'cut off'],
    [MSCONS.replace('UNA:', "UNA'"), 'one separator two meanings'],
    [MSCONS.replace('MSCONS', 'INVOIC'), 'not MSCONS'],
    [MSCONS.replace('M1+9', 'M1+1'), 'cancels'],
    [MSCONS.replaceAll('.29.', '.8.'), 'no load profile'],
    [MSCONS.replace('1.29.', '1.10.'), 'has no unit'],
    [MSCONS.replace('67:2', '1:2'), 'qualifier "1"'],
    [MSCONS.replace('163:20250115', '163:20250230'), 'not a time'],
  ])('refuses fault %#', (text, problem) => expect(() => read(text)).toThrow(problem));
});

describe('numbered columns', () => {
  const portale = (...days) =>
    [
      `pod;data_lettura;data_ricezione;lettura_f1;${cells(96, (n) => `ea${n}`)}`,
      ...days.map(([dates, value]) => `IT999E00000001;${dates};1234.5;${cells(96, value)}`),
    ].join('\n');

  it('prefers a correction that was received on the same day, in either order', () => {
    const days = [
      ['14/01/2025;15/01/2025;lettura sostitutiva', () => 2],
      ['14/01/2025;15/01/2025;', () => 1],
    ];
    for (const order of [days, days.toReversed()])
      expect(read(portale(...order).replace('ricezione', 'ricezione;motivazione')).importWh).toBe(192_000);
  });

  it.each([
    ['zeros in the skipped hour', (n) => (n > 8 && n <= 12 ? 0 : 1)],
    ['an empty last hour', (n) => (n > 92 ? '' : 1)],
    ['zeros in the last hour', (n) => (n > 92 ? 0 : 1)],
  ])('reads a spring day with %s', (_, value) => {
    expect(read(portale(['30/03/2025;31/03/2025', value]))).toMatchObject({
      count: 92,
      importWh: 92_000,
      gaps: [],
    });
  });

  it('reads an autumn day of two rows, and leaves a gap in one of 96 values', () => {
    const dates = '26/10/2025;27/10/2025';
    expect(read(portale([dates, (n) => Number(n <= 12)], [dates, (n) => Number(n > 8)]))).toMatchObject({
      count: 100,
      importWh: 100_000,
    });
    expect(read(portale([dates, () => 1])).gaps).toMatchObject([{ start: '2025-10-26T01:00:00Z' }]);
  });

  it("takes Portale Consumi's last delivery of a day", () => {
    expect(
      read(portale(['01/02/2025;01/03/2025', () => 2], ['01/02/2025;02/02/2025', () => 1])).importWh,
    ).toBe(192_000);
    expect(() => read(portale(['01/02/2025;01/03/2025', () => '']))).toThrow('no quarter-hours');
  });

  it('reads 25 hours, beside a total and reactive energy', () => {
    const header = `Day;Total;${cells(25, (n) => `kWh_${n}`)};${cells(25, (n) => `kVArh_${n}`)}`;
    expect(read(`${header}\n26.10.2025;25;${cells(50, () => 1)}`)).toMatchObject({
      count: 25,
      importWh: 25_000,
    });
  });

  it('does not take the id of a row for a meter', () => {
    const rows = [15, 16].map((day) => `r${day};${day}.01.2025;${cells(48, () => 1)}`);
    expect(read([`ID;Day;${cells(48, String)}`, ...rows].join('\n'))).toMatchObject({
      count: 96,
      meters: [{}],
    });
  });

  it.each([
    ['t', (n) => `15.01.2025 ${n - 1}:00`],
    ['Day;Hour', (n) => `15.01.2025;${n}`],
  ])('takes them for meters beside "%s"', (header, time) => {
    const rows = [1, 2].map((n) => `${time(n)};${cells(24, () => 1)}`);
    expect(read([`${header};${cells(24, (n) => `b${n}`)}`, ...rows].join('\n')).meters).toHaveLength(24);
  });
});

describe('blocks', () => {
  const block = (head, key, hours = HOURS, scale = 1) =>
    dayTable(head, (h) => [h.start, h[key] / scale], hours);
  const [early, late] = [HOURS.slice(0, 12), HOURS.slice(12)];

  it.each([
    [
      'titles with directions',
      [block('Report\nBezug\nt,Wh', 'drawn'), block('Einspeisung\nt,Wh', 'fed')],
      BOTH,
    ],
    [
      'titles with meters',
      [1, 2].map((n) => block(`POD,IT999E0000000${n}\nt,Wh`, 'load')),
      { meters: [{ id: 'IT999E00000001' }, { id: 'IT999E00000002' }] },
    ],
    [
      'headings with units',
      [block('t,Import Wh', 'load', early), block('t,Import kWh', 'load', late, 1000)],
      LOAD_ONLY,
    ],
    ['pages', [block('Page 1\nt,Wh', 'load', early), block('Page 2\nt,Wh', 'load', late)], LOAD_ONLY],
    [
      'a day above its times, newest first',
      [dayTable('t,Wh\n15/01/2025', (h) => [h.end.slice(11), h.load], HOURS.toReversed())],
      LOAD_ONLY,
    ],
  ])('reads %s', (_, blocks, summary) => expect(read(blocks.join('\n'))).toMatchObject(summary));

  it.each([
    'Flat B',
    'Basement flat',
    'Max',
    'Gesamtschule',
    'Basement flat 1.8.0',
    'Max Huber 11 kW',
    'Max Huber no: 12',
  ])('keeps the title %s below a summary', (name) => {
    const blocks = ['Flat A', name].map(
      (title, i) => `${block(`${title} IT999E0000000${i}\nt,Wh`, 'load')}\nMax,9\nMax power 2 kW\nMean: 3`,
    );
    expect(read(blocks.join('\n')).meters).toMatchObject([
      { id: 'IT999E00000000' },
      { id: 'IT999E00000001' },
    ]);
  });
});

it("reads EDC's allocation as IN less OUT, and refuses its report by pairs", () => {
  const [a, b] = ['859182400999900001', '859182400999900002'];
  const report = (names, values) => `Datum;Cas od;Cas do;${names}\n15.01.2025;12:00;12:15;${values};`;

  expect(read(report(`IN-${a}-D;OUT-${a}-D;IN-${b}-O;OUT-${b}-O`, '0,9;0,6;-0,4;-0,1'))).toMatchObject({
    importWh: 400,
    exportWh: 900,
    allocations: [
      { meter: a, flow: 'supplied', wh: 300 },
      { meter: b, flow: 'received', wh: 300 },
    ],
  });
  expect(() => read(report(`${a}-${b}`, '0,3'))).toThrow('between pairs');
});

it("reads Victron's empty cells as zeros", () => {
  const text = dayTable('timestamp,Grid to consumers,PV to grid\nEurope/Rome (+01:00),Wh,Wh', (h) => [
    h.start,
    h.drawn || '',
    h.fed || '',
  ]);
  expect(read(text)).toMatchObject({ ...BOTH, gaps: [] });
});
