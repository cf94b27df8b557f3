import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterAll, beforeEach, describe, expect, it, vi } from 'vitest';
import { WattmeshError } from '../../../platform/util/errors.ts';
import { HOUR_MS, QUARTER_MS } from '../../../platform/util/time.ts';
import { workbook } from '../../tables/testing/workbook.ts';
import { loadEpfFile, loadWholesaleFile, readPriceFile } from './load.ts';
import { priceSeries } from './series.ts';

const folder = mkdtempSync(join(tmpdir(), 'wattmesh-wholesale-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

// Many of these files state no unit, which is a warning.
beforeEach(() => {
  const warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => {});
  return () => warn.mockRestore();
});

let files = 0;
function fileWith(content: string | Buffer): string {
  const path = join(folder, `file-${files++}`);
  writeFileSync(path, content);
  return path;
}

async function errorOf(action: () => unknown): Promise<WattmeshError> {
  try {
    await action();
  } catch (error) {
    if (error instanceof WattmeshError) return error;
    throw error;
  }
  throw new Error('nothing was thrown');
}

/** A header as GME writes it, with its blanks and its line break. */
const GME_HEADER = ['   Data/Date\n(YYYYMMDD)', 'Ora\n/Hour', 'PUN ', 'NORD'];
const gmeDay = (date: string | number, hours: number): (string | number)[][] =>
  Array.from({ length: hours }, (_, i) => [date, i + 1, 100 + i + 0.5, 200 + i]);

describe('what is not read', () => {
  function listUnread(content: string | Buffer, options = {}) {
    const warnings: string[] = [];
    const { notes } = readPriceFile(fileWith(content), { priceUnit: 'EUR/MWh', ...options }, (text) =>
      warnings.push(text),
    );
    return [notes, warnings].map((texts) => texts.map((text) => text.split(';')[0]).join());
  }

  it("is a sheet of other prices, but none of GME's other sheets", () => {
    const names = ['Prezzi-Prices', 'Vendite-Sales', 'April'];
    const bytes = workbook(names.map((name) => [name, [GME_HEADER, ...gmeDay(20250331, 24)]]));

    expect(listUnread(bytes)).toEqual(Array(2).fill('sheet "Prezzi-Prices" is read, but not "April"'));
    expect(listUnread(bytes, { priceSheet: 'April' })).toEqual(['', '']);
  });

  it('is a note for any column, and a warning if it may be a part of the price', () => {
    const rows = [0, 1].map((hour) => `2025-01-15T0${hour}:00Z,8${hour},${hour + 2},300${hour},late`);
    const text = ['time,price_eur_mwh,Markup,Solar (MW),Note', ...rows].join('\n');

    expect(listUnread(text)).toEqual(['not read: "Markup", "Solar (MW)"', 'not read: "Markup"']);
    expect(listUnread(text, { priceColumn: 'price_eur_mwh' })).toEqual(['', '']);
  });
});

describe('GME workbooks', () => {
  it('finds the sheet of prices, with dates as numbers or text, 23 and 25 hours', async () => {
    const rows = [GME_HEADER, ...gmeDay(20250330, 23), ...gmeDay('20241027', 25)];
    const path = fileWith(
      workbook([
        ['Legenda', [['PUN Index GME', 1]]],
        ['Prezzi-Prices', rows],
      ]),
    );
    const prices = await loadWholesaleFile(path);
    expect(prices).toHaveLength(48);
    expect(prices[0]).toEqual({
      startUtcMs: Date.UTC(2024, 9, 26, 22),
      lengthMs: HOUR_MS,
      priceMicroEurPerKwh: 100_500,
    });
    expect(prices[24]!.startUtcMs).toBe(Date.UTC(2024, 9, 27, 22));
    expect(prices[25]!.startUtcMs).toBe(Date.UTC(2025, 2, 29, 23));
    expect(prices[47]).toEqual({
      startUtcMs: Date.UTC(2025, 2, 30, 21),
      lengthMs: HOUR_MS,
      priceMicroEurPerKwh: 122_500,
    });
    const nord = await loadWholesaleFile(path, { price: 'NORD' });
    expect(nord[0]!.priceMicroEurPerKwh).toBe(200_000);
  });

  it('refuses hour 24 of the spring day and hour 26 of the autumn day', async () => {
    for (const [date, hours] of [
      [20250330, 24],
      [20241027, 26],
      [20241028, 25],
    ] as const) {
      const rows = [GME_HEADER, ...gmeDay(date, hours)];
      const error = await errorOf(() => loadWholesaleFile(fileWith(workbook([['Prezzi-Prices', rows]]))));
      expect([error.code, error.details.line]).toEqual(['PRICE_FILE_FORMAT', hours + 1]);
    }
  });

  it('refuses a truncated workbook, or one with other content', async () => {
    const whole = workbook([['Prezzi-Prices', [GME_HEADER, ...gmeDay(20250331, 24)]]]);
    for (const bytes of [
      whole.subarray(0, 600),
      workbook([
        [
          'Sheet1',
          [
            ['a', 'b'],
            [1, 2],
          ],
        ],
      ]),
    ]) {
      const error = await errorOf(() => loadWholesaleFile(fileWith(bytes)));
      expect(error.code).toBe('PRICE_FILE_FORMAT');
      expect(error.remedy).not.toBe('');
    }
  });
});

describe('GME CSV', () => {
  const line = (cells: (string | number)[]): string => cells.join(';');

  it('reads decimal commas, blanks and common date formats', async () => {
    const text = ['Data/Date;Ora /Hour;PUN', '01/10/2024;1;1.234,56', '01/10/2024;2;-5,5'].join('\r\n');
    const prices = await loadWholesaleFile(fileWith(`\uFEFF${text}\r\n`));
    expect(prices.map((price) => price.priceMicroEurPerKwh)).toEqual([1_234_560, -5_500]);
    expect(prices[0]!.startUtcMs).toBe(Date.UTC(2024, 8, 30, 22));
  });

  it.each([
    ['a number in the day', 'Data;Periodo;PUN', (i: number) => [20251026, i + 1, i]],
    ['quarters of an hour', 'Data;Ora;Periodo;PUN', (i: number) => [20251026, (i >> 2) + 1, (i % 4) + 1, i]],
    ['both', 'Data;Ora;Periodo;PUN', (i: number) => [20251026, (i >> 2) + 1, i + 1, i]],
    ['hours that are quarters', 'Data;Ora;PUN', (i: number) => [20251026, i + 1, i]],
  ])('reads the 100 quarter hours of an autumn day with %s', async (_, header, row) => {
    const rows = Array.from({ length: 100 }, (_, i) => line(row(i)));
    const prices = await loadWholesaleFile(fileWith([header, ...rows].join('\n')));
    expect(prices).toHaveLength(100);
    prices.forEach(({ startUtcMs, lengthMs, priceMicroEurPerKwh }, i) => {
      expect(startUtcMs).toBe(Date.UTC(2025, 9, 25, 22) + i * QUARTER_MS);
      expect([lengthMs, priceMicroEurPerKwh]).toEqual([QUARTER_MS, 1000 * i]);
    });
  });

  it.each([
    ['a price that is none', ['20250101;1;abc'], 2],
    ['only empty prices', ['20250101;1;', '20250101;2;'], 2],
    ['NaN', ['20250101;1;NaN'], 2],
    ['an absurd price', ['20250101;1;20001'], 2],
    ['a date that is none', ['20250230;1;1'], 2],
    ['words for a date', ['heute;1;1'], 2],
    ['hour 0', ['20250101;0;1'], 2],
    ['half an hour', ['20250101;1,5;1'], 2],
    ['an hour twice', ['20250101;1;1', '20250101;1;2'], 3],
    ['nothing', [], 0],
  ])('refuses %s', async (_, rows, at) => {
    const error = await errorOf(() => loadWholesaleFile(fileWith(['Data;Ora;PUN', ...rows].join('\n'))));
    expect([error.code, error.details.line]).toEqual(['PRICE_FILE_FORMAT', at]);
  });
});

const entsoe = (points: string, period = {}): string => {
  const of = { start: '2024-10-26T22:00Z', end: '2024-10-27T23:00Z', resolution: 'PT60M', ...period };
  return `<?xml version="1.0" encoding="UTF-8"?>
<Publication_MarketDocument xmlns="urn:iec62325.351:tc57wg16:451-3:publicationdocument:7:3"><type>A44</type>
<TimeSeries><currency_Unit.name>EUR</currency_Unit.name><price_Measure_Unit.name>MWH</price_Measure_Unit.name>
<curveType>A03</curveType><Period><timeInterval><start>${of.start}</start><end>${of.end}</end></timeInterval>
<resolution>${of.resolution}</resolution>${points}</Period></TimeSeries></Publication_MarketDocument>`;
};
const point = (position: number | string, price: number | string): string =>
  `<Point><position>${position}</position><price.amount>${price}</price.amount></Point>`;

describe('ENTSO-E XML', () => {
  it('repeats positions that are left out, to the end of a day of 25 hours', async () => {
    const prices = await loadWholesaleFile(fileWith(entsoe(point(1, 10) + point(3, -2.5) + point(24, 7))));
    const values = prices.map((price) => price.priceMicroEurPerKwh);
    expect(values).toEqual([10_000, 10_000, ...Array(21).fill(-2_500), 7_000, 7_000]);
    expect(prices[24]!.startUtcMs).toBe(Date.UTC(2024, 9, 27, 22));
  });

  it('reads quarter hours, and prefers them to hours of the same time', async () => {
    const quarters = { start: '2025-10-01T22:00Z', end: '2025-10-01T23:00Z', resolution: 'PT15M' };
    const hour = { ...quarters, end: '2025-10-02T00:00Z', resolution: 'PT60M' };
    const series = /<TimeSeries>[\s\S]*<\/TimeSeries>/;
    const first = entsoe(point(1, 50) + point(2, 60), hour);
    const both = first.replace(
      '</TimeSeries>',
      `</TimeSeries>${series.exec(entsoe(point(1, 1) + point(4, 4), quarters))![0]}`,
    );
    const prices = await loadWholesaleFile(fileWith(gzipSync(both)));
    expect(prices.map(({ lengthMs, priceMicroEurPerKwh }) => [lengthMs, priceMicroEurPerKwh])).toEqual([
      [QUARTER_MS, 1000],
      [QUARTER_MS, 1000],
      [QUARTER_MS, 1000],
      [QUARTER_MS, 4000],
      [HOUR_MS, 60_000],
    ]);
  });

  it.each([
    ['XML that ends too early', entsoe(point(1, 1)).slice(0, -40)],
    ['position 0', entsoe(point(0, 1))],
    ['position 26 of 25', entsoe(point(1, 1) + point(26, 1))],
    ['a position twice', entsoe(point(1, 1) + point(1, 2))],
    ['no position 1', entsoe(point(2, 1))],
    ['a price that is none', entsoe(point(1, 'n/a'))],
    ['another currency', entsoe(point(1, 1)).replace('>EUR<', '>PLN<')],
    ['another document', entsoe(point(1, 1)).replace('A44', 'A65')],
    ['an unknown resolution', entsoe(point(1, 1), { resolution: 'P1D' })],
    ['an interval that is none', entsoe(point(1, 1), { end: '2024-10-26T22:00Z' })],
    ['no series', '<Publication_MarketDocument/>'],
    ['another root', '<html><body>404</body></html>'],
    [
      'entities that grow',
      '<!DOCTYPE a [<!ENTITY b "bbbb">]><Publication_MarketDocument><type>&b;</type></Publication_MarketDocument>',
    ],
  ])('refuses %s', async (_, text) => {
    const error = await errorOf(() => loadWholesaleFile(fileWith(text)));
    expect(error.code).toBe('PRICE_FILE_FORMAT');
  });

  it('passes on the reason for a refusal', async () => {
    const text =
      '<Acknowledgement_MarketDocument><Reason><text>No matching data found</text></Reason></Acknowledgement_MarketDocument>';
    const error = await errorOf(() => loadWholesaleFile(fileWith(text)));
    expect(error.message).toContain('No matching data found');
  });
});

describe('generic CSV', () => {
  it('finds the column, the unit, the separator and the length of periods', async () => {
    const path = fileWith(
      'time;volume;price_eur_kwh\n2025-01-01T00:00+01:00;5;0,1\n2025-01-01T00:15+01:00;5;-0,02\n',
    );
    expect(await loadWholesaleFile(path)).toEqual([
      { startUtcMs: Date.UTC(2024, 11, 31, 23), lengthMs: QUARTER_MS, priceMicroEurPerKwh: 100_000 },
      { startUtcMs: Date.UTC(2024, 11, 31, 23, 15), lengthMs: QUARTER_MS, priceMicroEurPerKwh: -20_000 },
    ]);
    const pun = fileWith(
      gzipSync('utc,pun_eur_mwh,nord_eur_mwh\n2025-01-01T00:00Z,1,2\n2025-01-01T05:00Z,3,4\n'),
    );
    const hours = await loadWholesaleFile(pun);
    expect(hours.map(({ lengthMs, priceMicroEurPerKwh }) => [lengthMs, priceMicroEurPerKwh])).toEqual([
      [HOUR_MS, 1000],
      [HOUR_MS, 3000],
    ]);
    expect((await loadWholesaleFile(pun, { price: 'NORD' }))[1]!.priceMicroEurPerKwh).toBe(4000);
  });

  it.each([
    ['an unknown column', 'utc,pun_eur_mwh\n2025-01-01T00:00Z,1\n', 'sud', 1],
    ['a local time', 'time,price\n2025-01-01T00:00,1\n', undefined, 2],
    ['a crooked minute', 'utc,price\n2025-01-01T00:07Z,1\n', undefined, 2],
    ['an instant twice', 'utc,price\n2025-01-01T00:00Z,1\n2025-01-01T00:00Z,1\n', undefined, 3],
    ['a mistyped year', 'utc,price\n2025-01-01T00:00Z,1\n2205-01-01T01:00Z,1\n', undefined, 3],
    ['no price', 'utc,price\n2025-01-01T00:00Z\n', undefined, 2],
    ['a header alone', 'utc,price\n', undefined, 0],
    ['an unclosed quotation mark', 'utc,price\n"2025-01-01T00:00Z,1\n', undefined, 2],
  ])('refuses %s', async (_, text, price, line) => {
    const error = await errorOf(() =>
      loadWholesaleFile(fileWith(text), price === undefined ? {} : { price }),
    );
    expect([error.code, error.details.line]).toEqual(['PRICE_FILE_FORMAT', line]);
  });
});

describe('files of any form', () => {
  it('reports missing, empty and corrupt files', async () => {
    expect((await errorOf(() => loadWholesaleFile(join(folder, 'nowhere')))).code).toBe('PRICE_FILE_MISSING');
    expect((await errorOf(() => loadWholesaleFile(fileWith('')))).message).toContain('empty');
    const gzip = gzipSync('utc,price\n2025-01-01T00:00Z,1\n');
    const damaged = fileWith(gzip.subarray(0, gzip.length - 9));
    expect((await errorOf(() => loadWholesaleFile(damaged))).message).toContain('damaged gzip');
  });

  it('refuses a small file that unpacks to a huge one', async () => {
    const bomb = fileWith(gzipSync(Buffer.alloc(65 * 1024 * 1024, 32)));
    expect((await errorOf(() => loadWholesaleFile(bomb))).message).toContain('more than 64 MiB');
  });
});

describe('loadEpfFile', () => {
  it('reads the layout of the benchmark and that of this project', () => {
    const original = 'Date, Price, Exogenous 1, Exogenous 2\n2013-01-01 00:00:00, -31.05, 42497.0, 2798.0\n';
    const own =
      'local_hour,price_eur_mwh,load_forecast_mw,wind_forecast_mw\n2013-01-01T00:00,-31.05,42497,2798\n';
    for (const text of [original, own]) {
      expect(loadEpfFile(fileWith(gzipSync(text)))).toEqual([
        { startMs: Date.UTC(2013, 0, 1), priceMicroEurPerKwh: -31_050, exogenous: [42_497, 2798] },
      ]);
    }
  });

  it.each([
    ['no header', '2013-01-01 00:00:00,1\n', 1],
    ['a gap', 'Date,Price\n2013-01-01 00:00:00,1\n2013-01-01 02:00:00,1\n', 3],
    ['a missing forecast', 'Date,Price,A\n2013-01-01 00:00:00,1\n', 2],
    ['a forecast that is none', 'Date,Price,A\n2013-01-01 00:00:00,1,x\n', 2],
    ['another time', 'Date,Price\n2013-01-01T00:30,1\n', 2],
    ['nothing but a header', 'Date,Price\n', 0],
  ])('refuses %s', async (_, text, line) => {
    const error = await errorOf(() => loadEpfFile(fileWith(text)));
    expect([error.code, error.details.line]).toEqual(['PRICE_FILE_FORMAT', line]);
  });
});

describe('priceSeries', () => {
  it('holds each price through its period, and detects gaps and the end', async () => {
    const text =
      'utc,pun_eur_mwh,nord_eur_mwh\n2025-01-01T00:00Z,1,9\n2025-01-01T01:00Z,2,9\n2025-01-01T05:00Z,3,9';
    const { at, endMs } = priceSeries(await loadWholesaleFile(fileWith(text), { price: 'pun' }));
    const hour = (hours: number) => Date.UTC(2025, 0, 1) + hours * HOUR_MS;
    expect([at(hour(0) - 1), at(hour(0)), at(hour(1) - 1), at(hour(1)), at(hour(2) - 1)]).toEqual([
      ...[null, 1000, 1000, 2000, 2000],
    ]);
    expect([at(hour(2)), at(hour(5) - 1), at(hour(5)), at(hour(6) - 1), at(hour(6))]).toEqual([
      ...[null, null, 3000, 3000, null],
    ]);
    expect(endMs).toBe(hour(6));
  });

  it('treats the only price of a file without zones as the national price', async () => {
    const path = fileWith('utc,price\n2025-01-01T00:00Z,1\n');
    expect(await loadWholesaleFile(path, { price: 'pun' })).toEqual(await loadWholesaleFile(path));
  });
});
