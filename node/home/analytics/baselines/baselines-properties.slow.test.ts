import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { createRng } from '../../../platform/util/rng.ts';
import { kpisOf } from '../kpi/kpi-table.ts';
import { communityStepFromOutcome } from '../kpi/to-community-step.ts';
import type { BaselineOutcome, BaselineStep } from './baseline.ts';
import { BASELINES, type BaselineName } from './baselines.ts';
import { communities } from './testing/markets.ts';
import { welfareNanoEur } from './welfare.ts';

const NAMES = Object.keys(BASELINES) as BaselineName[];
const POOLS = ['mid-market-rate', 'supply-demand-ratio', 'bill-sharing'] as const;

const run = (name: BaselineName, step: BaselineStep, seed = 3): BaselineOutcome =>
  BASELINES[name](step, createRng(BigInt(seed)));

const sum = (amounts: readonly bigint[]) => amounts.reduce((total, amount) => total + amount, 0n);
const costs = (outcome: BaselineOutcome) => outcome.members.map((member) => member.costNanoEur);
const seeds = fc.integer({ min: 0, max: 1_000 });
const rich = communities({ fees: true, values: true });

describe.each(NAMES)('%s', (name) => {
  it('conserves every Wh and every nanoEUR', async () => {
    await fc.assert(
      fc.property(rich, seeds, (step, seed) => {
        const outcome = run(name, step, seed);
        const localWh = new Map(step.members.map(({ member }) => [member, 0]));
        let fees = 0n;
        for (const { seller, buyer, energyWh, feeNanoEur } of outcome.trades) {
          expect(energyWh).toBeGreaterThan(0);
          localWh.set(seller, localWh.get(seller)! - energyWh);
          localWh.set(buyer, localWh.get(buyer)! + energyWh);
          fees += feeNanoEur;
        }
        let grid = 0n;
        for (const [i, result] of outcome.members.entries()) {
          const { member, netWh } = step.members[i]!;
          expect(result.member).toBe(member);
          expect(result.boughtLocalWh - result.soldLocalWh).toBe(localWh.get(member));
          const gridWh = result.boughtGridWh - result.soldGridWh;
          expect(result.boughtLocalWh - result.soldLocalWh + gridWh).toBe(netWh);
          // Members with a deficit never sell, and members with a surplus never buy.
          expect(netWh > 0 ? result.soldLocalWh + result.soldGridWh : 0).toBe(0);
          expect(netWh < 0 ? result.boughtLocalWh + result.boughtGridWh : 0).toBe(0);
          grid += BigInt(result.boughtGridWh * step.gridBuyMicroEurPerKwh);
          grid -= BigInt(result.soldGridWh * step.gridSellMicroEurPerKwh);
        }
        expect(outcome.gridNanoEur).toBe(grid);
        expect(outcome.networkFeesNanoEur).toBe(fees);
        expect(sum(costs(outcome))).toBe(grid + fees + outcome.communityNanoEur);
        const rounded = (POOLS as readonly string[]).includes(name) ? step.members.length : 0;
        expect(outcome.communityNanoEur >= 0n).toBe(true);
        expect(outcome.communityNanoEur < BigInt(Math.max(rounded, 1))).toBe(true);
      }),
      { numRuns: 150 },
    );
  });

  it('reaches at most the welfare of the optimum', async () => {
    await fc.assert(
      fc.property(rich, seeds, (step, seed) => {
        const best = welfareNanoEur(step, run('optimum', step).trades);
        expect(welfareNanoEur(step, run(name, step, seed).trades)).toBeLessThanOrEqual(best);
      }),
      { numRuns: 150 },
    );
  });

  it('saves the community its welfare where values are the grid prices', async () => {
    await fc.assert(
      fc.property(communities({ fees: true, values: false }), seeds, (step, seed) => {
        const outcome = run(name, step, seed);
        const saved = sum(costs(run('grid-only', step))) - sum(costs(outcome)) + outcome.communityNanoEur;
        expect(saved).toBe(welfareNanoEur(step, outcome.trades));
      }),
      { numRuns: 100 },
    );
  });

  it('does not depend on the names of members and zones', async () => {
    const renamed = rich.chain((step) =>
      fc.tuple(
        fc.constant(step),
        fc.shuffledSubarray([...step.members.keys()], { minLength: step.members.length }),
        fc.shuffledSubarray([...step.tariff.feeMicroEurPerKwh.keys()], {
          minLength: step.tariff.feeMicroEurPerKwh.length,
        }),
      ),
    );
    await fc.assert(
      fc.property(renamed, seeds, ([step, memberOf, zoneOf], seed) => {
        const fees = step.tariff.feeMicroEurPerKwh;
        const other = {
          ...step,
          members: step.members.map((m, i) => ({ ...m, member: memberOf[i]!, zone: zoneOf[m.zone]! })),
          tariff: { feeMicroEurPerKwh: fees.map((_, zone) => fees[zoneOf.indexOf(zone)]!) },
        };
        const expected = run(name, step, seed).members.map((m, i) => ({ ...m, member: memberOf[i]! }));
        expect(run(name, other, seed).members).toEqual(expected);
      }),
      { numRuns: 100 },
    );
  });
});

describe.each(['mid-market-rate', 'supply-demand-ratio'] as const)('%s without network fees', (name) => {
  it('bills nobody more than the grid', async () => {
    await fc.assert(
      fc.property(communities({ fees: false, values: true }), (step) => {
        const grid = costs(run('grid-only', step));
        for (const [i, cost] of costs(run(name, step)).entries()) expect(cost).toBeLessThanOrEqual(grid[i]!);
      }),
      { numRuns: 150 },
    );
  });
});

describe.each(['random-bilateral', 'zero-intelligence', 'optimum'] as const)(
  '%s with network fees',
  (name) => {
    it('bills nobody more than the grid', async () => {
      await fc.assert(
        fc.property(rich, seeds, (step, seed) => {
          const grid = costs(run('grid-only', step));
          for (const [i, cost] of costs(run(name, step, seed)).entries()) {
            expect(cost).toBeLessThanOrEqual(grid[i]!);
          }
        }),
        { numRuns: 150 },
      );
    });
  },
);

describe.each(['grid-only', ...POOLS] as const)('%s', (name) => {
  it('bills equal positions equally', async () => {
    let pairs = 0;
    await fc.assert(
      fc.property(rich, (step) => {
        const bills = costs(run(name, step));
        for (const [i, a] of step.members.entries()) {
          for (const [j, b] of step.members.entries()) {
            if (i >= j || a.netWh !== b.netWh) continue;
            pairs++;
            expect(bills[i]).toBe(bills[j]);
          }
        }
      }),
      { numRuns: 100 },
    );
    expect(pairs).toBeGreaterThan(50);
  });
});

const shuffled = (fees: boolean) =>
  communities({ fees, values: true }).chain((step) =>
    fc.tuple(fc.constant(step), fc.shuffledSubarray([...step.members], { minLength: step.members.length })),
  );

describe.each(['grid-only', ...POOLS] as const)('%s without network fees', (name) => {
  it('does not depend on the order of the members', async () => {
    await fc.assert(
      fc.property(shuffled(false), ([step, members]) => {
        const bill = new Map(run(name, step).members.map((m) => [m.member, m.costNanoEur]));
        for (const { member, costNanoEur } of run(name, { ...step, members }).members) {
          expect(costNanoEur).toBe(bill.get(member));
        }
      }),
      { numRuns: 100 },
    );
  });
});

describe('optimum', () => {
  it('depends on the order of the members by at most 1 Wh each', async () => {
    await fc.assert(
      fc.property(shuffled(true), ([step, members]) => {
        const traded = new Map(run('optimum', step).members.map((m) => [m.member, m]));
        for (const moved of run('optimum', { ...step, members }).members) {
          const before = traded.get(moved.member)!;
          expect(Math.abs(moved.boughtLocalWh - before.boughtLocalWh)).toBeLessThanOrEqual(1);
          expect(Math.abs(moved.soldLocalWh - before.soldLocalWh)).toBeLessThanOrEqual(1);
        }
      }),
      { numRuns: 150 },
    );
  });
});

describe('an outcome as a KPI step', () => {
  const flowsOf = (step: BaselineStep) =>
    step.members.map(({ netWh }) => ({
      loadWh: Math.max(netWh, 0) + 5,
      pvWh: Math.max(-netWh, 0) + 3,
      chargedWh: 1,
      dischargedWh: 3,
    }));

  it('keeps energies and money, in the tier that is named', async () => {
    await fc.assert(
      fc.property(
        communities({ fees: true, values: false }),
        seeds,
        fc.constantFrom(...NAMES),
        fc.constantFrom('contract' as const, 'auction' as const),
        (input, seed, name, tier) => {
          const outcome = run(name, input, seed);
          const step = communityStepFromOutcome(input, outcome, { step: 4, flows: flowsOf(input), tier });
          const best = run('optimum', input);
          const optimumCostNanoEur = sum(costs(best)) - best.communityNanoEur;
          const kpis = kpisOf([step], { optimumCostNanoEur });
          const localWh = outcome.trades.reduce((wh, trade) => wh + trade.energyWh, 0);
          expect(kpis).toMatchObject({
            conservationErrorWh: 0n,
            boughtContractWh: tier === 'contract' ? BigInt(localWh) : 0n,
            boughtAuctionWh: tier === 'auction' ? BigInt(localWh) : 0n,
            gridOnlyCostNanoEur: sum(costs(run('grid-only', input))),
            membersCostNanoEur: sum(costs(outcome)),
            communitySavingsNanoEur: welfareNanoEur(input, outcome.trades),
            networkFeesNanoEur: outcome.networkFeesNanoEur,
          });
          const gain = welfareNanoEur(input, best.trades);
          if (name === 'optimum') expect(kpis.valueTappingShare).toBe(gain > 0n ? 1 : null);
          for (const line of step.members) {
            const soldWh = line.soldContractWh + line.soldAuctionWh + line.soldGridWh;
            const boughtWh = line.boughtContractWh + line.boughtAuctionWh + line.boughtGridWh;
            expect(boughtWh - soldWh).toBe(line.importWh - line.exportWh);
          }
        },
      ),
      { numRuns: 150 },
    );
  });
});
