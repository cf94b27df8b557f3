import { expect, it } from 'vitest';
import { dropEmptyColumns, fitsPhone } from './columns.ts';

const text = (title, cells, more = {}) => ({ title, cell: (row) => cells[row], ...more });
const amount = (title, values) => ({ title, unit: 'kWh', value: (row) => values[row] });

it('drops columns without a value, and keeps those of zeros', () => {
  const columns = [
    text('dashes', ['–', '–']),
    text('remarks', [false, '']),
    text('one name', ['–', 'n01']),
    amount('unknown', [null, undefined]),
    amount('zeros', [0, 0]),
  ];
  expect(dropEmptyColumns(columns, [0, 1]).map(({ title }) => title)).toEqual(['one name', 'zeros']);
});

it('fits four short columns on a phone, not counting bars', () => {
  const four = ['a', 'b', 'c', 'd'].map((title) => amount(title, []));

  expect(fitsPhone([...four, text('bar', [], { bar: true })])).toBe(true);
  expect(fitsPhone([...four, text('fifth', [])])).toBe(false);
  expect(fitsPhone([...four.slice(2), text('reason', [], { wrap: true })])).toBe(false);
});
