import { beforeAll, describe, expect, it } from 'vitest';
import { createFixture, type Fixture, VERSIONS } from './testing/access.ts';

describe.each(VERSIONS)('on protocol %i', (version) => {
  let fixture: Fixture;
  let cleared: number;
  beforeAll(async () => {
    fixture = await createFixture(2, { version });
    await fixture.run(150_000);
    cleared = fixture.core.chain.execution(fixture.core.chain.tip()).state.market().nextToClear;
  });

  describe('market_getOrders', () => {
    it('lists exactly the orders and fills of the auction for every cleared step', async () => {
      expect(cleared).toBeGreaterThan(2);
      for (let step = 0; step < cleared; step++) {
        const book = await fixture.call('market_getOrders', { step });
        const state = await fixture.call('market_getStep', { step });
        expect(book).toMatchObject({ step, cleared: true, exact: true });
        expect(book.orders.length).toBe(state.orders);
        const filledOf = (side: string) =>
          book.orders.reduce((sum, order) => sum + (order.side === side ? order.filledWh! : 0), 0);
        expect(filledOf('buy')).toBe(state.energy.auctionWh);
        expect(filledOf('sell')).toBe(state.energy.auctionWh);
        for (const order of book.orders) expect(order.filledWh).toBeLessThanOrEqual(order.energyWh);
      }
    });

    it('gives the newest cleared step by default, and a step that takes orders without fills', async () => {
      expect((await fixture.call('market_getOrders', {})).step).toBe(cleared - 1);
      const open = await fixture.call('market_getOrders', { step: cleared });
      expect(open).toMatchObject({ cleared: false, rule: null, exact: true });
      const levels = await fixture.call('market_getOrderBook', { step: cleared });
      const sum = (rows: readonly { energyWh: number }[]) =>
        rows.reduce((total, { energyWh }) => total + energyWh, 0);
      expect(sum(open.orders)).toBe(sum(levels.bids) + sum(levels.asks));
      for (const order of open.orders) expect(order.filledWh).toBeNull();
    });

    it('is empty for a step whose window has not opened', async () => {
      expect((await fixture.call('market_getOrders', { step: 9000 })).orders).toEqual([]);
    });

    it('names transactions that the ledger finds', async () => {
      const { orders } = await fixture.call('market_getOrders', { step: cleared - 1 });
      for (const { transaction, account } of orders.slice(0, 5)) {
        expect(await fixture.call('tx_get', { id: transaction })).toMatchObject({ account });
      }
    });
  });

  describe('market_compareRules', () => {
    it('runs every rule on the same book, and the active rule matches the receipts', async () => {
      for (let step = 0; step < cleared; step++) {
        const { rules } = await fixture.call('market_compareRules', { step });
        const { energy } = await fixture.call('market_getStep', { step });
        expect(rules.slice(0, 4).map(({ rule }) => rule)).toEqual([
          'kda',
          'pairwise-midpoint',
          'trade-reduction',
          'mid-market-rate',
        ]);
        const inForce = rules.filter((row) => row.inForce);
        expect(inForce).toHaveLength(1);
        expect(inForce[0]!.tradedWh).toBe(energy.auctionWh);
        for (const row of rules) {
          const parts = [row.buyersGainNanoEur, row.sellersGainNanoEur, row.fundNanoEur].map(BigInt);
          for (const part of parts) expect(part).toBeGreaterThanOrEqual(0n);
          expect(BigInt(row.surplusNanoEur)).toBe(parts.reduce((sum, part) => sum + part, 0n));
        }
      }
    });
  });
});
