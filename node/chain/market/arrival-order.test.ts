import { describe, expect, it } from 'vitest';
import { AUCTION_RULES } from './clearing/auction-rules.ts';
import { ask, bid, createTestGenesis, createTestMarket, createTestState } from './testing/helpers.ts';

const orders = [
  bid({ step: 0, account: 0, energyWh: 700, limit: 120_000 }),
  bid({ step: 0, account: 1, energyWh: 700, limit: 120_000 }),
  ask({ step: 0, account: 2, energyWh: 500, limit: 100_000 }),
  ask({ step: 0, account: 3, energyWh: 400, limit: 100_000 }),
];

/** Puts each order in its own block, in the given order; returns the auction's trades. */
function tradesOf(clearingRule: number, arrivals: typeof orders) {
  const genesis = createTestGenesis({ members: 4, miners: 1, params: { clearingRule } });
  const market = createTestMarket(genesis, createTestState(genesis));
  for (const [i, order] of arrivals.entries()) market.accept(market.startMs(0) - 100 + i, [order], 3);
  return market.accept(market.startMs(0), [], 3).trades;
}

describe('the same orders in different blocks', () => {
  it.each(Object.keys(AUCTION_RULES).map((name, rule) => [name, rule] as const))(
    'give the same trades under %s',
    (_name, rule) => {
      const expected = tradesOf(rule, orders);
      expect(expected.length).toBeGreaterThan(0);
      for (const arrivals of [[...orders].reverse(), [1, 0, 3, 2].map((i) => orders[i]!)]) {
        expect(tradesOf(rule, arrivals)).toEqual(expected);
      }
    },
  );
});
