import { readFileSync } from 'node:fs';
import { beforeEach, describe, expect, it, vi } from 'vitest';
import { tempFiles } from '../../tables/testing/temp-files.ts';
import { SHEET_FORMATS, writeMergedSheet } from '../../tables/testing/workbook.ts';
import { readPriceFile } from './load.ts';
import type { PriceReadOptions } from './options.ts';

const fileWith = tempFiles();
const fixture = (name: string) => readFileSync(new URL(`testing/fixtures/${name}`, import.meta.url), 'utf8');
const read = (text: string, options?: PriceReadOptions) => readPriceFile(fileWith(text), options).prices;
const values = (text: string, options?: PriceReadOptions) =>
  read(text, options).map((price) => price.priceMicroEurPerKwh / 1000);
const naming = (flag: string) =>
  expect.objectContaining({ code: 'PRICE_FILE_FORMAT', remedy: expect.stringContaining(flag) });
const AT = '2025-01-15T00:00Z';

// Many of these files state no unit, which is a warning.
beforeEach(() => {
  const warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => {});
  return () => warn.mockRestore();
});

it('reads a row per day with a column per hour', () => {
  const hours = Array.from({ length: 24 }, (_, i) => i + 1);
  const text = `Day (CET);${hours.map((hour) => `Hour ${hour}`).join(';')};Baseload\n15.01.2025;${hours.join(';')};12,5`;
  expect(values(text)).toEqual(hours);
  expect(read(text)[0].startUtcMs).toBe(Date.UTC(2025, 0, 14, 23));
});

it('notes and warns of dates that mix two orders', () => {
  const text = 'time (UTC);EUR/MWh\n01.04.2026 00:00;90\n04/15/2026 00:00;95\n04/15/2026 01:00;99';
  const doubt = 'line 2: "01.04.2026 00:00" seems to put the day first';

  expect(readPriceFile(fileWith(text)).notes).toContainEqual(expect.stringContaining(doubt));
  expect(process.emitWarning).toHaveBeenCalledWith(expect.stringContaining(`price file, ${doubt}`));
});

describe('units and currencies', () => {
  it.each(['€ € -12,5', '€ -€ 12,5', '-12,5 € €'])('reads %s', (cell) =>
    expect(values(`time;price\n${AT};${cell}`)).toEqual([-12.5]),
  );

  it('does not take crowns per kWh for euros per MWh', () => {
    expect(() => read(`time,price\n${AT},1.41938`)).toThrow('states no unit');
  });

  it.each([
    ['Preis [ct/kWh]', 125],
    ['c€/kWh', 125],
    ['Cent/kWh', 125],
    ['hinta snt/kWh', 125],
    ['price (c/kWh)', 125],
    ['price_eurocent_per_kwh', 125],
    ['prezzo (centesimi di euro/kWh)', 125],
    ['priceEurPerKwh', 12_500],
    ['€/KWH', 12_500],
    ['Euro/MWh', 12.5],
    ['SpotPriceEUR', 12.5],
    ['Gas and power price', 12.5],
  ])('reads 12,5 under "%s" as %d EUR/MWh', (name, price) => {
    expect(values(`time;${name}\n${AT};12,5`)).toEqual([price]);
  });

  it.each([
    `Prices in ct/kWh\ntime;price\n${AT};12,5`,
    `Unit;ct/kWh\ntime;price\n${AT};12,5`,
    `time;price\n;ct/kWh\n${AT};12,5`,
    `time;price;unit\n${AT};12,5;ct/kWh`,
    `time;price\n${AT};12,5 ct/kWh`,
  ])('finds the unit in %j', (text) => expect(values(text)).toEqual([125]));

  it.each([
    ['SpotPriceDKK', 'DKK'],
    ['PLN/MWh', 'PLN'],
    ['£/MWh', 'GBP'],
    ['öre/kWh', 'ORE'],
    ['price (INR/MWh)', 'INR'],
  ])('refuses %s even with a unit option', (name, currency) => {
    expect(() => read(`time;${name}\n${AT};50`, { priceUnit: 'EUR/MWh' })).toThrow(currency);
  });

  it('takes neither a currency nor a time zone from an export remark', () => {
    const [first] = read('Exported 14:05 CET,by Ron\nutc,price\n2025-01-15 00:00,50');
    expect(first).toMatchObject({ startUtcMs: Date.parse(AT), priceMicroEurPerKwh: 50_000 });
  });

  it('checks the currency of every row', () => {
    expect(() => read(`time,price,currency\n${AT},50,EUR\n2025-01-15T01:00Z,50,SEK`)).toThrow(/line 3.*SEK/);
  });
});

describe('ambiguous files', () => {
  const smard =
    'Datum von;Deutschland/Luxemburg [€/MWh];∅ Anrainer DE/LU [€/MWh];DE/AT/LU [€/MWh];Österreich [€/MWh];Italien (Nord) [€/MWh]\n15.01.2025 00:00;1.010,50;20;-;-30;40';
  const omie =
    'OMIE - Mercado;;;15/10/2025;\n;H1Q1;H1Q2;H1Q3\nPrecio marginal en el sistema español (EUR/MWh);1;2;3\nPrecio marginal en el sistema portugués (EUR/MWh);4;5;6\nEnergía total (MWh);7;8;9';
  const energinet =
    'HourUTC;HourDK;PriceArea;SpotPriceDKK;SpotPriceEUR\n2025-01-15 00:00;2025-01-15 01:00;DK1;746;100\n2025-01-15 00:00;2025-01-15 01:00;DK2;373;50';

  it.each<[string, PriceReadOptions, number[], string]>([
    ['--zone', { price: 'DE-LU' }, [1010.5], smard],
    ['--zone', { price: 'AT' }, [-30], smard],
    ['--zone', { price: 'nord' }, [40], smard],
    ['--zone', { price: 'PT' }, [4, 5, 6], omie],
    ['--zone', { price: 'ES' }, [20.5], 'MARGINALPDBC;\n2025;01;15;1;10.5;20.5;\n*'],
    ['--zone', { price: 'dk2' }, [50], energinet],
    ['--zone', { price: 'Atlantis' }, [20], `time,FR,Atlantis\n${AT},10,20`],
    ['--price-column', { priceColumn: 'sell' }, [20], `time,buy price,sell price\n${AT},10,20`],
    ['--price-column', { priceColumn: '3' }, [47], `${AT},4,47`],
    ['--price-column', { priceColumn: '2' }, [900], `time,Load (MW)\n${AT},900`],
    ['--price-unit', { priceUnit: 'EUR/kWh' }, [120], `time,price\n${AT},0.12`],
    ['--price-time-zone', { priceTimeZone: 'UTC' }, [50], 'time,price\n2025-01-15 00:00,50'],
    ['--price-time-format', { priceTimeFormat: 'DDMMYYYY/HH' }, [50], 'utc,price\n01022025/00,50'],
    ['--price-date-order', { priceDateOrder: 'dmy' }, [50], 'utc,price\n01/02/2025 00:00,50'],
    [
      '--price-decimal-mark',
      { priceDecimalMark: 'comma' },
      [987, 1234],
      `time;price\n${AT};987\n2025-01-15T01:00Z;1.234`,
    ],
  ])('names %s, and reads with %j', (flag, options, prices, text) => {
    expect(() => read(text)).toThrow(naming(flag));
    expect(values(text, options)).toEqual(prices);
  });

  it.each([
    ['entsoe-site-old.csv', 'nord', 48],
    ['entsoe-site-new.csv', 'IT-North', 96],
    ['entsoe-sequence-2-finer.xml', 'DE_LU', 24],
    ['gme-daily.xml', 'NORD', 24],
    ['energy-charts.csv', 'DE', 24],
  ])('%s holds %s and no other zone', (name, price, count) => {
    expect(read(fixture(name), { price })).toHaveLength(count);
    expect(() => read(fixture(name), { price: 'FR' })).toThrow(naming('--zone'));
  });

  it.each(['retail_price,spot_price', 'wind,day_ahead', 'volume,value'])(
    'finds the wholesale price in %s',
    (names) => {
      const { prices } = readPriceFile(fileWith(`time,${names}\n${AT},250,50`), {}, () => {});
      expect(prices).toMatchObject([{ priceMicroEurPerKwh: 50_000 }]);
    },
  );

  it('never substitutes another column for an empty one', () => {
    expect(() => read('Data;Ora;PUN;NORD\n20250115;1;;50')).toThrow('"PUN" holds no prices');
    expect(() => read(`time,Day-ahead Price,Intraday Price\n${AT},,50`)).toThrow('holds no prices');
  });

  it('takes the coupled auction of an export with two sequences', () => {
    expect(values(`MTU,Sequence,Price\n${AT},Sequence 2,20\n${AT},Sequence 1,10`)).toEqual([10]);
  });

  it.each([`time,price,zone\n${AT},4,47,IT`, `time,price\n${AT},1,234.5`, `time,price,note\n${AT},4,47,`])(
    'refuses the split number in %j',
    (text) => {
      expect(() => read(text)).toThrow('columns but the header');
    },
  );
});

describe('A44 documents', () => {
  const mistyped = fixture('entsoe-mistyped-year.xml');
  const sound = mistyped.replace('2035', '2025');
  const withSecond = (change: (series: string) => string) =>
    sound.replace(
      /<TimeSeries>.*<\/TimeSeries>/s,
      (series) => change(series.replace('>0.25<', '>99<')) + series,
    );

  it.each(['2205-01-14', '2025-02-14', '2025-01-15'])(
    'refuses a period of two hours that ends on %s',
    (date) => {
      expect(() => read(mistyped.replace('2035-01-14', date))).toThrow(/period from .* has no point/);
    },
  );

  it('needs a zone when there are two', () => {
    const text = withSecond((series) => series.replaceAll('10Y1001A1001A82H', '10YFR-RTE------C'));
    expect(() => read(text)).toThrow(naming('--zone'));
    expect(['FR', '10Y1001A1001A82H'].map((price) => values(text, { price })[0])).toEqual([99, 0.25]);
  });

  it('skips intraday series and refuses day-ahead series that disagree', () => {
    expect(values(withSecond((series) => series.replace('type>A01', 'type>A07')))[0]).toBe(0.25);
    expect(() => read(withSecond((series) => series))).toThrow('different prices');
  });

  it('repeats an omitted point only for curve type A03', () => {
    const text = sound.replace(/<Point><position>2<.*/, '');
    expect([values(text)[1], values(text.replace('A03', 'A01'))[1]]).toEqual([0.25, 11.49]);
  });
});

it.each(SHEET_FORMATS)('applies a merged day and price of an .%s file to each hour and zone', (format) => {
  const sheet = writeMergedSheet(format, [
    ['Data', 'Ora', 'NORD', 'SUD'],
    [20260401, 1, 50, '<'],
    ['^', 2, '^', '^'],
    ['^', 3, 60, 70],
  ]);
  const { prices } = readPriceFile(fileWith(sheet), { priceColumn: 'SUD' });

  expect(prices.map((price) => price.priceMicroEurPerKwh)).toEqual([50_000, 50_000, 70_000]);
});

describe('a repeated autumn hour that is stamped a minute late', () => {
  const table = (times: string) =>
    ['Time,Price (EUR/MWh)', ...times.split(' ').map((time, i) => `2025-10-26 ${time},${i}`)].join('\n');
  const readLocal = (times: string) =>
    readPriceFile(fileWith(table(times)), { priceTimeZone: 'Europe/Rome' });
  const listPrices = (times: string) =>
    readLocal(times).prices.map((price) => price.priceMicroEurPerKwh / 1000);

  it('is the second one, with a note', () => {
    const { prices, notes } = readLocal('01:00 02:00 02:01 03:00');
    const starts = ['25T23', '26T00', '26T01', '26T02'].map((hour) => Date.parse(`2025-10-${hour}:00Z`));

    expect(prices.map(({ startUtcMs, lengthMs }) => [startUtcMs, lengthMs])).toEqual(
      starts.map((ms) => [ms, 3_600_000]),
    );
    expect(notes.join()).toContain('clock change');
  });

  it('may have quarter hours, in any order', () => {
    expect(listPrices('01:45 02:00 02:01 02:15 02:16 02:30 02:31 02:45 02:46 03:00')).toEqual([
      0, 1, 3, 5, 7, 2, 4, 6, 8, 9,
    ]);
    expect(listPrices('03:00 02:01 02:00 01:00')).toEqual([3, 2, 1, 0]);
  });

  // 1761436800 is midnight UTC, the first 02:00 in Rome.
  const readUnix = (minutes, options = {}) => {
    const rows = minutes.map((minute, i) => `${1_761_436_800 + 60 * minute},${i}`);
    return readPriceFile(fileWith(['Time,Price (EUR/MWh)', ...rows].join('\n')), options);
  };

  it.each([
    ['in winter time', [-60, 0, 61, 120], {}],
    ['in summer time', [-60, 0, 1, 120], {}],
    ['with its twin in winter time', [-60, 60, 61, 120], {}],
    ['with a zone', [-60, 0, 1, 120], { priceTimeZone: 'UTC' }],
    ['with a format', [-60, 0, 1, 120], { priceTimeFormat: 'X' }],
    ['as local time', [60, 120, 121, 180], { priceTimeZone: 'Europe/Brussels' }],
  ])('is read in Unix seconds %s', (_, minutes, options) => {
    const { prices, notes } = readUnix(minutes, options);

    expect(prices).toEqual(
      ['25T23', '26T00', '26T01', '26T02'].map((hour, i) => ({
        startUtcMs: Date.parse(`2025-10-${hour}:00Z`),
        lengthMs: 3_600_000,
        priceMicroEurPerKwh: 1000 * i,
      })),
    );
    expect(notes.join()).toContain('clock change');
  });

  it('asks for the zone of Unix seconds that count local time', () => {
    const remedy = expect.stringMatching(/Europe\/Brussels.*--price-time-zone/);
    expect(() => readUnix([60, 120, 121, 180])).toThrow(expect.objectContaining({ remedy }));
  });

  it('is refused in any other hour', () => {
    expect(() => readUnix([240, 300, 301, 360])).toThrow('does not start on a quarter hour');
    expect(() => readLocal('04:00 05:00 05:01 06:00')).toThrow('does not start on a quarter hour');
  });
});
