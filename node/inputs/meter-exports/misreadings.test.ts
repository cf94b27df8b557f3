/** Files whose first plausible column or sheet is the wrong one, and totals that only seem wrong. */
import { expect, it } from 'vitest';
import { tempFiles } from '../tables/testing/temp-files.ts';
import { workbook } from '../tables/testing/workbook.ts';
import { ProfileReader } from './reader.ts';
import { totalWh } from './series.ts';

const write = tempFiles();

const hours = (cell: string | number, day = 1) =>
  Array.from({ length: 24 }, (_, hour) => [`2026-04-0${day} ${hour}:00`, cell]);
const csv = (heading: string, cell: string | number) => [`Start,${heading}`, ...hours(cell)].join('\n');

function read(content: string | Buffer, options = {}, isStrict = true) {
  const { meters, notices } = new ProfileReader({ timeZone: 'UTC', isStrict }).meters({
    file: write(content),
    ...options,
  });
  return {
    wh: totalWh(meters[0].channels.import.series),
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
  'asks whether %s is the whole import',
  (heading) => {
    expect(() => read(csv(heading, 1))).toThrow('left after sharing');
    expect(read(csv(heading, 1), {}, false).notices.join()).toContain('left after sharing');
    expect(read(csv(heading, 1), { importColumn: heading }).wh).toBe(24_000);
    expect(read(csv(`${heading},Import (kWh)`, '1,2')).wh).toBe(48_000);
  },
);

it('does not take a restaurant for the rest', () => {
  expect(read(csv('Restaurantverbrauch (kWh)', 1)).wh).toBe(24_000);
});

it.each([
  ['Export', '€0.30'],
  ['Einspeisevergütung', '0.30'],
  ['Export (SEK)', '0.30'],
  ['Betrag', '0.30'],
])('never takes %s with %s for energy', (heading, cell) => {
  expect(() => read(csv(heading, cell), { unit: 'kWh' })).toThrow('no column holds electrical energy');
  expect(read(csv(`${heading},Import (kWh)`, `${cell},1`))).toMatchObject({
    wh: 24_000,
    channels: ['import'],
  });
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
