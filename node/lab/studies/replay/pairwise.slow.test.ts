import { describe, expect, it } from 'vitest';
import { matchPairwise } from './pairwise.ts';

type Tuple = [member: number, side: 'buy' | 'sell' | 'none', energyWh: number, limit: number];

const match = (...rows: Tuple[]) =>
  matchPairwise(
    rows.map(([member, side, energyWh, limitMicroEurPerKwh]) => ({
      member,
      side,
      energyWh,
      limitMicroEurPerKwh,
    })),
  ).map(({ seller, buyer, energyWh, priceMicroEurPerKwh }) => [seller, buyer, energyWh, priceMicroEurPerKwh]);

describe('matchPairwise', () => {
  it('trades nothing without both sides or without energy', () => {
    expect(match()).toEqual([]);
    expect(match([0, 'buy', 10, 100], [1, 'buy', 10, 90])).toEqual([]);
    expect(match([0, 'sell', 10, 100], [1, 'none', 0, 0])).toEqual([]);
    expect(match([0, 'buy', 0, 100], [1, 'sell', 10, 90])).toEqual([]);
    expect(match([0, 'buy', 10, 100], [1, 'sell', 0, 90])).toEqual([]);
  });

  it('trades at bid = ask and not 1 microEUR/kWh below', () => {
    expect(match([0, 'buy', 10, 90], [1, 'sell', 10, 90])).toEqual([[1, 0, 10, 90]]);
    expect(match([0, 'buy', 10, 89], [1, 'sell', 10, 90])).toEqual([]);
  });

  it('halves the spread and rounds down, below zero too', () => {
    expect(match([0, 'buy', 10, 101], [1, 'sell', 10, 90])).toEqual([[1, 0, 10, 95]]);
    expect(match([0, 'buy', 10, 102], [1, 'sell', 10, 90])).toEqual([[1, 0, 10, 96]]);
    expect(match([0, 'buy', 10, -4], [1, 'sell', 10, -9])).toEqual([[1, 0, 10, -7]]);
  });

  it('takes the highest bid and the lowest ask first', () => {
    expect(match([0, 'buy', 10, 100], [1, 'buy', 10, 120], [2, 'sell', 10, 90], [3, 'sell', 10, 80])).toEqual(
      [
        [3, 1, 10, 100],
        [2, 0, 10, 95],
      ],
    );
  });

  it('breaks ties by ascending member, whatever the order of the rows', () => {
    expect(match([7, 'buy', 10, 100], [2, 'buy', 10, 100], [5, 'sell', 15, 90])).toEqual([
      [5, 2, 10, 95],
      [5, 7, 5, 95],
    ]);
    expect(match([9, 'sell', 10, 90], [4, 'sell', 10, 90], [5, 'buy', 15, 100])).toEqual([
      [4, 5, 10, 95],
      [9, 5, 5, 95],
    ]);
  });

  it('splits orders over as many partners as needed and stops at the first pair that does not cross', () => {
    expect(
      match(
        [0, 'buy', 25, 100],
        [1, 'buy', 10, 95],
        [2, 'sell', 10, 80],
        [3, 'sell', 10, 90],
        [4, 'sell', 10, 95],
        [5, 'sell', 10, 96],
      ),
    ).toEqual([
      [2, 0, 10, 90],
      [3, 0, 10, 95],
      [4, 0, 5, 97],
      [4, 1, 5, 95],
    ]);
  });
});
