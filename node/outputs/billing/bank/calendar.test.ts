import { expect, it } from 'vitest';
import { executionDay, lastUploadDay } from './calendar.ts';

it.each([
  ['a Monday', '2026-12-07', 14, '2026-12-21', '2026-12-18'],
  ['a Sunday', '2026-12-27', 14, '2027-01-11', '2027-01-08'],
  ['New Year', '2026-12-18', 14, '2027-01-04', '2026-12-31'],
  ['Good Friday', '2027-03-12', 14, '2027-03-30', '2027-03-25'],
  ['1 May', '2028-04-17', 14, '2028-05-02', '2028-04-28'],
  ['Christmas', '2028-12-11', 14, '2028-12-27', '2028-12-22'],
  ['a day without time to upload', '2027-01-09', 1, '2027-01-12', '2027-01-11'],
])('dates an order that would fall on %s', (_, issued, days, executed, uploaded) => {
  expect(executionDay(issued, days)).toBe(executed);
  expect(lastUploadDay(executed)).toBe(uploaded);
});
