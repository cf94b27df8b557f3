import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { FUND } from '../protocol/accounts.ts';
import {
  ask,
  balanceOf,
  bid,
  createTestGenesis,
  createTestMarket,
  createTestState,
  type TestAccount,
  type TestCommunity,
  type TestMarket,
} from './testing/helpers.ts';

function marketOf(given: TestCommunity = {}, account: TestAccount = {}): TestMarket {
  const genesis = createTestGenesis({ members: 4, miners: 1, ...given });
  return createTestMarket(genesis, createTestState(genesis, account));
}

/** With the default reference price of 0.115 EUR/kWh and its margin of 5 %. */
const ASKED_BY_THE_AGGREGATOR = 120_750;

describe('bonuses', () => {
  it('never cost the fund more than it has, and each is the floor of its share', async () => {
    const orders = fc.array(
      fc.record({
        account: fc.nat({ max: 3 }),
        side: fc.boolean(),
        energyWh: fc.integer({ min: 1, max: 1500 }),
        limit: fc.integer({ min: -50_000, max: 300_000 }),
      }),
      { minLength: 2, maxLength: 12 },
    );
    const grant = fc.bigInt({ min: 0n, max: 40_000_000n });
    await fc.assert(
      fc.property(orders, grant, fc.constantFrom(10_200, 11_000), (book, grantNanoEur, bonusBps) => {
        const market = marketOf({ grantNanoEur }, { bonusBps });
        market.block(
          market.startMs(0) - 1,
          book.map(({ account, side, energyWh, limit }, i) =>
            (side ? bid : ask)({ step: 0, account, energyWh, limit, sequence: i % 4 }),
          ),
        );
        const { trades } = market.accept(market.startMs(0), []);
        const due = trades.map(({ energyWh, priceMicroEurPerKwh }) => {
          const counted = Math.min(Math.max(0, priceMicroEurPerKwh), ASKED_BY_THE_AGGREGATOR);
          const value = BigInt(energyWh) * BigInt(counted);
          const sellers = (value * BigInt(bonusBps - 10_000)) / 10_000n;
          const pays = (value * 10_000n + BigInt(bonusBps) - 1n) / BigInt(bonusBps);
          return [sellers, value - pays] as const;
        });
        const total = due.reduce((sum, [s, b]) => sum + s + b, 0n);
        const scaled = (bonus: bigint) => (total <= grantNanoEur ? bonus : (bonus * grantNanoEur) / total);
        expect(trades.map((trade) => [trade.sellerBonusNanoEur, trade.buyerBonusNanoEur])).toEqual(
          due.map(([s, b]) => [scaled(s), scaled(b)]),
        );
        const left = balanceOf(market.state(), FUND);
        expect(left >= 0n).toBe(true);
        if (total > grantNanoEur) expect(left < BigInt(2 * trades.length)).toBe(true);
      }),
      { numRuns: 150 },
    );
  });
});
