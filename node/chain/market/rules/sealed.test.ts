import { describe, expect, it } from 'vitest';
import { FUND } from '../../protocol/accounts.ts';
import type { TransactionBody } from '../../protocol/types.ts';
import {
  ask,
  balanceOf,
  bid,
  createTestGenesis,
  createTestMarket,
  SALT,
  sealed,
  type TestMarket,
} from '../testing/helpers.ts';
import { computeCommitment } from './sealed.ts';

const DEPOSIT = 5000n;

/** 12 s to commit, then 12 s to reveal, and 12 s more while too few blocks could hold reveals. */
const marketOf = (): TestMarket =>
  createTestMarket(
    createTestGenesis({
      members: 4,
      miners: 4,
      params: { sealedOrders: true, revealWindowMs: 12_000, depositNanoEur: DEPOSIT },
    }),
  );

const buyer = bid({ step: 0, account: 0, energyWh: 100, limit: 120_000 });
const seller = ask({ step: 0, account: 1, energyWh: 100, limit: 100_000 });
const silent = ask({ step: 0, account: 2, energyWh: 100, limit: 1 });
const pairOf = (market: TestMarket, body: TransactionBody) => sealed(market.state().genesisRoot, body);
const commitAll = (market: TestMarket, bodies: readonly TransactionBody[]) =>
  market.accept(
    market.startMs(0) - 12_001,
    bodies.map((body) => pairOf(market, body).commit),
    3,
  );
const cleared = (market: TestMarket) => market.state().market().nextToClear > 0;

describe('sealed orders', () => {
  it('show only a commitment until revealed, and then trade like any order', () => {
    const market = marketOf();
    commitAll(market, [buyer, seller]);
    expect(market.state().orders(0)).toEqual([]);
    expect([0, 1].map((member) => market.state().reservedNanoEur(member))).toEqual([DEPOSIT, DEPOSIT]);
    const reveals = [buyer, seller].map((body) => pairOf(market, body).reveal);
    market.accept(market.startMs(0) - 12_000, reveals);
    expect(
      market
        .state()
        .orders(0)
        .map(({ account, energyWh }) => [account, energyWh]),
    ).toEqual([
      [0, 100],
      [1, 100],
    ]);
    // The order's reservation has replaced the deposit.
    expect([0, 1].map((member) => market.state().reservedNanoEur(member))).toEqual([12_000_000n, 0n]);
    const { trades, clearings } = market.accept(market.startMs(0), []);
    expect(trades.map(({ energyWh, priceMicroEurPerKwh }) => [energyWh, priceMicroEurPerKwh])).toEqual([
      [100, 110_000],
    ]);
    expect(clearings[0]).toMatchObject({ orders: 2, unrevealed: 0 });
    expect(market.state().reservedNanoEur(0)).toBe(0n);
  });

  it('cannot be revealed twice', () => {
    const market = marketOf();
    commitAll(market, [buyer]);
    const { reveal } = pairOf(market, buyer);
    market.accept(market.startMs(0) - 12_000, [reveal]);
    const { violations } = market.block(market.startMs(0) - 6000, [reveal]);
    expect(violations[0]?.code).toBe('REVEAL_UNKNOWN');
    expect(market.state().orders(0)).toHaveLength(1);
  });

  it('that are not revealed forfeit their deposit to the fund, and are counted', () => {
    const market = marketOf();
    commitAll(market, [buyer, seller, silent]);
    const reveals = [buyer, seller].map((body) => pairOf(market, body).reveal);
    for (const author of [0, 1, 2]) {
      market.accept(market.startMs(0) - 12_000 + author, author === 0 ? reveals : [], author);
    }
    const fund = balanceOf(market.state(), FUND);
    const { trades, clearings } = market.accept(market.startMs(0), []);
    expect(clearings[0]).toMatchObject({ orders: 2, unrevealed: 1, tradedWh: 100 });
    expect(trades).toHaveLength(1);
    expect(balanceOf(market.state(), 2)).toBe(-DEPOSIT);
    expect(balanceOf(market.state(), FUND) - fund).toBe(DEPOSIT);
    expect(market.state().reservedNanoEur(2)).toBe(0n);
  });

  it('with a copied commitment cannot be revealed: it is bound to its member', () => {
    const market = marketOf();
    const { commit, reveal } = pairOf(market, buyer);
    const copy = { ...commit, account: 2 };
    market.accept(market.startMs(0) - 12_001, [commit, copy]);
    const { violations } = market.block(market.startMs(0) - 12_000, [reveal, { ...reveal, account: 2 }]);
    expect(violations.map((refused) => refused?.code)).toEqual([undefined, 'REVEAL_MISMATCH']);
    const { clearings } = market.accept(market.startMs(0) + 12_000, []);
    expect(clearings[0]).toMatchObject({ orders: 1, unrevealed: 1 });
    expect(balanceOf(market.state(), 2)).toBe(-DEPOSIT);
  });

  it('have a commitment that covers every field of their terms', () => {
    const order = { side: 0, energyWh: 100, limitMicroEurPerKwh: 5 };
    const terms = {
      genesisRoot: new Uint8Array(32).fill(1),
      step: 2,
      account: 3,
      sequence: 4,
      order,
      salt: SALT,
    };
    const changed = [
      { genesisRoot: new Uint8Array(32) },
      { step: 3 },
      { account: 4 },
      { sequence: 5 },
      { order: { ...order, side: 1 } },
      { order: { ...order, energyWh: 101 } },
      { order: { ...order, limitMicroEurPerKwh: 6 } },
      { salt: new Uint8Array(32) },
    ];
    const hex = [terms, ...changed.map((change) => ({ ...terms, ...change }))].map((each) =>
      Buffer.from(computeCommitment(each)).toString('hex'),
    );
    expect(new Set(hex).size).toBe(changed.length + 1);
  });
});

describe('clearing a step of sealed orders', () => {
  const authorsAt = (market: TestMarket, authors: readonly number[]) => {
    for (const [i, author] of authors.entries())
      market.accept(market.startMs(0) - 12_000 + i * 1000, [], author);
  };

  it('happens at gate closure when nothing is hidden, whoever mined the blocks', () => {
    const market = marketOf();
    commitAll(market, [buyer]);
    market.accept(market.startMs(0) - 1, [pairOf(market, buyer).reveal], 0);
    market.accept(market.startMs(0), [], 0);
    expect(cleared(market)).toBe(true);
    const empty = marketOf();
    empty.accept(empty.startMs(0), []);
    expect(cleared(empty)).toBe(true);
  });

  it('happens at gate closure once blocks of three authors could have included reveals', () => {
    const market = marketOf();
    commitAll(market, [buyer]);
    authorsAt(market, [0, 1, 2]);
    expect(market.state().revealAuthors(0)).toEqual([0, 1, 2]);
    market.accept(market.startMs(0) - 1, []);
    expect(cleared(market)).toBe(false);
    expect(market.accept(market.startMs(0), []).clearings[0]).toMatchObject({ unrevealed: 1 });
  });

  it('otherwise waits at most another reveal window, counting each author in the window once', () => {
    const market = marketOf();
    // Author 3 made the block of the commitments, before the window.
    commitAll(market, [buyer]);
    authorsAt(market, [0, 1, 0, 1, 0]);
    expect(market.state().revealAuthors(0)).toEqual([0, 1]);
    market.accept(market.startMs(0), [], 0);
    market.accept(market.startMs(0) + 11_999, [], 1);
    expect(cleared(market)).toBe(false);
    const { clearings } = market.accept(market.startMs(0) + 12_000, [], 0);
    expect(clearings.map(({ step, unrevealed }) => [step, unrevealed])).toEqual([
      [0, 1],
      [1, 0],
    ]);
  });

  it("proceeds in the block after the third author's, which still accepted reveals", () => {
    const market = marketOf();
    commitAll(market, [buyer, silent]);
    authorsAt(market, [0, 1]);
    const { reveal } = pairOf(market, buyer);
    market.accept(market.startMs(0) + 3000, [reveal], 2);
    expect(cleared(market)).toBe(false);
    expect(market.state().orders(0)).toHaveLength(1);
    const { violations, receipts } = market.block(
      market.startMs(0) + 3001,
      [pairOf(market, silent).reveal],
      0,
    );
    expect(receipts.clearings[0]).toMatchObject({ step: 0, orders: 1, unrevealed: 1 });
    expect(violations[0]?.code).toBe('REVEAL_LATE');
  });

  it('records no author for a step without sealed orders, and at most three', () => {
    const market = marketOf();
    authorsAt(market, [0, 1]);
    expect(market.state().revealAuthors(0)).toEqual([]);
    const busy = marketOf();
    commitAll(busy, [buyer]);
    authorsAt(busy, [3, 2, 1, 0]);
    expect(busy.state().revealAuthors(0)).toEqual([3, 2, 1]);
  });

  it('is not postponed again once a hidden order was forfeited: later steps proceed', () => {
    const market = marketOf();
    commitAll(market, [silent]);
    market.accept(market.startMs(0) + 12_000, []);
    expect(market.state().market().nextToClear).toBe(2);
    const receipts = market.accept(market.startMs(2), []);
    expect(receipts.settlements.map(({ step }) => step)).toEqual([0, 0, 0, 0]);
    expect(market.state().sealed(0)).toEqual([]);
  });
});
