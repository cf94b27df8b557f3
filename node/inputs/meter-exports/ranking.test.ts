import { describe, expect, it } from 'vitest';
import { tempFiles } from '../tables/testing/temp-files.ts';
import { ProfileReader } from './reader.ts';
import { summarizeMeters } from './summary.ts';
import { BOTH, dayTable, FEED_ONLY, HOURS, LOAD_ONLY } from './testing/portals.ts';

const fileWith = tempFiles();
function read(text, options = {}) {
  const { meters, notices } = new ProfileReader({ timeZone: 'Europe/Rome' }).meters({
    file: fileWith(text),
    ...options,
  });
  return { ...summarizeMeters(meters), notices: notices.join() };
}
const loads = (header, ...rest) => dayTable(header, (h) => [h.start, h.load, ...rest]);
const negatives = (header) => dayTable(header, (h) => [h.start, -h.load]);
const changingUnit = (header) => dayTable(header, (h) => [h.start, h.load, h.hour < 20 ? 'W' : 'Wh']);
const [A, B] = ['859182400999900001', '859182400999900002'];

it.each([
  [
    'a heading above the letter W',
    dayTable('t,Bezug kWh,Kz', (h) => [h.start, h.load / 1000, 'W']),
    LOAD_ONLY,
  ],
  ['a title above the letter W', dayTable('kWh\nt,Wert,Kz', (h) => [h.start, h.load / 1000, 'W']), LOAD_ONLY],
  [
    'status letters that spell units',
    dayTable('t,Wh,Kz', (h) => [h.start, h.load, 'WV'[h.hour % 2]]),
    LOAD_ONLY,
  ],
  ['import whose unit changes', changingUnit('t,Import,Unit'), LOAD_ONLY],
  ['values whose unit changes', changingUnit('t,Value,Unit'), LOAD_ONLY],
  ['rates beside energy', loads('t,Energie/Wh,Aaa öre/kWh,Bbb CZK/MWh,Ccc W/m²', 9, 9, 9), LOAD_ONLY],
  ['negative values that follow the sun', dayTable('t,Wh', (h) => [h.start, -h.fed]), FEED_ONLY],
  [
    'a net flow beside its parts',
    dayTable('t,Aaa Wh,Bbb Wh,Ccc Wh', (h) => [h.start, h.fed, h.drawn - h.fed, h.drawn]),
    BOTH,
  ],
  [
    'a reversed net flow beside its parts',
    dayTable('t,Aaa Wh,Bbb Wh,Ccc Wh', (h) => [h.start, h.fed, h.fed - h.drawn, h.drawn]),
    BOTH,
  ],
  [
    'two columns of one metering point',
    dayTable(`t,X-${A} Wh,Y-${A} Wh`, (h) => [h.start, h.drawn, h.fed]),
    BOTH,
  ],
  [
    'a meter without a unit beside one with',
    loads(`t,${A} Wh,${B}`, 1),
    { meters: [{ id: A }, { id: B, importWh: 24_000 }] },
  ],
  [
    'numeric register codes',
    dayTable('t,Kz,Wh', (h) => [h.start, 1, `${h.drawn}\n${h.start}`, 2, h.fed]),
    BOTH,
  ],
  [
    'a meter with few rows',
    `${loads('t,Wh,Kz', 'X1001')}\n2025-01-15T22:00,5,X1002\n2025-01-15T23:00,6,X1002`,
    { meters: [{ id: 'X1001' }, { id: 'X1002', importWh: 11 }] },
  ],
  ['a copied row from another source', `${loads('t,Wh,Kz', 'a')}\n2025-01-15T23:00,250,b`, LOAD_ONLY],
  [
    'a flag for the repeated hour',
    [
      't,Wh,Kz',
      ...[0, 1, 2, 2, 3, 4, 5, 6].map((hour, i) => `2025-10-26 ${hour}:00,${i},${i < 3 ? 'S' : 'N'}`),
    ].join('\n'),
    { count: 8, importWh: 28, meters: [{}] },
  ],
])('reads %s', (_, text, summary) => {
  expect(read(text)).toMatchObject(summary);
});

it.each([
  ['units that disagree', loads('t,Import kWh,Unit', 'Wh'), { unit: 'Wh' }, LOAD_ONLY],
  ['only the letter W', loads('t,Wert,Kz', 'W'), { unit: 'Wh' }, LOAD_ONLY],
  ['negative consumption', negatives('t,Spotřeba Wh'), { importSign: 'negative' }, LOAD_ONLY],
  ['a negative load', negatives('t,Load Wh'), { importSign: 'negative' }, LOAD_ONLY],
  [
    'a water mill',
    negatives('t,Wh'),
    { importSign: 'positive' },
    { importWh: 0, exportWh: LOAD_ONLY.importWh },
  ],
  [
    'load, PV and their difference',
    dayTable('t,GC Wh,GG Wh,N Wh', (h) => [h.start, h.load, h.pv, h.load - h.pv]),
    { loadColumn: 'GC Wh', pvColumn: 'GG Wh' },
    BOTH,
  ],
  ...[
    ['t', 'DDMMYYYY_HHmm', (hour) => `15012025_${hour}00`],
    ['t', '%d%b%y:%H', (hour) => `15JAN25:${hour}`],
    ['t', '* DD.MM.YYYY [hour] H/H', (hour) => `day 15.01.2025 hour ${hour}/${hour + 1}`],
    ['Year,Month,Day,Hour', 'YYYY M D H', (hour) => `2025,1,15,${hour + 1}`],
    ['Day,Clock', 'yyyy-MM-dd Hmm', (hour) => `2025-01-15,${hour}00`],
    ['t', 'X', (hour) => `${1_736_895_600 + 3600 * hour}.0`],
  ].map(([header, timeFormat, write]) => [
    timeFormat,
    dayTable(`${header},Wh`, (h) => [write(h.hour), h.load]),
    { timeFormat },
    LOAD_ONLY,
  ]),
])('asks about %s, and reads it with the answer', (_, text, options, summary) => {
  for (const key of Object.keys(options))
    expect(() => read(text)).toThrow(
      expect.objectContaining({ remedy: expect.stringContaining(`"${key}"`) }),
    );
  expect(read(text, options)).toMatchObject(summary);
});

it.each([{ direction: 'import' }, { importColumn: 'Spotřeba Wh' }])(
  'reads negative values as import with %j',
  (options) => {
    expect(read(negatives('t,Spotřeba Wh'), options)).toMatchObject(LOAD_ONLY);
  },
);

it.each([
  ['DD.MM.YYYY', 'no cell has the time format'],
  ['HH:mm', 'has no year'],
  ['YYYY-MM-DDTHH:MM', 'has the month twice'],
  ['YYYY-DD-MMTHH:mm', 'no cell has the time format'],
  ['YYYY-MM-DDT[0]H:mm', 'time format'],
])('refuses the wrong time format %s', (timeFormat, problem) => {
  expect(() => read(loads('t,Wh'), { timeFormat })).toThrow(problem);
});

it.each([
  ['column', 't,Import Wh,Export Wh', (h) => [h.start, `"8,123,${400 + h.hour}"`, `"21,${500 + h.hour}"`]],
  [
    'register',
    't,Flow,Wh',
    (h) => [h.start, `Import,"8,123,${400 + h.hour}"\n${h.start},Export,"21,${500 + h.hour}"`],
  ],
])('learns the thousands separator from another %s', (_, header, row) => {
  expect(read(dayTable(header, row))).toMatchObject({ importWh: 23, exportWh: 23 });
});

it('stops at two values of a register at one instant', () => {
  const text = dayTable('t,Meter reading kWh', (h) => [h.start, 9000 + h.hour]);
  expect(read(`${text}\n2025-01-15T23:00,9023`).importWh).toBe(23_000);
  expect(() => read(`${text}\n2025-01-15T23:00,15`)).toThrow(
    'line 26: "Meter reading kWh" has a second, different',
  );
});

describe('a status beside zeros', () => {
  const marked = (status, other = 5) =>
    dayTable('t,Import Wh,Status', (h) => [
      h.start,
      ...(h === HOURS[3] ? [0, status] : [h.hour ? 5 : other, 'Aaa']),
    ]);

  it.each(['ungültig', 'No data', 'Bbb'])('marks a gap: %s', (status) => {
    expect(read(marked(status))).toMatchObject({
      count: 23,
      notices: expect.stringContaining('count as missing'),
    });
  });

  it('gets a notice if it is unknown and other zeros are measured', () => {
    expect(read(marked('Bbb', 0))).toMatchObject({
      count: 24,
      notices: expect.stringContaining('count as readings'),
    });
  });

  it('may say that nothing was used', () => {
    expect(read(marked('Geen verbruik'))).toMatchObject({ count: 24, notices: '' });
  });
});

describe('meters whose times never overlap', () => {
  const halves = (heading, first, second) =>
    dayTable(`t,Wh,${heading}`, (h) => [h.start, 100 + (h.hour % 2), h.hour < 10 ? first : second]);

  it.each([
    ['Kz', 'X1001', 'X1002'],
    ['Anlage', '40012345', '40012399'],
    ['Ref', '1712345678901', '1712345678902'],
    ['metering point', '1001', '1002'],
    ['metering point', 'A', 'B'],
  ])('are told apart under "%s"', (heading, first, second) => {
    expect(read(halves(heading, first, second)).meters).toMatchObject([
      { id: first, importWh: 1005 },
      { id: second, importWh: 1407 },
    ]);
  });

  it.each([
    ['Objekt', 'Barn', 'Loft', true],
    ['Objekt', '1001', '1002', true],
    ['serial', 'X1001', 'X1002', false],
    ['Kz', 'NT', 'HT', false],
    ['Kz', 'A', 'B', true],
    ['Kz', '1', '2', true],
    ['Kz', 'EG', 'Loft', true],
    ['Kz', 'A', 'E', false],
    ['Kz', '0', '1', false],
    ['Kz', 'N', 'Y', false],
    ['Kz', 'CET', 'CEST', false],
    ['Status', 'A', 'B', false],
    ['Week', '1', '2', false],
  ])('stay together under "%s" as %s and %s', (heading, first, second, hasNotice) => {
    const { meters, notices } = read(halves(heading, first, second));
    expect(meters).toMatchObject([{ importWh: 2412 }]);
    expect(notices.includes('read as one meter')).toBe(hasNotice);
  });

  it.each([
    ['Name', 'Miller', true],
    ['POD', 'IT1', false],
  ])('stay together beside the constant %s %s', (heading, id, hasNotice) => {
    const { meters, notices } = read(halves(`${heading},Kz`, `${id},X1001`, `${id},X1002`));
    expect(meters).toMatchObject([{ id, importWh: 2412 }]);
    expect(notices.includes('read as one meter')).toBe(hasNotice);
  });
});

describe('a word for the quantity', () => {
  it.each([
    ['in a column', loads('t,Wh,Name', 'Vorschub'), ''],
    ['beside a meter number', loads('t,Wh,Name,Ref', 'Verbrauch', A), A],
  ])('is no meter id %s', (_, text, id) => {
    expect(read(text)).toMatchObject({ ...LOAD_ONLY, meters: [{ id }] });
  });

  it.each([
    ['Vorschub', loads('t,Wh,Name', 'Vorschub')],
    ['Lastgang', loads('t,Lastgang Bezug Wh,Shop Bezug Wh', 7)],
  ])('can be chosen as the meter %s', (meter, text) => {
    expect(read(text, { meter })).toMatchObject(LOAD_ONLY);
  });

  it('names its column in a heading, without being a stated id', () => {
    const text = loads('t,Vorschub Wh');
    const { meters } = new ProfileReader({ timeZone: 'Europe/Rome' }).meters({ file: fileWith(text) });
    expect(meters).toMatchObject([{ id: 'Vorschub', isStated: false }]);
    expect(read(text)).toMatchObject(LOAD_ONLY);
  });
});
