import { afterEach, expect, it } from 'vitest';
import { formatFieldRows } from './field-rows.ts';

const row = (path, ...cells) => ({ path, cells });
const { isTTY, columns } = process.stdout;

afterEach(() => void Object.assign(process.stdout, { isTTY, columns }));

it('shows one row for the same field of all entries, unless all are asked for', () => {
  const rows = [row('a[0].x', '1', '2'), row('a[0].long', '300', '4'), row('a[7].x', '5', '6')];

  expect(formatFieldRows(rows, { full: false })).toEqual({
    lines: ['  a[0].x     1    2  +1 more', '  a[0].long  300  4'],
    isAbridged: true,
  });
  expect(formatFieldRows(rows, { full: true }).lines).toHaveLength(3);
  expect(formatFieldRows(rows.slice(0, 2), { full: false }).isAbridged).toBe(false);
});

it('lets no list hide another', () => {
  const trades = Array.from({ length: 20 }, (_, i) => row(`trades[0].field${i}`, '1'));
  const { lines } = formatFieldRows([...trades, row('settlements[0].x', '1')], { full: false });

  expect(lines.slice(-3)).toEqual([
    '  trades[0].field10  1',
    '  settlements[0].x   1',
    '  and 9 other fields in trades',
  ]);
});

it('keeps the values together on a narrow terminal', () => {
  Object.assign(process.stdout, { isTTY: true, columns: 24 });
  const rows = [row('short', 'n01 1', 'n04 2'), row('a.much.longer.path', 'n01 3', 'n04 4')];

  expect(formatFieldRows(rows, { full: false }).lines).toEqual([
    '  short     n01 1  n04 2',
    '  a.much.longer.path',
    '            n01 3  n04 4',
  ]);
});
