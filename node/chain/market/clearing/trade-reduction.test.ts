import { describe, expect, it } from 'vitest';
import { createBook } from './book.ts';
import { ASK, BID } from './interface.ts';
import { bookOf, termsOf } from './testing/markets.ts';
import type { RowTuple } from './testing/rows.ts';
import { tradeReduction } from './trade-reduction.ts';

const clear = (rows: RowTuple[], fees: number[], owner?: number[]) => {
  const terms = termsOf({ fees, gridBuy: 0, gridSell: 0 });
  const auction = tradeReduction(
    bookOf(...rows),
    owner === undefined ? terms : { ...terms, owner: Uint32Array.from(owner) },
  );
  return {
    filled: Array.from(auction.filledWh),
    prices: auction.fills.map((f) => [f.buyerPriceMicroEurPerKwh, f.sellerPriceMicroEurPerKwh]),
    networkFees: auction.fills.map((fill) => fill.networkFeeMicroEurPerKwh),
  };
};

describe('trade reduction in one zone', () => {
  it('drops the marginal bid and ask, which set the prices', () => {
    const rows: RowTuple[] = [
      [0, BID, 10, 90],
      [0, BID, 10, 80],
      [0, BID, 10, 30],
      [0, ASK, 10, 40],
      [0, ASK, 10, 50],
      [0, ASK, 10, 85],
    ];
    expect(clear(rows, [99])).toEqual({ filled: [10, 0, 0, 10, 0, 0], prices: [[80, 50]], networkFees: [0] });
  });

  it('drops whole orders, also if only 1 Wh of them would trade', () => {
    const rows: RowTuple[] = [
      [0, BID, 10, 90],
      [0, BID, 10, 80],
      [0, ASK, 11, 40],
    ];
    expect(clear(rows, [0]).filled).toEqual([0, 0, 0]);
    expect(clear([...rows, [0, ASK, 9, 50]], [0]).filled).toEqual([10, 0, 10, 0]);
  });

  it('treats bid = ask as marginal, but not a bid one lower', () => {
    const rows: RowTuple[] = [
      [0, BID, 5, 90],
      [0, ASK, 5, 40],
      [0, ASK, 5, 60],
    ];
    expect(clear([...rows, [0, BID, 5, 60]], [0])).toMatchObject({
      filled: [5, 5, 0, 0],
      prices: [[60, 60]],
    });
    expect(clear([...rows, [0, BID, 5, 59]], [0]).filled).toEqual([0, 0, 0, 0]);
  });

  it('rations the longer side pro rata, whatever the limits', () => {
    const rows: RowTuple[] = [
      [0, BID, 7, 99],
      [0, BID, 3, 70],
      [0, BID, 9, 60],
      [0, ASK, 5, 10],
      [0, ASK, 9, 20],
    ];
    expect(clear(rows, [0])).toMatchObject({
      filled: [4, 1, 0, 5, 0], // 3.5 and 1.5: the odd Wh goes to the lower rank
      prices: [
        [60, 20],
        [60, 20],
      ],
    });
  });

  it('drops all orders of the account that sets the price, on that side', () => {
    const rows: RowTuple[] = [
      [0, BID, 5, 90],
      [0, BID, 5, 85],
      [0, BID, 5, 80],
      [0, ASK, 5, 10],
      [0, ASK, 5, 20],
      [0, ASK, 5, 30],
    ];
    expect(clear(rows, [0]).filled).toEqual([5, 5, 0, 5, 5, 0]);
    expect(clear(rows, [0], [7, 8, 7, 1, 2, 3]).filled).toEqual([0, 5, 0, 3, 2, 0]);
    expect(clear(rows, [0], [7, 8, 9, 7, 8, 9]).filled).toEqual([5, 5, 0, 5, 5, 0]);
  });
});

describe('trade reduction over zones', () => {
  const rows: RowTuple[] = [
    [0, BID, 5, 90],
    [1, BID, 5, 80],
    [0, ASK, 5, 10],
    [1, ASK, 5, 20],
  ];

  it('compares limits at the hub, and pays network fees only on cross-zone energy', () => {
    // At the hub: bids 87 and 78, asks 13 and 22.
    expect(clear(rows, [3, 2])).toEqual({ filled: [5, 0, 5, 0], prices: [[81, 19]], networkFees: [0] });
    const crossing: RowTuple[] = [...rows, [1, ASK, 5, 1]]; // at the hub 3; margin 78 and 13
    expect(clear(crossing, [3, 2])).toEqual({
      filled: [5, 0, 0, 0, 5],
      prices: [[81, 11]],
      networkFees: [5],
    });
  });

  it('charges legs only when at least two zones have energy', () => {
    const near: RowTuple[] = [
      [0, BID, 5, 20],
      [0, BID, 5, 20],
      [0, ASK, 5, 15],
      [0, ASK, 5, 15],
    ];
    expect(clear(near, [3, 0]).filled).toEqual([5, 0, 5, 0]);
    expect(clear([...near, [1, ASK, 0, 99]], [3, 0]).filled).toEqual([5, 0, 5, 0, 0]);
    expect(clear([...near, [1, ASK, 1, 99]], [3, 0]).filled).toEqual([0, 0, 0, 0, 0]);
    expect(clear([...near, [1, ASK, 1, 99]], [2, 0]).filled).toEqual([5, 0, 5, 0, 0]);
  });

  it('breaks ties of hub limits by rank', () => {
    const book = createBook([
      { zone: 0, side: BID, energyWh: 5, limitMicroEurPerKwh: 50, rank: 3 },
      { zone: 1, side: BID, energyWh: 5, limitMicroEurPerKwh: 49, rank: 0 },
      { zone: 0, side: ASK, energyWh: 5, limitMicroEurPerKwh: 10, rank: 2 },
      { zone: 1, side: ASK, energyWh: 5, limitMicroEurPerKwh: 11, rank: 1 },
    ]);
    const { filledWh } = tradeReduction(book, termsOf({ fees: [3, 2], gridBuy: 0, gridSell: 0 }));
    expect(Array.from(filledWh)).toEqual([0, 5, 0, 5]);
  });
});
