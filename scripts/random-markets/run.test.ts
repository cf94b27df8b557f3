import { describe, expect, it } from 'vitest';
import { ask, bid, createTestGenesis, createTestMarket } from '../../node/market/testing/helpers.ts';
import type { Receipts } from '../../node/protocol/receipts.ts';
import { createRng } from '../../node/util/rng.ts';
import { drawBook, drawGenesis, drawStep, shuffled } from './draw.ts';
import { createLedgerCheck } from './ledger-check.ts';
import { compareBodies } from './order.ts';
import { runChunk, totalOf } from './run.ts';

describe('a chunk of random markets', () => {
  const chunk = runChunk('7', 120);

  it('conserves energy and money, regardless of arrival order, row order and labels', () => {
    expect(chunk.violations).toEqual([]);
    expect([chunk.errorWh, chunk.errorNanoEur, chunk.arrivalDiffers]).toEqual([0, '0', 0]);
  });

  it('has many trades under every rule, and books with ties', () => {
    expect(chunk).toMatchObject({ seed: '7', markets: 120, worlds: 2 });
    expect(chunk.trades).toBeGreaterThan(300);
    expect(chunk.tradedWh).toBeGreaterThan(5000);
    expect(chunk.nettedWh).toBeGreaterThan(5000);
    for (const counts of Object.values(chunk.auctions)) {
      expect(counts.books).toBe(120);
      expect(counts.trades).toBeGreaterThan(50);
      expect(counts.booksWithTies).toBeGreaterThan(20);
    }
    // The pairwise rule and trade reduction break ties their own way: one of the tied orders stays unfilled.
    expect(chunk.auctions['trade-reduction']!.labelsMatterInTies).toBeGreaterThan(0);
    expect(chunk.auctions['pairwise-midpoint']!.rowsMatterInTies).toBeGreaterThan(0);
  });

  it('is deterministic per seed, can be summed, and reports non-zero errors', () => {
    expect(runChunk('7', 120)).toEqual(chunk);
    expect(runChunk('8', 60).trades).not.toBe(chunk.trades);
    const total = totalOf([chunk, { ...chunk, errorNanoEur: '3', arrivalDiffers: 1 }]);
    expect(total).toMatchObject({ markets: 240, trades: 2 * chunk.trades, errorNanoEur: '3' });
    expect(total.violations).toEqual(['errorNanoEur: 3', 'arrivalDiffers: 1']);
  });
});

describe('balances rebuilt from receipts', () => {
  const genesis = createTestGenesis({ members: 3, miners: 1 });
  const market = createTestMarket(genesis);
  const before = market.state();
  market.accept(market.startMs(0) - 1, [
    ask({ step: 0, account: 1, energyWh: 700, limit: 100_000 }),
    bid({ step: 0, account: 2, energyWh: 700, limit: 120_000 }),
  ]);
  const cleared = market.accept(market.startMs(0), []);
  const errorsOf = (change: (receipts: Receipts) => Receipts) => {
    const check = createLedgerCheck(before, 0);
    check.take(change(cleared), market.state());
    return check.errors();
  };

  it('match the ledger, and expose errors of one nanoEUR or one Wh', () => {
    expect(cleared.trades).toHaveLength(1);
    expect(errorsOf((receipts) => receipts)).toEqual({ nanoEur: 0n, wh: 0 });
    const dearer = errorsOf(({ trades: [trade], ...rest }) => ({
      ...rest,
      trades: [{ ...trade!, buyerBonusNanoEur: 1n }],
    }));
    // The buyer's balance and the fund's, by one each.
    expect(dearer.nanoEur).toBe(2n);
    const line = {
      step: 0,
      member: 2,
      importWh: 700,
      exportWh: 0,
      boughtWh: 699,
      soldWh: 0,
      correctedWh: 0,
      flags: 0,
      p2pSteps: 0,
      gridSteps: 0,
      bonusBps: 10_000,
      penaltyBps: 10_000,
      reasons: 0,
    };
    // 1 Wh without a trade, 699 Wh without a seller, and 1 Wh less than was agreed.
    expect(errorsOf((receipts) => ({ ...receipts, settlements: [line] })).wh).toBe(1 + 699 + 1);
  });
});

describe('generated markets', () => {
  it('stay within connection limits and tariffs', () => {
    const rng = createRng(5n);
    for (let i = 0; i < 50; i++) {
      const genesis = drawGenesis(rng, 6);
      const bodies = drawStep(rng, genesis, 3);
      expect([...shuffled(rng, bodies)].sort(compareBodies)).toEqual([...bodies].sort(compareBodies));
      const { rows, gridBuy, gridSell } = drawBook(rng);
      for (const { limitMicroEurPerKwh } of rows) {
        expect(limitMicroEurPerKwh).toBeGreaterThanOrEqual(gridSell);
        expect(limitMicroEurPerKwh).toBeLessThanOrEqual(gridBuy);
      }
    }
  });
});
