import { expect, it } from 'vitest';
import { createOrderFinder } from './date-order.ts';

it.each([
  ['its own dates', 'Joined,Left|03/04/2026,15/04/2026|04/15/2026', ['mdy']],
  ['its own dates, beside dotted ones', 'Joined,Left|03/04/2026,30.04.2026|04/15/2026|16.04.2026', ['mdy']],
  ["its own dates, against another's heading", 'Joined,Left (DD/MM/YYYY)|03/04/2026|04/15/2026', ['mdy']],
  ['its heading', 'Joined (MM/DD/YYYY),Left (DD/MM/YYYY)|03/04/2026', ['mdy']],
  ["another's heading", 'Joined,Left (DD/MM/YYYY)|03/04/2026', ['dmy']],
  ["another's dates", 'Joined,Left|03/04/2026,04/15/2026|,30.04.2026', ['mdy']],
  ['its dots', 'Joined,Left|03.04.2026,04/15/2026', ['dmy']],
  ['its own dotted dates', 'Joined,Left|03.04.2026|04.15.2026', ['mdy']],
  ['nothing', 'Joined,Left|03/04/2026,2026-04-15', ['dmy', 'mdy']],
])('decides the date order of a column by %s', (_, text, expected) => {
  const [header, ...rows] = text.split('|').map((row, i) => ({ line: i + 1, cells: row.split(',') }));

  expect(createOrderFinder(header, rows, [0, 1])(rows[0].cells[0], 0)).toEqual(expected);
});
