import { describe, expect, it } from 'vitest';
import { flowsOfTrades, nettingOf } from './step-flows.ts';

const trade = (seller: string, buyer: string, energyWh: number, kind: 'P2P' | 'GRID_BUY' = 'P2P') => ({
  id: `${seller}${buyer}${energyWh}`,
  kind,
  seller,
  buyer,
  energyWh,
});

describe('flows of a step', () => {
  it('join the trades of a pair, and keep every receipt', () => {
    expect(flowsOfTrades([trade('a', 'b', 5), trade('a', 'b', 7)], 12)).toEqual([
      { kind: 'P2P', from: 'a', to: 'b', energyWh: 12, receipts: ['ab5', 'ab7'] },
    ]);
  });

  it('join the smallest accounts of a side where there are too many', () => {
    const trades = ['a', 'b', 'c', 'd'].map((seller, i) => trade(seller, 'x', 10 * (4 - i)));
    expect(flowsOfTrades(trades, 4).map(({ from }) => from)).toEqual(['a', 'b', 'c', 'd']);
    expect(flowsOfTrades(trades, 3).map(({ from, energyWh }) => [from, energyWh])).toEqual([
      ['a', 40],
      ['b', 30],
      [null, 30],
    ]);
  });

  it('route the netting of the chosen step through the pool', () => {
    const lines = [
      { step: 1, member: 'a', sharing: { nettedBoughtWh: 0, nettedSoldWh: 9 } },
      { step: 1, member: 'b', sharing: { nettedBoughtWh: 9, nettedSoldWh: 0 } },
      { step: 0, member: 'a' },
    ];
    expect(flowsOfTrades(nettingOf(lines, 1), 12)).toMatchObject([
      { from: 'a', to: 'pool', energyWh: 9 },
      { from: 'pool', to: 'b', energyWh: 9 },
    ]);
    expect(nettingOf(lines, 0)).toEqual([]);
  });

  it('lose no energy', () => {
    const trades = Array.from({ length: 60 }, (_, i) => trade(`s${i % 7}`, `b${i % 11}`, i + 1));
    const sum = flowsOfTrades(trades, 4).reduce((total, { energyWh }) => total + energyWh, 0);
    expect(sum).toBe((60 * 61) / 2);
  });
});
