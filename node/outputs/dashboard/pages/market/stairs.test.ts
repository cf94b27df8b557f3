import { describe, expect, it } from 'vitest';
import { stairs } from './stairs.ts';

const order = (side: 'buy' | 'sell', energyWh: number, limitMicroEurPerKwh: number) => ({
  account: 'p-0001',
  sequence: 0,
  neighbourhood: 0,
  side,
  energyWh,
  limitMicroEurPerKwh,
  filledWh: null,
  transaction: '',
});
const book = [order('buy', 100, 5), order('sell', 40, 9), order('buy', 50, 8), order('sell', 60, 2)];

describe('stairs', () => {
  it('rise from the lowest ask, and fall from the highest bid', () => {
    expect(stairs(book, 'sell')).toEqual([
      { x: 0, y: 2 },
      { x: 60, y: 2 },
      { x: 60, y: 9 },
      { x: 100, y: 9 },
    ]);
    expect(stairs(book, 'buy').map(({ y }) => y)).toEqual([8, 8, 5, 5, 2]);
    expect(stairs(book, 'buy').at(-1)).toEqual({ x: 150, y: 2 });
  });

  it('cross where the supply is used up below every bid', () => {
    const scarce = [order('sell', 60, 2), order('buy', 100, 8)];
    expect(stairs(scarce, 'sell').slice(1)).toEqual([
      { x: 60, y: 2 },
      { x: 60, y: 8 },
    ]);
  });

  it('are empty without orders', () => {
    expect(stairs([], 'buy')).toEqual([]);
  });
});
