import { homedir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { checkCount, checkSeed } from './options.ts';
import { defaultDataDir } from './paths.ts';
import { kwhOption, moneyOption } from './quantity-options.ts';

const parseKwh = kwhOption('energy', '').coerce;
const parseMoney = moneyOption('amount', '').coerce;

it.each([
  ['0', 0],
  ['0.001', 1],
  ['1.5', 1500],
  ['1.05', 1050],
  ['1.001', 1001],
  ['2.50000', 2500],
  ['9999999999.999', 9_999_999_999_999],
])('reads %s kWh as %i Wh', (typed, wh) => {
  expect(parseKwh(typed)).toBe(wh);
});

it.each([
  ['0', '0'],
  ['0.01', '10000000'],
  ['12.5', '12500000000'],
  ['350', '350000000000'],
  ['9999999999.990', '9999999999990000000'],
])('reads an amount of %s as %s billionths', (typed, nanoEur) => {
  expect(parseMoney(typed)).toBe(nanoEur);
});

it('refuses a quantity that it would have to round or guess', () => {
  for (const typed of ['', '-1', '1,5', '1e3', '1 kWh', '0.0001', '10000000000']) {
    expect(() => parseKwh(typed), typed).toThrow('--energy');
  }
  expect(() => parseMoney('0.001')).toThrow('2 decimals');
  expect(() => parseMoney(['1', '2'])).toThrow('more than once');
});

it('takes whole counts from their least value, and seeds of up to 18 digits', () => {
  expect([checkCount(undefined, '--n'), checkCount(1, '--n'), checkCount(0, '--n', 0)]).toEqual([
    undefined,
    1,
    0,
  ]);
  for (const count of [0, 1.5]) expect(() => checkCount(count, '--n')).toThrow('--n');

  for (const seed of ['0', '9'.repeat(18)]) expect(checkSeed(seed)).toBe(seed);
  for (const seed of ['', '-1', '1.5', '1'.repeat(19)]) expect(() => checkSeed(seed)).toThrow('invalid seed');
});

it('keeps data in the home folder unless XDG_DATA_HOME is absolute', () => {
  expect(defaultDataDir({ XDG_DATA_HOME: 'relative' })).toBe(join(homedir(), '.local/share/wattmesh'));
});
