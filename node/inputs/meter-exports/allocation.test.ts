/** Allocations, totals and saved choices in tables of unknown layout. All files are invented. */
import { describe, expect, it } from 'vitest';
import { tempFiles } from '../tables/testing/temp-files.ts';
import { ProfileReader } from './reader.ts';
import { ReadingLog } from './reading-log.ts';
import { summarizeMeters } from './summary.ts';

const write = tempFiles();

/** Two days of quarters. The sun shines for 8 hours a day, which is 64 quarters in all. */
function table(headings, cellsAt, footer = []) {
  const rows = Array.from({ length: 192 }, (_, i) => {
    const time = new Date(Date.UTC(2025, 3, 7, 0, 15 * i)).toISOString().slice(0, 16);
    const isSunny = i % 96 >= 36 && i % 96 < 68;
    return [time, ...cellsAt(Number(isSunny), i)].join(';');
  });
  return [['Beginn', ...headings].join(';'), ...rows, ...footer].join('\n');
}

function read(text, options = {}, rules = {}) {
  const log = new ReadingLog();
  const reader = new ProfileReader({ timeZone: 'Europe/Vienna', isStrict: true, log, ...rules });
  const { meters, notices } = reader.meters({ file: write(text), ...options });
  const { importWh, exportWh, allocations, firstStart } = summarizeMeters(meters);
  const shared = Object.fromEntries(allocations.map(({ flow, wh }) => [flow, wh]));
  return { importWh, exportWh, shared, firstStart, meters, notices, guesses: log.listGuesses() };
}

const CODES = ['1.9.0 P.01', '2.9.0 P.01', '2.9.0 G.01', '2.9.0 G.03', '1.9.0 G.01'].map(
  (code, i) => `${['Restnetzbezug', 'Rest', 'Erzeugung', 'Deckung', 'Verbrauch'][i]} (1-1:${code}) [Wh]`,
);
const consumer = (sun) => [200 - 50 * sun, '', '', 50 * sun, 200];

describe('an allocation', () => {
  it.each([
    ['a consumer by OBIS suffix', table(CODES, consumer), {}, 0, { received: 3200 }],
    [
      'a prosumer by OBIS suffix',
      table(CODES, (sun) => [200 - 50 * sun, 300 * sun, 400 * sun, 50 * sun, 200]),
      {},
      25_600,
      { received: 3200, supplied: 6400 },
    ],
    [
      'the rest and the share alone',
      table(CODES.slice(0, 4), (sun) => consumer(sun).slice(0, 4)),
      {},
      0,
      { received: 3200 },
    ],
    ['P.01 outside a community', table(['1-1:1.9.0 P.01 [Wh]'], () => [200]), {}, 0, {}],
    [
      "an operator's headings",
      table(['Verbrauch (Wh)', 'Eigendeckung (Wh)', 'Restnetzbezug (Wh)'], (sun) => [
        200,
        50 * sun,
        200 - 50 * sun,
      ]),
      {},
      0,
      { received: 3200 },
    ],
    [
      "an inverter's headings",
      table(['Bezug (Wh)', 'Eigendeckung (Wh)'], (sun) => [200, 50 * sun]),
      {},
      0,
      {},
    ],
    [
      'a chosen column',
      table(['Import (Wh)', 'CER'], (sun) => [200, 50 * sun]),
      { receivedColumn: 'CER' },
      0,
      { received: 3200 },
    ],
    [
      'a chosen rest',
      table(['Import (Wh)', 'Rete (Wh)'], (sun) => [200, 200 - 50 * sun]),
      { residualColumn: 'Rete (Wh)' },
      0,
      { received: 3200 },
    ],
  ])('of %s', (_, text, options, exportWh, shared) => {
    const result = read(text, options);
    expect([result.importWh, result.exportWh, result.shared]).toEqual([38_400, exportWh, shared]);
  });

  it('is read from rows per code', () => {
    const [head, ...metered] = table(['OBIS', 'Wh'], () => ['1-1:1.9.0 G.01', 200]).split('\n');
    const shared = table([], (sun) => ['1-1:2.9.0 G.03', 50 * sun])
      .split('\n')
      .slice(5);
    expect(read([head, ...metered, ...shared].join('\n'))).toMatchObject({
      exportWh: 0,
      shared: { received: 3200 },
    });
  });

  it('is still to come while its column is empty', () => {
    expect(read(table(CODES, () => ['', '', '', '', 200])).meters[0].allocation).toEqual({});
  });

  it('is not taken for export under an unknown name', () => {
    const withPeak = (wh) =>
      table(['Import (Wh)', 'Export (Wh)'], (sun, i) => [
        200,
        Math.round(sun * wh * Math.sin((((i % 96) - 35) * Math.PI) / 33)),
      ]);
    expect(() => read(withPeak(200))).toThrow('never exceeds');
    expect(read(withPeak(210)).exportWh).toBeGreaterThan(0);
  });
});

describe("a file's own arithmetic", () => {
  const withFooter = (total) => table(['Bezug (Wh)'], (_, i) => [200 + 100 * (i % 2)], [`Summe;${total}`]);
  const dayRow = (total) =>
    [
      ['Tag', ...Array.from({ length: 24 }, (_, hour) => `${hour}:00-${hour + 1}:00`), 'Summe'],
      ['07.04.2025', ...Array(24).fill('0,125'), total],
    ]
      .map((cells) => cells.join(';'))
      .join('\n');

  const withPeriod = (total) =>
    [
      'von;bis;Bezug (Wh)',
      ...Array.from({ length: 24 }, (_, hour) => `2025-04-07 ${hour}:00;2025-04-07 ${hour + 1}:00;125`),
      `2025-04-07 00:00;2025-04-08 00:00;${total}`,
      '2025-04-07 00:00;2025-05-07 00:00;99999',
    ].join('\n');

  it.each([
    [withPeriod(3000), withPeriod(3200), 'total 3200 on line 26'],
    [withFooter(48_000), withFooter(52_000), 'total 52000 on line 194'],
    [withFooter('48,0'), withFooter('24,0'), 'total 24,0'],
    [dayRow('3,0'), dayRow('3,5'), 'total 3,5 on line 2'],
    [table(CODES, consumer), table(CODES, (sun) => [200, '', '', 50 * sun, 200]), 'line 38.*not the sum'],
  ])('stops billing if it is wrong (%#)', (right, wrong, problem) => {
    expect(read(right).importWh).toBeGreaterThan(0);
    expect(() => read(wrong)).toThrow(new RegExp(problem));
    expect(read(wrong, { checkTotals: false }).importWh).toBe(read(right).importWh);
    expect(read(wrong, {}, { isStrict: false }).notices.join()).toMatch(new RegExp(problem));
  });
});

describe('a saved choice', () => {
  const text = table(['Bezug (kWh)'], (_, i) => [i % 2 ? '0.25' : '0.75']);
  const layout = 'Beginn | Bezug (kWh)';

  it.each([
    [{ unit: 'W' }, 'is in kWh'],
    [{ stamp: 'end' }, "interval's start"],
    [{ cumulative: true }, 'falls too often'],
  ])('%j stops billing if the file contradicts it', (choice, evidence) => {
    expect(() => read(text, {}, { choices: [{ files: '*', ...choice }] })).toThrow(evidence);
  });

  it('applies to its layout under any name, and to no other', () => {
    const choices = [{ layout, unit: 'kW' }];
    expect(read(text, {}, { choices }).importWh).toBe(24_000);
    expect(read(text.replace('Bezug', 'Import'), {}, { choices }).importWh).toBe(96_000);
  });

  it('confirms one reading of a layout', () => {
    const [{ choice, columns }] = read(text).guesses;
    expect(columns).toEqual([
      { name: 'Bezug (kWh)', examples: '0.75 | 0.25', role: 'import in kWh', total: '96.000 kWh' },
    ]);
    expect(read(text, {}, { choices: [choice] }).guesses).toEqual([]);
    expect(read(text, { exportColumn: 'Bezug (kWh)' }, { choices: [choice] }).guesses).toHaveLength(1);
  });
});

it('makes no meters of columns without headings', () => {
  const text = table([], (_, i) => [1, 100 + (i % 7), 1, 0, 0]).replace('Beginn\n', '');
  expect(() => read(text, { unit: 'Wh' })).toThrow(
    expect.objectContaining({ remedy: expect.stringContaining('importColumn') }),
  );
  expect(() => read(text, { unit: 'Wh', direction: 'import' })).toThrow('without headings');
  expect(read(text, { unit: 'Wh', importColumn: 'column 3' }).meters).toHaveLength(1);
});

it.each([{}, { timeFormat: 'YYYYMMDD:HHmm', pvColumn: 'P', unit: 'W' }])(
  'reads PVGIS as UTC with %j',
  (options) => {
    const rows = [10, 11, 12].map((hour) => `20230601:${hour}10,1500.0,700.0,60.00,15.00,1.00,0.0`);
    const text = [
      'Slope: 30 deg.',
      'time,P,G(i),H_sun,T2m,WS10m,Int',
      ...rows,
      '',
      'P: PV system power (W)',
    ].join('\n');
    expect(read(text, options)).toMatchObject({ firstStart: '2023-06-01T10:00:00Z', exportWh: 4500 });
  },
);
