import { expect, it } from 'vitest';
import { csvGrid } from '../tables/csv.ts';
import { findTable } from '../tables/layout.ts';
import { findTimeColumns } from '../tables/time-columns.ts';
import { readTimeline } from './timeline.ts';

it('gives notice of dotted dates that it reads month first', () => {
  const text = 'time;kWh\n04.01.2026 00:00;1\n04.01.2026 01:00;1\n04/15/2026 00:00;1';
  const table = findTable(csvGrid(text, 'utf-8'));
  const { startMs, notices } = readTimeline(table, findTimeColumns(table), { timeZone: 'UTC' }, {});

  expect(startMs[0]).toBe(Date.parse('2026-04-01T00:00Z'));
  expect(notices).toEqual([expect.stringContaining('All are read month first')]);
});
