import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { matchPairwise } from './pairwise.ts';

const orders = fc
  .array(
    fc.record({
      side: fc.constantFrom('buy' as const, 'sell' as const, 'none' as const),
      energyWh: fc.integer({ min: 0, max: 9 }),
      limitMicroEurPerKwh: fc.integer({ min: -5, max: 9 }),
    }),
    { maxLength: 14 },
  )
  .map((rows) => rows.map((row, member) => ({ member, ...row })));

describe('matchPairwise', () => {
  it('agrees with matching 1 Wh at a time', async () => {
    await fc.assert(
      fc.property(orders, (rows) => {
        const units = (side: string, direction: number) =>
          rows
            .filter((row) => row.side === side)
            .sort(
              (a, b) => direction * (a.limitMicroEurPerKwh - b.limitMicroEurPerKwh) || a.member - b.member,
            )
            .flatMap((row) => Array.from({ length: row.energyWh }, () => row));
        const bids = units('buy', -1);
        const asks = units('sell', 1);
        const expected: string[] = [];
        for (let i = 0; i < Math.min(bids.length, asks.length); i++) {
          const [bid, ask] = [bids[i]!.limitMicroEurPerKwh, asks[i]!.limitMicroEurPerKwh];
          if (bid < ask) break;
          expected.push(`${asks[i]!.member}>${bids[i]!.member}@${Math.floor((bid + ask) / 2)}`);
        }
        const got = matchPairwise(rows).flatMap(({ seller, buyer, energyWh, priceMicroEurPerKwh }) =>
          Array.from({ length: energyWh }, () => `${seller}>${buyer}@${priceMicroEurPerKwh}`),
        );
        expect(got).toEqual(expected);
      }),
      { numRuns: 2000 },
    );
  });

  it('does not depend on the order of the rows, and no pair trades twice', async () => {
    const shuffled = orders.chain((rows) =>
      fc.record({
        rows: fc.constant(rows),
        again: fc.shuffledSubarray(rows, { minLength: rows.length }),
      }),
    );
    await fc.assert(
      fc.property(shuffled, ({ rows, again }) => {
        const trades = matchPairwise(rows);
        expect(matchPairwise(again)).toEqual(trades);
        expect(new Set(trades.map(({ seller, buyer }) => `${seller}>${buyer}`)).size).toBe(trades.length);
      }),
      { numRuns: 500 },
    );
  });
});
