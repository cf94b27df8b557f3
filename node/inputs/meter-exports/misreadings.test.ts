/** Files whose first plausible column or sheet is the wrong one, and totals that only seem wrong. */
import { expect, it } from 'vitest';
import { sumBy } from '../../platform/util/sums.ts';
import { tempFiles } from '../tables/testing/temp-files.ts';
import { workbook } from '../tables/testing/workbook.ts';
import { ProfileReader } from './reader.ts';
import { totalWh } from './series.ts';

const write = tempFiles();

const hours = (cell: string | number, day = 1) =>
  Array.from({ length: 24 }, (_, hour) => [`2026-04-0${day} ${hour}:00`, cell]);
const csv = (heading: string, cell: string | number) => [`Start,${heading}`, ...hours(cell)].join('\n');

function read(content: string | Buffer, options = {}, isStrict = true, knownIds: string[] = []) {
  const { meters, notices } = new ProfileReader({ timeZone: 'UTC', isStrict, knownIds }).meters({
    file: write(content),
    ...options,
  });
  const sum = (channel) =>
    sumBy(meters, ({ channels }) => (channels[channel] ? totalWh(channels[channel].series) : 0));
  return {
    wh: sum('import'),
    exportWh: sum('export'),
    channels: Object.keys(meters[0].channels),
    notices,
  };
}

it.each(['3', '3.2', '3.22'])('accepts %s as the total of 3.216 kWh', (total) => {
  expect(read(`${csv('Import (kWh)', 0.134)}\nTotal,${total}`).wh).toBe(3216);
});

it.each(['4', '2', '3.4', '3.00'])('refuses %s as the total of 3.216 kWh', (total) => {
  expect(() => read(`${csv('Import (kWh)', 0.134)}\nTotal,${total}`)).toThrow('is not the sum');
});

it('checks a total that follows the id of its meter', () => {
  const rows = Array.from({ length: 24 }, (_, hour) => `M1,2025-04-07 ${hour}:00,0.5`);
  const withFooter = (footer) => ['Meter,Time,Import (kWh)', ...rows, footer].join('\n');

  expect(read(withFooter('M1,Total,12')).wh).toBe(12_000);
  expect(() => read(withFooter('M1,Total,20'))).toThrow('is not the sum');
  expect(() => read(withFooter('M1,Max Road,12'))).toThrow('is not a date');
});

it.each(['Restverbrauch (kWh)', 'Residual import (kWh)'])(
  'warns that %s may not be the whole import',
  (heading) => {
    const warned = {
      wh: 24_000,
      notices: expect.arrayContaining([expect.stringContaining('left after sharing')]),
    };
    expect(read(csv(heading, 1))).toMatchObject(warned);
    expect(read(csv(`${heading},Eigendeckung (kWh)`, '1,0'))).toMatchObject(warned);
    expect(read(csv(`${heading},Eigendeckung (kWh)`, '1,2'))).toMatchObject(warned);

    expect(read(csv(heading, 1), { importColumn: heading })).toMatchObject({ wh: 24_000, notices: [] });
    expect(read(csv(`${heading},Import (kWh)`, '1,2')).wh).toBe(48_000);
  },
);

it.each([
  ['PV-Erzeugung (kWh),Eigenverbrauch (kWh),Resteinspeisung (kWh)', '5,2,3', false],
  ['PV-Erzeugung (kWh),Eigenverbrauch (kWh),Resteinspeisung (kWh)', '6,2,3', true],
  ['Produzione (kWh),Autoconsumo (kWh),Energia residua immessa in rete (kWh)', '5,2,3', false],
  ['Remaining export after own use (kWh)', '3', false],
])('reads the export of %s with %s; warns: %s', (headings, cells, isWarned) => {
  const { exportWh, notices } = read(csv(`${headings},Import (kWh)`, `${cells},1`));
  expect([exportWh, notices.join().includes('left after sharing')]).toEqual([72_000, isWarned]);
});

it.each([
  'Consumo totale (kWh),Autoconsumo condiviso (kWh),Prelievo residuo (kWh)',
  'Consommation totale (kWh),Autoconsommation partagée (kWh),Soutirage résiduel (kWh)',
])('does not take shared energy for own use in %s', (headings) => {
  expect(read(csv(headings, '5,2,3')).notices.join()).toContain('left after sharing');
});

it('does not take a restaurant for the rest', () => {
  expect(read(csv('Restaurantverbrauch (kWh)', 1)).wh).toBe(24_000);
});

it.each([
  ['Export', '€0.30', { unit: 'kWh' }],
  ['Einspeisevergütung', '0.30', {}],
  ['Export (SEK)', '0.30', { unit: 'kWh' }],
  ['Betrag', '0.30', {}],
])('does not take %s with %s for energy', (heading, cell, options) => {
  expect(() => read(csv(heading, cell), options)).toThrow(
    /no column holds electrical energy|unit .* is unknown/,
  );
  expect(read(csv(`${heading},Import (kWh)`, `${cell},1`))).toMatchObject({
    wh: 24_000,
    channels: ['import'],
  });
});

it.each([
  ['a unit column', csv('Montant,Unit', '1,kWh'), {}, false],
  ['a unit in the cells', csv('Importo', '1 kWh'), {}, false],
  ['an accent', csv('Importé', 1).replace(/1$/m, '0.5').replace(/1$/, '1.5'), {}, false],
  ['the opposite direction', csv('Importe,Exporte,Unit', '1,0,kWh'), {}, false],
  ['a title', `Values in kWh\n${csv('Importe', 1)}`, {}, true],
  ['an option', csv('Betrag', 1), { unit: 'kWh' }, true],
])('lets %s outrank a word for money', (_, text, options, isWarned) => {
  const { wh, notices } = read(text, options);
  expect([wh, notices.join().includes('suggests money')]).toEqual([24_000, isWarned]);
});

it('leaves out money beside energy, whatever unit the table states, unless a member has that name', () => {
  expect(read(csv('Consumo,Importe,Unidad', '1,0.3,kWh')).wh).toBe(24_000);
  expect(read(csv('Import Rossi,Import Costi,Unit', '1,2,kWh'), {}, true, ['Rossi', 'Costi']).wh).toBe(
    72_000,
  );
});

it.each([
  'Bezug (kWh),Rücklieferung (kWh)',
  'Netzbezug (kWh),Rueckspeisung (kWh)',
  'Importé (kWh),Exporté (kWh)',
  'Énergie importée (kWh),Énergie exportée (kWh)',
  'Soutirage (kWh),Refoulement (kWh)',
  'Énergie achetée (kWh),Énergie vendue (kWh)',
])('reads the directions of %s', (headings) => {
  expect(read(csv(headings, '1,2'))).toMatchObject({ wh: 24_000, exportWh: 48_000, notices: [] });
});

it('places rows without times by their order, if every day is whole', () => {
  const table = (counts: Record<string, number>) =>
    [
      'Date,Import (Wh)',
      ...Object.entries(counts).flatMap(([day, length]) =>
        Array.from({ length }, (_, i) => `${day},${(i * 7) % 10}`),
      ),
    ].join('\n');
  const readSeries = (counts) =>
    new ProfileReader({ timeZone: 'Europe/Zurich', isStrict: true }).series(
      { file: write(table(counts)) },
      'import',
    );

  // Clocks go back on the 25th, so its last quarter hour begins at 22:45 UTC.
  const { series, notices } = readSeries({ '2026-10-24': 96, '2026-10-25': 100 });
  expect([series.startMs.at(-1), series.wh.at(-1)]).toEqual([Date.parse('2026-10-25T22:45Z'), 3]);
  expect(notices.join()).toContain('read in order from midnight');
  expect(readSeries({ '2026-04-01 00:00': 24, '2026-04-02 00:00': 24 }).series.endMs.at(-1)).toBe(
    Date.parse('2026-04-02T22:00Z'),
  );

  expect(() => readSeries({ '2026-10-24': 96, '2026-10-25': 96 })).toThrow('96 rows instead of 100');
  expect(() => readSeries({ '2026-04-01': 95, '2026-04-02': 96 })).toThrow('95 rows instead of 96');
  expect(() => readSeries({ '2026-04-02': 96, '2026-04-01': 96 })).toThrow('not in ascending order');
  expect(() => readSeries({ '2026-04-01': 1, '2026-04-02': 1 })).toThrow(/no time of day$/);
});

it('only warns of day totals before a finer sheet if they carry the allocation', () => {
  const header = ['Start', 'Import (kWh)', 'Shared (kWh)'];
  const days = ['Days', [header, ...[1, 2, 3].map((day) => [`2026-04-0${day} 00:00`, 24, 6])]];
  const fine = ['Hours', [header.slice(0, 2), ...[1, 2, 3].flatMap((day) => hours(1, day))]];

  const { wh, notices } = read(workbook([days, fine]), { receivedColumn: 'Shared (kWh)' });
  expect([wh, notices.join()]).toEqual([72_000, expect.stringMatching(/"Days".*"Hours"/)]);
});

it('names both of two sheets, and does not take day totals for the readings', () => {
  const header = ['Start', 'Import (kWh)'];
  const days = ['Days', [header, ...[1, 2, 3].map((day) => [`2026-04-0${day}`, 24])]];
  const fine = ['Hours', [header, ...[1, 2, 3].flatMap((day) => hours(1, day))]];

  expect(() => read(workbook([days, fine]))).toThrow(/"Days".*"Hours"/);
  const timed = ['Days', [header, ...[1, 2, 3].map((day) => [`2026-04-0${day} 00:00`, 24])]];
  expect(() => read(workbook([timed, fine]))).toThrow(/"Days".*"Hours"/);
  expect(read(workbook([days, fine]), { sheet: 'Hours' })).toMatchObject({ wh: 72_000, notices: [] });
  expect(read(workbook([fine, days])).notices.join()).toContain('"Hours" is read, but not "Days"');

  // Only invoices are stopped, and only by finer readings of the same flow.
  expect(read(workbook([timed, fine]), {}, false).notices.join()).toMatch(/"Days".*"Hours"/);
  for (const heading of ['Price (EUR/kWh)', 'Temperature (°C)', 'Export (kWh)'])
    expect(read(workbook([timed, ['Other', [['Start', heading], ...hours(1)]]])).wh).toBe(72_000);
});

it.each(['PV_Installatie_Indicator', 'has_solar'])('reads no energy from the flag %s', (flag) => {
  expect(read(csv(`Volume_Afname_KWh,${flag}`, '0.1,1'))).toMatchObject({ wh: 2400, channels: ['import'] });
});

it('tells a study of one value in every row of a week, until an option says what it is', () => {
  const week = ['Start,Import (kWh)', ...[1, 2, 3, 4, 5, 6, 7].flatMap((day) => hours(12.4, day))].join('\n');

  expect(read(week, {}, false).notices).toEqual([expect.stringContaining('one value in nearly every row')]);
  expect(read(week, { cumulative: false }, false)).toMatchObject({ wh: 168 * 12_400, notices: [] });
});
