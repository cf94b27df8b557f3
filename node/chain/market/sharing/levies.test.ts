/** Expected amounts are derived independently from the flat tariff: buy 0.30, feed-in 0.10, pool 0.20. */
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { FUND } from '../../protocol/accounts.ts';
import { decode, encode } from '../../protocol/codec.ts';
import { NO_RATES } from '../../protocol/incentives.ts';
import { Receipts } from '../../protocol/receipts.ts';
import { balanceOf, decree, EUR } from '../testing/helpers.ts';
import { flatTariff, runSteps } from './testing/community.ts';

/** Steps 0 and 1 are open for orders in the first block. */
const FIRST = 2;
const rates = (importLevy, exportLevy = 0, reward = 0) => ({
  importLevyMicroEurPerKwh: importLevy,
  exportLevyMicroEurPerKwh: exportLevy,
  sharedRewardMicroEurPerKwh: reward,
});

/** Runs `steps` from step 2, after two steps without flows. */
function announced(steps, given = {}, account = {}) {
  const entries = steps.map((step, i) => ({ step: FIRST + i, ...(step.rates ?? NO_RATES) }));
  const flowsWh = steps[0].flowsWh.map(() => 0);
  const bodies = [decree('announce', { step: 0, sequence: 0 }, { entries })];
  const policy = { objective: 0, ...given.policy };
  return runSteps([{ flowsWh, bodies }, { flowsWh }, ...steps], { version: 7, ...given, policy }, account);
}

const levies = ({ lines }, member) =>
  lines
    .filter((line) => line.member === member && line.step >= FIRST)
    .map((line) => Number(line.incentives?.levyNanoEur ?? 0n) / 1e9);

describe('levies', () => {
  it('apply to the energy that was not shared, and reach the fund and the saving', () => {
    const run = announced([
      { flowsWh: [3000, 1000, -2000], rates: rates(200_000, 50_000) },
      { flowsWh: [1000, 0, -3000], rates: rates(200_000, 50_000) },
    ]);
    expect([0, 1, 2].map((member) => levies(run, member))).toEqual([
      [0.3, 0],
      [0.1, 0],
      [0, 0.1],
    ]);
    expect(balanceOf(run.state, FUND)).toBe(EUR / 2n);
    // Shared energy saves 0.10 per kWh on each side.
    expect(run.state.savingsNanoEur()).toEqual([-5n, -5n, 20n].map((cents) => (cents * EUR) / 100n));
    expect(run.state.announced()).toEqual([]);
    expect(decode(Receipts, encode(Receipts, run.receipts))).toEqual(run.receipts);
  });

  it('take at most the feed-in price from an export', () => {
    expect(announced([{ flowsWh: [-1000], rates: rates(0, 900_000) }]).balances).toEqual([0n]);
  });

  it('return in equal shares at the end of the day', () => {
    const idle = Array(21).fill({ flowsWh: [0, 0] });
    const { balances } = announced([{ flowsWh: [1000, 0], rates: rates(200_000) }, ...idle]);
    expect(balances).toEqual([(-4n * EUR) / 10n, EUR / 10n]);
  });

  it('pay for the reward, which is capped by the charges on shared energy', () => {
    const policy = { tariff: flatTariff({ networkMicroEurPerKwh: 20_000 }) };
    const { lines } = announced([{ flowsWh: [2000, -1000], rates: rates(200_000, 0, 50_000) }], { policy });
    expect(lines.slice(-2).map(({ incentives }) => incentives.rewardNanoEur)).toEqual([
      12_000_000n,
      12_000_000n,
    ]);
  });

  it('credit a late reading with the levy paid on its estimate', () => {
    const day = Array(23).fill({ flowsWh: [0, 0] });
    const missed = { flowsWh: [3000, 0], rates: rates(200_000), silent: [0] };
    const run = announced([{ flowsWh: [1000, 0] }, ...day, missed, { flowsWh: [0, 0] }]);
    expect(levies(run, 0).slice(-2)).toEqual([0.2, 0.4]);
    expect(run.state.openLevies()).toEqual([]);
  });
});

const someRates = fc
  .tuple(...Array(3).fill(fc.oneof(fc.constant(0), fc.integer({ min: 0, max: 1_000_000 }))))
  .map((drawn) => rates(...drawn));
const flows = (count) =>
  fc.array(fc.integer({ min: -3000, max: 3000 }), { minLength: count, maxLength: count });

it('withholding readings never lowers a levy', async () => {
  const step = fc.record({ flowsWh: flows(3), rates: someRates, isSilent: fc.boolean() });
  const property = fc.property(fc.array(step, { minLength: 1, maxLength: 4 }), (steps) => {
    const paid = (hides) => {
      const planned = steps.map((each) => ({ ...each, silent: hides && each.isSilent ? [0] : [] }));
      return levies(announced([...planned, { flowsWh: [0, 0, 0] }]), 0).reduce((a, b) => a + b);
    };
    expect(paid(true)).toBeGreaterThanOrEqual(paid(false) - 1e-9);
  });
  await fc.assert(property, { seed: 7, numRuns: 10 });
});
