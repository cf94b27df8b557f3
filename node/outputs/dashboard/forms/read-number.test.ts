import { expect, it } from 'vitest';
import { readNumber, writeNumber } from './read-number.ts';

const ENERGY = { min: 1, max: 1_000_000 };
const LIMIT = { min: -100_000, max: 100_000, decimals: 2 };

it.each([
  ['12,5', 1250],
  ['12.5', 1250],
  [' 12,50 ', 1250],
  ['12', 1200],
  ['12,', 1200],
  [',5', 50],
  ['0,29', 29],
  ['0.500', 50],
  ['-8,5', -850],
  ['−8.5', -850],
  ['-0', 0],
  ['+1000', 100_000],
  ['-1000', -100_000],
  ['１２，５', 1250],
])('reads the limit %j as %i hundredths', (typed, value) => {
  expect(readNumber(typed, LIMIT)).toEqual({ value });
});

it.each([
  ['1.000', ENERGY, '1.000 can mean 1 or 1000.'],
  ['1,500', ENERGY, '1,500 can mean 1.5 or 1500.'],
  ['-12,500', LIMIT, '-12,500 can mean -12.5 or -12500.'],
  ['1,5', ENERGY, 'whole number'],
  ['0,125', LIMIT, 'at most 2 decimals'],
  ['1 000', ENERGY, 'thousands separator'],
  ["1'000", ENERGY, 'thousands separator'],
  ['1.000,5', LIMIT, 'thousands separator'],
  ['0', ENERGY, 'from 1 to 1000000'],
  ['1000001', ENERGY, 'from 1 to 1000000'],
  ['9'.repeat(400), ENERGY, 'from 1 to 1000000'],
  ['-1000,01', LIMIT, 'from -1000 to 1000'],
  ...['', ' ', '-', ',', '1e3', '0x10', '12 ct', '15²', 'Infinity'].map((typed) => [
    typed,
    LIMIT,
    'Enter a number',
  ]),
])('refuses %j', (typed, rule, words) => {
  expect(readNumber(typed, rule)).toEqual({ problem: expect.stringContaining(words) });
});

it('reads back every value that it writes', () => {
  for (let value = LIMIT.min; value <= LIMIT.max; value += 997)
    expect(readNumber(writeNumber(value, LIMIT), LIMIT).value).toBe(value);
});
