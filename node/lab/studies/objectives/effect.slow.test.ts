import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { noPayments } from '../../../chain/accounting/payments.ts';
import { hasColdStart, judgeEffect } from '../../../home/analytics/kpi/placebo.ts';
import { addPayments, sumUnpaidRewards } from '../../../home/analytics/kpi/regulation.ts';
import { StoredModel } from '../../../inputs/community/model-file.ts';
import { sumBigints } from '../../../platform/util/sums.ts';
import { studyCommunity } from '../market/community.ts';
import { measureEffect } from './effect.ts';
import { runUnderPolicy } from './run.ts';
import { warmUp } from './warm-up.ts';

const { signal } = new AbortController();
const PLACEBO = {
  objective: 'none',
  policyFile: fileURLToPath(new URL('../../../../docs/examples/placebo.mjs', import.meta.url)),
};

function warmUpDemo(seed, date, terms) {
  const choice = { preset: 'demo', config: null, seed, date, steps: 24, warmUpDays: 1 };
  return warmUp(studyCommunity(choice), terms, signal);
}

async function measureDay(seed, date, terms) {
  const effect = await measureEffect(
    await warmUpDemo(seed, date, terms),
    { ...terms, optimum: false },
    signal,
  );
  return { effect, tradeChange: effect.withPolicy.tradedWh / effect.withoutPolicy.tradedWh - 1 };
}

async function sumRewards(seed, date, terms) {
  const steps = [];
  const community = await warmUpDemo(seed, date, terms);
  await runUnderPolicy(community, { ...terms, onStep: (step) => steps.push(step) }, signal);

  const payments = noPayments();
  for (const step of steps) addPayments(payments, step);
  return { steps, paid: payments.rewardsNanoEur, unpaid: sumBigints(steps, sumUnpaidRewards) };
}

// On this day, a fraction of a cent makes untrained batteries trade four times as much.
it('finds no effect of a placebo', async () => {
  const { effect, tradeChange } = await measureDay('1010', '2025-08-15', PLACEBO);

  expect(Math.abs(tradeChange)).toBeLessThan(0.05);
  expect(judgeEffect({ policy: 'placebo', measure: 'traded-energy' }, effect)).toBe('unclear');
});

it('judges no run of under a week whose batteries are untrained', async () => {
  const { genesis, models } = await warmUpDemo('1010', '2025-08-15', {});
  const untrained = models.map((model) => ({ ...model, start: undefined }));
  const members = genesis.members.map((member) => ({ ...member, batteryWh: 0 }));

  expect(hasColdStart(genesis, untrained, 167)).toBe(true);
  expect(hasColdStart(genesis, untrained, 168)).toBe(false);
  expect(hasColdStart(genesis, models, 24)).toBe(false);
  expect(hasColdStart({ ...genesis, members }, untrained, 24)).toBe(false);
  expect(hasColdStart({ ...genesis, name: 'polito-2025' }, untrained, 24)).toBe(false);
});

it("counts as unpaid what the chain owes for a placebo's promise", async () => {
  const { steps, paid, unpaid } = await sumRewards('1010', '2025-08-15', PLACEBO);

  expect(paid).toBe(0n);
  expect(unpaid).toBeGreaterThan(0n);
  expect(unpaid).toBe(sumBigints(steps, (step) => step.bonusesDueNanoEur));
});

it.each([
  ['108', '2025-08-15'],
  ['91007', '2025-08-15'],
  ['1013', '2025-01-15'],
])("the demo's regulator costs less than a tenth of the trade for seed %s on %s", async (seed, date) => {
  expect((await measureDay(seed, date, {})).tradeChange).toBeGreaterThan(-0.1);
});

it('pays over two thirds of its rewards over the four seasons', async () => {
  const days = [];
  for (const month of ['01', '04', '08', '10']) days.push(await sumRewards('6003', `2025-${month}-15`, {}));

  expect(sumBigints(days, ({ paid }) => paid)).toBeGreaterThan(2n * sumBigints(days, ({ unpaid }) => unpaid));
});

it("hands what agents learnt in the warm-up to a node's file, and to the run", async () => {
  const community = await warmUpDemo('91007', '2025-08-15', {});
  const stored = community.models.map(({ start }) =>
    StoredModel.parse(JSON.parse(JSON.stringify({ start }))),
  );
  const records = stored.map(({ start }) => start.record);
  expect(records.some(({ tiers }) => tiers.bonusPaid < tiers.bonusDue)).toBe(true);
  expect(records.some(({ salesShare }) => salesShare < 1)).toBe(true);

  // In one step, a battery learns nothing and no bonus is due.
  const exogenous = { ...community.exogenous, steps: 1 };
  const { stores } = await runUnderPolicy({ ...community, exogenous }, { onStep: () => {} }, signal);
  const select = ({ salesShare, tiers }) => [salesShare, tiers.bonusDue];
  expect(stores.map(({ record }) => select(record))).toEqual(records.map(select));
});
