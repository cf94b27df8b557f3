import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { terminalWidth, wrapText } from './paragraph.ts';
import { fieldLines, tableLines } from './table.ts';

const ID = '0123456789abcdef'.repeat(4);

beforeEach(() => void vi.stubEnv('FORCE_COLOR', '0'));
afterEach(() => void vi.unstubAllEnvs());

it('limits the width only on a terminal that has one', () => {
  const streams = [{ isTTY: true, columns: 80 }, { isTTY: true, columns: 0 }, { columns: 80 }];
  expect(streams.map(terminalWidth)).toEqual([80, Infinity, Infinity]);
});

it.each([
  ['one two six', ['one two six']],
  ['one two four', ['one two', 'four']],
  ['  - one two four', ['  - one two', '    four']],
  ['\x1b[31mone two six\x1b[39m', ['\x1b[31mone two six\x1b[39m']],
  ['in /a/very/long/path now', ['in', '/a/very/long/path', 'now']],
  ['run: npx wattmesh testnet up, or not', ['run:', 'npx wattmesh testnet up,', 'or not']],
  ['run "wattmesh testnet up" now', ['run', '"wattmesh testnet up"', 'now']],
])('wraps %j in 11 columns', (text, lines) => {
  expect(wrapText(text, 11)).toEqual(lines);
});

describe('a table', () => {
  it.each([
    [75, `${ID}  1234  1.5`],
    [74, '0123456789ab  1234  1.5'],
    [22, '0123456789ab  1.5'],
  ])('in %i columns shortens ids before it leaves out a column', (width, row) => {
    expect(tableLines(['~ID', '?PID', '>kWh'], [[ID, '1234', '1.5']], width)[1]).toBe(row);
  });

  it('wraps text inside its column', () => {
    expect(tableLines(['WHAT', '>kWh'], [['sold to a neighbour at noon', '1.5']], 25)).toEqual([
      'WHAT                  kWh',
      'sold to a neighbour   1.5',
      'at noon',
    ]);
  });

  it('continues below rather than cut a number', () => {
    expect(tableLines(['HOME', '>IN', '>OUT'], [['n01', '1 000.5', '2 000.5']], 15)).toEqual([
      'HOME       IN',
      'n01   1 000.5',
      '',
      'HOME      OUT',
      'n01   2 000.5',
    ]);
  });
});

it('wraps a field in its column, and keeps a hash whole', () => {
  expect(fieldLines([['state', 'one two three']], 15)).toEqual(['state  one two', '       three']);
  expect(fieldLines([['hash', ID]], 69)).toEqual(['hash', `  ${ID}`]);
});
