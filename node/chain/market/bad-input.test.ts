/**
 * Bad input to the market, under every clearing rule: a clear outcome, and books that balance. A counterparty that
 * never answers is tested with the negotiator and between processes (`agent/negotiation/negotiator.test.ts`,
 * `testnet/e2e/negotiation.e2e.test.ts`), a strategy that throws or hangs with its thread (`node/daemon/roles/member/strategy-file.e2e.test.ts`).
 */
import { describe, expect, it } from 'vitest';
import type { TransactionBody } from '../protocol/types.ts';
import { AUCTION_RULES } from './clearing/auction-rules.ts';
import {
  ask,
  bid,
  contract,
  createTestGenesis,
  createTestMarket,
  EUR,
  observation,
  reading,
  type TestMarket,
} from './testing/helpers.ts';
import { connectionLimitWh } from './windows.ts';

const MEMBERS = 6;
const CONNECTION_W = 6000;
const LIMIT_WH = 6000;
const MOST_WH = 2 ** 32 - 1;
const MOST_PRICE = 2 ** 31 - 1;

const buy = (account: number, energyWh: number, limit: number, sequence = 0) =>
  bid({ step: 0, account, energyWh, limit, sequence });
const sell = (account: number, energyWh: number, limit: number, sequence = 0) =>
  ask({ step: 0, account, energyWh, limit, sequence });
const agreed = (seller: number, buyer: number, energyWh: number, more: { expiryHeight?: number } = {}) =>
  contract({ step: 0, seller, buyer, energyWh, price: 115_000, ...more });

describe.each([...Object.keys(AUCTION_RULES).entries()])('rule %i, %s', (clearingRule) => {
  const marketOf = (): TestMarket =>
    createTestMarket(
      createTestGenesis({
        members: MEMBERS,
        miners: 1,
        params: { clearingRule },
        member: { connectionW: CONNECTION_W, creditLimitNanoEur: 1_000n * EUR },
      }),
    );

  /** Submits the bodies one by one; returns each one's violation code, or null. */
  const codes = (market: TestMarket, bodies: readonly TransactionBody[]) =>
    market.block(market.startMs(0) - 1, bodies).violations.map((refused) => refused?.code ?? null);

  /** Clears and settles step 0 with unchanged registers; every block checks conservation of energy and money. */
  const clear = (market: TestMarket) => {
    const { trades, clearings } = market.accept(market.startMs(0), []);
    market.accept(
      market.startMs(1),
      Array.from({ length: MEMBERS }, (_, member) => reading(0, member, 0)),
    );
    const { settlements } = market.accept(market.startMs(2), []);
    expect(settlements).toHaveLength(MEMBERS);
    for (let member = 0; member < MEMBERS; member++) expect(market.state().reservedNanoEur(member)).toBe(0n);
    return { trades, clearing: clearings[0]! };
  };

  it('refuses orders and contracts that together exceed the connection limit', () => {
    const market = marketOf();
    expect(connectionLimitWh(market.genesis, CONNECTION_W)).toBe(LIMIT_WH);
    expect(
      codes(market, [
        agreed(1, 2, 2500),
        sell(1, 3000, 100_000),
        sell(1, 501, 100_000, 1),
        sell(1, 500, 100_000, 1),
        agreed(1, 3, 1),
        buy(2, 3501, 120_000),
        buy(2, 3500, 120_000),
      ]),
    ).toEqual([null, null, 'ORDER_ENERGY', null, 'TX_DUPLICATE', 'ORDER_ENERGY', null]);
    const { trades } = clear(market);
    expect(trades.reduce((sum, { energyWh }) => sum + energyWh, 0)).toBeLessThanOrEqual(LIMIT_WH);
    expect(trades[0]).toMatchObject({ seller: 1, buyer: 2, energyWh: 2500 });
  });

  it('refuses buying and selling in one step, by order and by contract', () => {
    const market = marketOf();
    expect(
      codes(market, [
        buy(1, 100, 120_000),
        sell(1, 100, 100_000, 1),
        agreed(1, 2, 100),
        sell(3, 100, 100_000),
      ]),
    ).toEqual([null, 'ORDER_BOTH_SIDES', 'ORDER_BOTH_SIDES', null]);
    clear(market);
  });

  it('refuses zero and impossible energies, and accepts the maximum', () => {
    const market = marketOf();
    expect(
      codes(market, [
        buy(0, 0, 120_000),
        agreed(4, 5, 0),
        buy(0, LIMIT_WH + 1, 120_000),
        buy(0, MOST_WH, 120_000),
        buy(0, LIMIT_WH, 120_000),
        buy(1, LIMIT_WH, 119_000),
        sell(2, LIMIT_WH, 100_000),
        sell(3, LIMIT_WH, 101_000),
      ]),
    ).toEqual(['ORDER_ENERGY', 'ORDER_ENERGY', 'ORDER_ENERGY', 'ORDER_ENERGY', null, null, null, null]);
    const { trades } = clear(market);
    for (const { energyWh } of trades) expect(energyWh).toBeLessThanOrEqual(LIMIT_WH);
    expect(trades.length).toBeGreaterThan(0);
  });

  it('accepts extreme limits that credit covers, and trades at a price between the other limits', () => {
    const market = marketOf();
    expect(
      codes(market, [
        buy(0, 10, MOST_PRICE),
        sell(1, 10, -MOST_PRICE),
        buy(2, 10, 116_000),
        sell(3, 10, 114_000),
        // 6 kWh at 2 147 EUR/kWh are more than the credit of 1 000 EUR.
        buy(4, LIMIT_WH, MOST_PRICE),
      ]),
    ).toEqual([null, null, null, null, 'ORDER_CREDIT']);
    const { trades } = clear(market);
    for (const { priceMicroEurPerKwh } of trades)
      expect(Math.abs(priceMicroEurPerKwh)).toBeLessThan(MOST_PRICE);
  });

  it('clears at prices below zero: the seller pays, and conservation holds', () => {
    const market = marketOf();
    market.accept(market.startMs(0) - 20_000, [
      observation(0, 0, -60_000),
      observation(0, 1, -60_000),
      observation(0, 2, -60_000),
    ]);
    const orders = [
      buy(0, 500, -50_000),
      buy(1, 500, -55_000),
      buy(2, 500, -58_000),
      sell(3, 500, -70_000),
      sell(4, 500, -68_000),
      sell(5, 500, -62_000),
    ];
    expect(codes(market, orders)).toEqual(orders.map(() => null));
    const { trades } = clear(market);
    expect(trades.length).toBeGreaterThan(0);
    for (const { priceMicroEurPerKwh } of trades) expect(priceMicroEurPerKwh).toBeLessThan(0);
  });

  it.each([
    ['an empty book', [] as TransactionBody[]],
    ['bids alone', [buy(0, 500, 200_000), buy(1, 500, 150_000)]],
    ['asks alone', [sell(0, 500, 10_000), sell(1, 500, 90_000)]],
    ['orders that do not meet', [buy(0, 500, 90_000), sell(1, 500, 110_000)]],
  ])('clears %s without a trade', (_, orders) => {
    const market = marketOf();
    expect(codes(market, orders)).toEqual(orders.map(() => null));
    const { trades, clearing } = clear(market);
    expect(trades).toEqual([]);
    expect(clearing).toMatchObject({ tradedWh: 0, orders: orders.length, zonePrices: [] });
  });

  it('treats identical orders equally, to the last Wh, as the rule specifies', () => {
    const market = marketOf();
    codes(market, [
      ...[0, 1, 2].map((account) => buy(account, 900, 120_000)),
      ...[3, 4].map((account) => sell(account, 1000, 100_000)),
    ]);
    const { trades } = clear(market);
    const boughtWh = [0, 1, 2].map((account) =>
      trades.reduce((sum, { buyer, energyWh }) => sum + (buyer === account ? energyWh : 0), 0),
    );
    const total = boughtWh.reduce((sum, wh) => sum + wh, 0);
    const [least, most] = [Math.min(...boughtWh), Math.max(...boughtWh)];
    const name = Object.keys(AUCTION_RULES)[clearingRule]!;
    if (name === 'pairwise-midpoint') expect([total, ...boughtWh]).toEqual([2000, 900, 900, 200]);
    // One of the identical bids and one of the asks set the prices and stay unfilled.
    else if (name === 'trade-reduction') expect([total, least, most]).toEqual([1000, 0, 500]);
    else expect([total, most - least]).toEqual([2000, 1]);
  });

  it('refuses a contract that is expired, with oneself or with an unknown member', () => {
    const market = marketOf();
    // The block is the first: height 1.
    expect(
      codes(market, [
        agreed(1, 2, 100, { expiryHeight: 0 }),
        agreed(1, 2, 100, { expiryHeight: 1 }),
        agreed(3, 3, 100),
        agreed(3, MEMBERS, 100),
      ]),
    ).toEqual(['CONTRACT_EXPIRED', null, 'CONTRACT_ONESELF', 'TX_UNKNOWN_ACCOUNT']);
    expect(clear(market).trades).toMatchObject([{ seller: 1, buyer: 2, energyWh: 100 }]);
  });
});
