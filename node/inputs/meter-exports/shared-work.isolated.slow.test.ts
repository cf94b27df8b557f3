import { expect, it, vi } from 'vitest';
import { tempFiles } from '../tables/testing/temp-files.ts';
import { readTimeAxis } from '../tables/time-axis.ts';
import { parseTimeCell } from '../tables/timestamps.ts';
import { ProfileReader } from './reader.ts';
import { table } from './testing/export-variants.ts';

vi.mock('../tables/time-axis.ts', { spy: true });
vi.mock('../tables/timestamps.ts', { spy: true });

const fileWith = tempFiles();
const read = (text: string, options = {}, timeZone = 'Europe/Rome') =>
  new ProfileReader({ timeZone }).series({ file: fileWith(text), ...options }, 'import').series;

it('parses equal time cells and equal time columns once across files', () => {
  for (let wh = 1; wh <= 20; wh++) expect(read(table('time,Wh', Array(96).fill(wh), 15)).wh[95]).toBe(wh);

  const parsed = vi.mocked(parseTimeCell).mock.results.flatMap(({ value }) => value ?? []);
  expect(new Set(parsed).size).toBe(96);
  expect(readTimeAxis).toHaveBeenCalledTimes(1);
});

it('does not share times that differ in a cell, a heading, a title or an option', () => {
  const text = 'time,Wh\n2025-01-15 00:00,1\n2025-01-15 01:00,2\n2025-01-15 02:00,3';
  const lastHour = (...args: Parameters<typeof read>) => new Date(read(...args).startMs[2]).getUTCHours();

  expect(lastHour(text)).toBe(1);
  expect(lastHour(text.replace('02:00', '03:00'))).toBe(2);
  expect(lastHour(text.replace('time', 'time UTC'))).toBe(2);
  expect(lastHour(`Times in EET\n${text}`)).toBe(0);
  expect(lastHour(`Times in UTC\n${text}`)).toBe(2);
  expect(lastHour(text, { stamp: 'end' })).toBe(0);
  expect(lastHour(text, {}, 'Europe/Lisbon')).toBe(2);
});
