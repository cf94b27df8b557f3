/** Columns of gas, repeated columns and marked ones, and the remedies for them. All values are invented. */
import { describe, expect, it } from 'vitest';
import { readPriceFile } from '../feeds/wholesale/load.ts';
import { tempFiles } from '../tables/testing/temp-files.ts';
import { ProfileReader } from './reader.ts';
import { summarizeMeters } from './summary.ts';

const write = tempFiles();
const HOURS = Array.from({ length: 72 }, (_, hour) => hour);
const stampAt = (hour: number) => new Date(Date.UTC(2026, 5, 1, hour)).toISOString();

/** 36 kWh in all. Each tariff has half of them, and the other meter has 144. */
const use = (hour: number) => [0.2, 0.7, 0.5, 0.3, 0.9, 0.4][hour % 6];
const high = (hour: number) => (hour % 24 >= 6 && hour % 24 < 18 ? use(hour) : 0);
const low = (hour: number) => use(hour) - high(hour);
const other = (hour: number) => 1 + (hour % 3);
const register = (flow) => (hour: number) =>
  (5000 + HOURS.slice(0, hour).reduce((sum, own) => sum + flow(own), 0)).toFixed(3);

const buildTable = (head: string, ...columns) =>
  [head, ...HOURS.map((hour) => [stampAt(hour), ...columns.map((column) => column(hour))].join(';'))].join(
    '\n',
  );

function read(text: string, options = {}, rules = {}) {
  const reader = new ProfileReader({ timeZone: 'UTC', ...rules });
  const { meters, notices, layoutName } = reader.meters({ file: write(text), ...options });
  return { kwh: summarizeMeters(meters).importWh / 1000, notices: notices.join('\n'), layoutName };
}

describe('gas and water', () => {
  const TARIFFS = ['Verbruik laag (kWh)', 'Verbruik hoog (kWh)'];
  const HEADER = `Start;${TARIFFS.join(';')};Verbruik`;

  it.each([
    ';Stroom;;Gas',
    ';;;[m³]',
    'Periode;Stroom;;Water',
    ';;;Gasmeter G4 woning',
    ';Luce;;Acqua',
    'Zähler;Haus;;Heizung [m³]',
    'Zähler;Haus;;Gas Keller',
  ])('are left out below %j', (groups) => {
    const text = buildTable(`${groups}\n${HEADER}`, low, high, other);
    expect(read(text)).toMatchObject({ kwh: 36, layoutName: HEADER.replaceAll(';', ' | ') });
  });

  it('are left out in every column of their group, and under their own name', () => {
    const groups = ';Gas [m3];;Stroom [kWh]\nStart;Verbruik dag;Verbruik nacht;Verbruik';
    expect(read(buildTable(groups, other, other, use)).kwh).toBe(36);
    expect(read(buildTable('Start;Consumo (kWh);Consumo acqua', use, other)).kwh).toBe(36);
  });

  it.each([
    'Supplier;British Gas',
    ';British Gas',
    'Address;5 Water Lane',
    ';Gas und Strom',
    ';Water heater',
    'Gas;',
  ])('are not suspected below %j', (title) =>
    expect(read(buildTable(`${title}\nStart;Import (kWh);Export (kWh)`, use, () => 0)).kwh).toBe(36),
  );

  it.each([
    ['more', other],
    ['less', () => 0.1],
  ])('stop a file whose plain column is %s than its tariffs, until they are named', (_, plain) => {
    const text = buildTable(HEADER, low, high, plain);
    expect(() => read(text)).toThrow(
      expect.objectContaining({
        message: expect.stringContaining('"Verbruik" is not the sum of'),
        remedy: expect.stringContaining('"importColumn": either every tariff'),
      }),
    );
    expect(read(text, { importColumn: TARIFFS }).kwh).toBe(36);
  });

  it.each([
    ';Flat 2 Water Lane',
    'Address;Gas Street 12',
    'Stromlieferant;Gas- und E-Werk',
    'Supplier:;Gas Natural Fenosa',
    'Netzbetreiber;Gas- und E-Werk',
    'Straße;Gas Weg 1',
    'Customer;Gas Monkey Garage',
    'Name des Kunden;Gas Müller GmbH',
  ])('are not suspected in a heading without a unit below %j', (title) =>
    expect(read(buildTable(`${title}\nStart;Import`, use)).kwh).toBe(36),
  );

  it.each(['Utility type;Gas supply', 'Customer type;Gas residential', 'Name;Gas Heizung'])(
    'stop a file with the title %j',
    (title) => expect(() => read(buildTable(`${title}\nStart;Import`, use))).toThrow(/gas/i),
  );

  it('are suspected from 5 % beyond the tariffs, and stop a file from 10 %', () => {
    const readWith = (factor) =>
      read(buildTable(`${HEADER} (kWh)`, low, high, (hour) => (factor * use(hour)).toFixed(3)));

    expect(readWith(1.04).notices).toBe('');
    expect(readWith(1.08).notices).toContain('although it differs');
    expect(() => readWith(1.12)).toThrow('is not the sum of');
  });

  it('stop a file whose tariffs are registers', () => {
    const text = buildTable(
      'Start;Bezug HT Stand (kWh);Bezug NT Stand (kWh);Bezug (kWh)',
      register(high),
      register(low),
      other,
    );
    expect(() => read(text)).toThrow('is not the sum of');
  });

  it('are suspected beside one smaller tariff, which may be a part', () => {
    const text = buildTable('Start;Verbruik normaal (kWh);Verbruik (kWh)', use, other);
    expect(read(text).notices).toMatch(/read as the whole import, although it differs.*name every tariff/);
    expect(read(text, { importColumn: 'Verbruik normaal (kWh)' }).kwh).toBe(36);
  });
});

describe('a column that repeats a counted one', () => {
  const wholeKwh = (hour: number) => Math.floor(Number(register(use)(hour)));
  const peak = (hour: number) => (hour % 24 === 16 ? use(hour) : 0);
  const offPeak = (hour: number) => use(hour) - peak(hour);
  const offPeakToHalfPast = (hour: number) => offPeak(hour) / ([15, 17].includes(hour % 24) ? 2 : 1);
  const orEmpty = (flow) => (hour: number) => flow(hour) || '';
  const daily = (hour: number) => (hour % 24 === 0 ? register(use)(hour) : '');

  it.each([
    ['Import (kWh);Meter reading (kWh)', use, register(use)],
    ['Import (kWh);Meter reading import (kWh)', use, wholeKwh],
    ['Import (kWh);Meter reading (kWh)', use, daily],
    ['Import (kWh);Import (W)', use, (hour) => 1000 * use(hour)],
    ['Import (kWh);Import HT (kWh);Import NT (kWh)', use, high, low],
    ['Import (kWh);Import HT (kWh)', use, high],
    ['Import HT (kWh);Import NT (kWh);Import total (kWh)', high, low, use],
    ['Import off-peak (kWh);Import peak (kWh);Import total (kWh)', offPeak, peak, use],
    ['Import NT (kWh);Import (kWh)', offPeak, use],
    ['Import NT (kWh);Import (kWh)', offPeakToHalfPast, use],
    ['Import NT (kWh);Import HT (kWh);Import HT+NT (kWh)', offPeak, peak, use],
    ['Import standard (kWh);Import peak (kWh);Import total (kWh)', offPeak, peak, use],
    ['Import standard (kWh);Import total (kWh)', offPeak, use],
    ['Import NT (kWh);Import (kWh)', orEmpty(offPeak), use],
    ['Import standard (kWh);Import peak (kWh);Import total (kWh)', orEmpty(offPeak), orEmpty(peak), use],
    ['Import HT+NT (kWh);Import standard (kWh);Import peak (kWh)', use, offPeak, peak],
    [
      'Import (kWh);Meter reading import HT (kWh);Meter reading import NT (kWh)',
      use,
      register(high),
      register(low),
    ],
    ['Import HT (kWh);Import NT (kWh);Meter reading import (kWh)', high, low, register(use)],
    ['Import (kWh);Import L1 (kWh);Import L2 (kWh)', use, (hour) => use(hour) - 0.1, () => 0.1],
  ])('gets no notice in %s (%#)', (headings, ...columns) => {
    expect(read(buildTable(`Start;${headings}`, ...columns))).toMatchObject({ kwh: 36, notices: '' });
  });

  it('may be the raw copy of a column in which three spikes of ten days were removed', () => {
    const rows = Array.from({ length: 240 }, (_, hour) =>
      [stampAt(hour), ...([50, 51, 52].includes(hour) ? [0, 9] : [use(hour), use(hour)])].join(';'),
    );

    // Ten days have 120 kWh, and those three hours 1.7.
    expect(read(['Start;Import (kWh);Import raw (kWh)', ...rows].join('\n'))).toMatchObject({
      kwh: 118.3,
      notices: expect.stringContaining('"Import (kWh)" is read, but "Import raw (kWh)" differs'),
    });
  });

  it('is named if it may be a tariff or a corrected copy, until the user chooses', () => {
    const headings = 'Start;Import standard (kWh);Import (kWh)';
    const text = buildTable(headings, offPeak, use);

    expect(read(text)).toMatchObject({
      kwh: 36,
      notices: expect.stringContaining('"Import (kWh)" is read, but "Import standard (kWh)" differs'),
    });
    expect(read(text, { importColumn: 'Import (kWh)' })).toMatchObject({ kwh: 36, notices: '' });
    expect(read(buildTable(headings, use, use))).toMatchObject({ kwh: 36, notices: '' });
  });

  it('may be a part that has a value where the total lacks one', () => {
    const total = (hour: number) => (hour === 50 ? '' : use(hour));
    const community = (hour: number) => (high(hour) ? 0.1 : 0);
    const grid = (hour: number) => (use(hour) - community(hour)).toFixed(1);
    const headings = 'Start;Import total (kWh);Import grid (kWh);Import community (kWh)';

    expect(read(buildTable(headings, total, grid, community)).kwh).toBe(35.5);
  });

  it('may be a register of whole kWh in a home that uses little', () => {
    const little = (hour: number) => Math.round(130 * use(hour)) / 1000;
    const whole = (hour: number) => Math.floor(Number(register(little)(hour)));

    expect(read(buildTable('Start;Import (kWh);Meter reading import (kWh)', little, whole)).notices).toBe('');
  });

  it('is named if it was chosen too, and counts once without that', () => {
    const text = buildTable('Start;Import (kWh);Meter reading (kWh)', use, register(use));
    expect(read(text, { importColumn: ['Import (kWh)', 'Meter reading (kWh)'] }).notices).toMatch(
      /"Meter reading \(kWh\)" repeats .* twice; leave it out of "importColumn"/,
    );
    expect(read(text, { importColumn: 'Import (kWh)' })).toMatchObject({ kwh: 36, notices: '' });
  });

  it.each([
    [12, true],
    [13, false],
  ])('is looked for among %i chosen columns: %s', (count, isFound) => {
    const names = [...HOURS.slice(1, count).map((i) => `Import ${i} (kWh)`), 'Meter reading (kWh)'];
    const text = buildTable(`Start;${names.join(';')}`, ...Array(count - 1).fill(use), register(use));

    expect(read(text, { importColumn: names }).notices.includes('counts twice')).toBe(isFound);
  });

  it("is not another meter's register, which is counted if it is named with the counted one", () => {
    const text = buildTable('Start;Import (kWh);Meter reading (kWh)', use, register(other));
    expect(read(text).notices).toMatch(/the register counted 138.000 kWh .* add up to 34.500 kWh/);

    // No reading ends the last hour, which has 3 kWh.
    expect(read(text, { importColumn: ['Import (kWh)', 'Meter reading (kWh)'] }).kwh).toBe(177);
    expect(read(text.replace('Meter', '#Meter'))).toMatchObject({ kwh: 36, notices: '' });
  });
});

describe('a heading that starts with #', () => {
  const TWO = buildTable('Start;Import A (kWh);#Import B (kWh)', use, other);

  it('is not counted, unless it is named or there is no other', () => {
    expect(read(TWO)).toMatchObject({ kwh: 36, notices: '' });
    expect(read(TWO, { column: '#Import B (kWh)' }).kwh).toBe(144);
    expect(read(TWO, { importColumn: '#Import B (kWh)' }).kwh).toBe(144);
    expect(read(buildTable('Start;#Import (kWh)', use)).kwh).toBe(36);
    expect(
      read(buildTable('Start;#1 Import (kWh);#2 Import (kWh);Shop Import (kWh)', use, use, other)).kwh,
    ).toBe(216);
  });

  it('still names the direction of the column that it repeats', () => {
    const text = buildTable('Start;Value (kWh);#Meter reading export (kWh)', use, register(use));
    const { meters } = new ProfileReader({ timeZone: 'UTC' }).meters({ file: write(text) });
    expect(summarizeMeters(meters)).toMatchObject({ importWh: 0, exportWh: 36_000 });
  });

  it.each([
    'Customer;Example\n#Cost;Start;Import (kWh)',
    '#Cost;Start;Import (kWh)\n# Provisional; may change',
    'Customer;Example\n#Cost;Start;Import\nEUR;;kWh',
    'Cost;Start;Import (kWh)\n# Provisional; may; change',
  ])('may begin the header in %j', (head) => {
    const rows = HOURS.map((hour) => [other(hour), stampAt(hour), use(hour)].join(';'));
    expect(read([head, ...rows].join('\n')).kwh).toBe(36);
  });

  it('holds no prices beside another column, unless it is named', () => {
    const path = write(
      buildTable(
        'Start;#Price (EUR/MWh);Spot (EUR/MWh)',
        () => 50,
        () => 80,
      ),
    );
    const readColumn = (...args) => readPriceFile(path, ...args).column;

    expect(readColumn()).toBe('Spot (EUR/MWh)');
    expect(readColumn({ priceColumn: '#Price (EUR/MWh)' })).toBe('#Price (EUR/MWh)');
  });
});
