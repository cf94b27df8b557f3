import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { TRADE_KINDS, type Trade } from '../protocol/receipts.ts';
import type { TransactionBody } from '../protocol/types.ts';
import {
  balanceOf,
  createTestGenesis,
  createTestMarket,
  createTestState,
  observation,
  reading,
} from './testing/helpers.ts';

const STEPS = 5;

interface Days {
  /** Per step: Wh imported and exported. */
  flows: (readonly [importWh: number, exportWh: number])[];
  /** Whether each step's reading arrives; the last one always does. */
  isRead: boolean[];
  prices: number[];
  /** The member's earlier imports at these hours. */
  usualWh: number[];
  feeBps: number;
}

const wh = fc.integer({ min: 0, max: 1200 });
const nothing = fc.constant(0);
const days = (importWh: fc.Arbitrary<number>, exportWh: fc.Arbitrary<number>) => {
  const each = <T>(arbitrary: fc.Arbitrary<T>) => fc.array(arbitrary, { minLength: STEPS, maxLength: STEPS });
  return fc.record<Days>({
    flows: each(fc.tuple(importWh, exportWh)),
    isRead: each(fc.boolean()),
    prices: each(fc.integer({ min: -200_000, max: 400_000 })),
    usualWh: each(wh),
    feeBps: fc.nat({ max: 3000 }),
  });
};

/** Member 0's final balance and trades. Member 1 exists so that no step is an outage. */
function settled(given: Days): { balance: bigint; trades: Trade[] } {
  const { flows, isRead, prices, usualWh, feeBps } = given;
  const policy = { objective: 0, aggregatorFeeBps: feeBps };
  const genesis = createTestGenesis({ members: 2, miners: 1, policy });
  const state = createTestState(genesis);
  // Step 0 is the hour from 22 to 23, UTC.
  for (const [step, energyWh] of usualWh.entries()) state.setUsageWh((22 + step) % 24, energyWh);
  const market = createTestMarket(genesis, state);
  const trades: Trade[] = [];
  let importWh = 0;
  let exportWh = 0;
  for (let step = 0; step < STEPS + 2; step++) {
    const price = prices[step];
    const reports = price === undefined ? [] : [0, 1, 2].map((oracle) => observation(step, oracle, price));
    trades.push(...market.accept(market.startMs(step) - 1, reports).trades);
    trades.push(...market.accept(market.startMs(step), step > 0 ? readings(step - 1) : []).trades);
  }

  function readings(step: number): TransactionBody[] {
    const flow = flows[step];
    if (flow === undefined) return [];
    importWh += flow[0];
    exportWh += flow[1];
    const own = reading(step, 0, importWh, exportWh);
    return isRead[step] || step === STEPS - 1 ? [own, reading(step, 1, 0)] : [reading(step, 1, 0)];
  }

  const account = market.state().account(0);
  expect(account).toMatchObject({ substitutedWh: 0, nextMeteredStep: STEPS });
  expect([account.importRegisterWh, account.exportRegisterWh]).toEqual([importWh, exportWh]);
  return { balance: balanceOf(market.state(), 0), trades };
}

const inTime = (given: Days) => settled({ ...given, isRead: given.isRead.map(() => true) });

describe('a late reading', () => {
  it.each([
    ['imports', days(wh, nothing)],
    ['exports', days(nothing, wh)],
    ['imports and exports', days(wh, wh)],
  ])('never pays a member that %s, whatever the prices and its earlier use', async (_, arbitrary) => {
    await fc.assert(
      fc.property(arbitrary, (given) => {
        const late = settled(given).balance;
        const punctual = inTime(given).balance;
        expect(late <= punctual, `${late} for late readings, ${punctual} in time`).toBe(true);
      }),
      { numRuns: 60 },
    );
  });

  it('costs nothing at a constant price: substitutions are refunded as billed', async () => {
    await fc.assert(
      fc.property(days(wh, nothing), fc.integer({ min: 0, max: 400_000 }), (given, price) => {
        const flat = { ...given, prices: given.prices.map(() => price) };
        expect(settled(flat).balance).toBe(inTime(flat).balance);
      }),
      { numRuns: 40 },
    );
  });

  it('is settled only with the aggregator: the deviation, then the refund', async () => {
    await fc.assert(
      fc.property(days(wh, wh), (given) => {
        const own = settled(given).trades.filter(({ seller, buyer }) => seller === 0 || buyer === 0);
        for (let step = 0; step < STEPS; step++) {
          const kinds = own.filter((trade) => trade.step === step).map(({ kind }) => TRADE_KINDS[kind]);
          expect(kinds.filter((kind) => kind === 'GRID_BUY').length).toBeLessThanOrEqual(1);
          expect(kinds.length).toBeLessThanOrEqual(3);
        }
        const boughtWh = own
          .filter(({ buyer }) => buyer === 0)
          .reduce((sum, trade) => sum + trade.energyWh, 0);
        const soldWh = own
          .filter(({ seller }) => seller === 0)
          .reduce((sum, trade) => sum + trade.energyWh, 0);
        const netWh = given.flows.reduce((sum, [imported, exported]) => sum + imported - exported, 0);
        expect(boughtWh - soldWh).toBe(netWh);
      }),
      { numRuns: 40 },
    );
  });
});
