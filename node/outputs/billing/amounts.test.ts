import { expect, it } from 'vitest';
import { csvGrid } from '../../inputs/tables/csv.ts';
import { centsOf, NANO_PER_CENT } from './cents.ts';
import { parsePayments } from './lists.ts';

it.each([
  [-825_000_001n, -83],
  [-825_000_000n, -82],
  [-1n, 0],
  [4_999_999n, 0],
  [825_000_000n, 83],
])('prints %i nanoEUR as %i cents, and nothing once that is paid', (balance, cents) => {
  expect(centsOf(balance)).toBe(cents);
  expect(centsOf(balance - BigInt(cents) * NANO_PER_CENT)).toBe(0);
});

const payments = (rows: string, currency = 'EUR') =>
  parsePayments(csvGrid(`member,amount,reference\n${rows}`, 'UTF-8'), currency, expect.unreachable).entries;

it.each(['1250.10', '"1.250,10"', '"1,250.1"'])('reads the amount %s', (amount) => {
  expect(payments(`3,${amount},007`)).toEqual([
    { kind: 'payment', account: 'p-0003', amountNanoEur: '1250100000000', reference: '007' },
  ]);
});

it.each(['Total,8.50,', 'Summe,"8,50"', ',8.50,', 'Totale,,'])('skips the totals row %s', (total) => {
  expect(payments(`3,10.00,a\n4,-1.50,b\n${total}`).map(({ account }) => account)).toEqual([
    'p-0003',
    'p-0004',
  ]);
});

it.each([
  ['3,1,a\nTotal,2,', 'not the total of the rows above, 1.00'],
  ['3,1,a\n,2,', 'the row has no member'],
  ['3,1,a\n,1,b', 'not a member id'],
  ['3,1.250,a', 'not a clear amount'],
  ['3,,a', 'not a clear amount'],
  ['3,12,50,a', 'more cells'],
  ['3,1,a\n4,1,A', 'also on line 2'],
  ['Anna,1,a', 'not a member id'],
  ['3,1,', 'reference is empty'],
])('refuses the payment %j', (rows, message) => {
  expect(() => payments(rows)).toThrow(message);
});

it.each([
  ['HUF', '"312 345 678,07"', '312345678070000000'],
  ['JPY', '"2,500,000"', '2500000000000000'],
  ['JPY', '"1,250"', '1250000000000'],
])('reads %s %s', (currency, amount, nano) => {
  expect(payments(`3,${amount},a`, currency)[0].amountNanoEur).toBe(nano);
});

it.each([
  ['EUR', '1000000.01', '1 million EUR'],
  ['HUF', '400000001', '400 million HUF'],
  ['HUF', '1.250', 'not a clear amount'],
])('refuses %s %s', (currency, amount, message) => {
  expect(() => payments(`3,${amount},a`, currency)).toThrow(message);
});
