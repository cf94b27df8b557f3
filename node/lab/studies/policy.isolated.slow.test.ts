import { parse } from 'csv-parse/sync';
import { describe, expect, it, vi } from 'vitest';
import type { RegulatorPolicy } from '../../daemon/roles/policy/interface.ts';
import { simulateCommunity } from './community/run.ts';
import { studyCommunity } from './market/community.ts';
import { summariseStudy } from './summary.ts';

const decide = vi.hoisted(() => vi.fn<RegulatorPolicy['decide']>());
const onStart = vi.hoisted(() => vi.fn<NonNullable<RegulatorPolicy['onStart']>>(() => ({})));
vi.mock('../../daemon/roles/policy/file.ts', () => ({
  loadPolicyFile: () => ({ name: 'test', decide, onStart, close() {} }),
}));

const { signal } = new AbortController();
const RUN = {
  preset: 'demo',
  config: null,
  seed: '1',
  steps: 3,
  objective: 'none',
  policyFile: 'test.mjs',
  optimum: false,
};

async function marketOnly(steps = RUN.steps) {
  const files: Record<string, string> = {};
  const write = (name: string, text: string) => {
    files[name] = (files[name] ?? '') + text;
  };
  const options = {
    ...RUN,
    steps,
    forecast: undefined,
    sizing: undefined,
    battery: undefined,
    replay: true,
    write,
  };
  return { summary: await summariseStudy(studyCommunity(options), options, signal), files };
}

async function full(steps = RUN.steps) {
  const books = await simulateCommunity({ ...RUN, steps }, signal);
  expect(books.summary.checks.filter(({ ok }) => !ok)).toEqual([]);
  return books;
}

function column(files: Record<string, string>, member: string, name: string): number[] {
  const rows = parse<Record<string, string>>(files['prosumer_stats.csv']!, { columns: true, bom: true });
  return rows.filter(({ id }) => id === member).map((row) => Number(row[name]));
}

describe.each([
  ['market-only', marketOnly],
  ['full', full],
] as const)('a policy in a %s simulation', (_, simulate) => {
  it('is billed in its step, shares a short fund pro rata and survives an exception', async () => {
    decide.mockImplementation(({ step }) => {
      if (step === 1) throw new Error('broken');
      return {
        penalties: [{ member: 'p-0000', amount: 3 }],
        rewards: [
          { member: 'p-0001', amount: 4 },
          { member: 'p-0002', amount: 2 },
        ],
        suspensions: step === 0 ? [{ member: 'p-0003', steps: 1 }] : [],
        expulsions: [{ member: 'p-0004' }].filter(() => step === 0),
      };
    });
    const { summary, files } = await simulate();
    expect(summary.customPolicy).toMatchObject({
      steps: 3,
      rewardsNanoEur: '6000000000',
      unpaidRewardsNanoEur: '6000000000',
      suspensions: 1,
      expulsions: 1,
      errors: [{ step: 1, message: 'broken' }],
    });
    expect(column(files, 'p-0000', 'penalty_nano_eur')).toEqual([3e9, 0, 3e9]);
    expect(column(files, 'p-0002', 'bonus_nano_eur')).toEqual([1e9, 0, 1e9]);
    const costs = column(files, 'p-0000', 'cost_nano_eur');
    expect(column(files, 'p-0000', 'money_balance_nano_eur').at(-1)).toBe(-costs.reduce((a, b) => a + b));
    const savings = summary.savings.members.map(({ savingNanoEur }) =>
      Math.round(Number(savingNanoEur) / 1e9),
    );
    expect(savings.slice(0, 3)).toEqual([-6, 4, 2]);
    expect(summary.outcome!.fundChangeNanoEur).toBe('0');
    expect(summary.savings.warnings.join()).toContain('the fund was empty');
  });
});

it('suspends trading for exactly the given steps', async () => {
  const hasTrades: boolean[] = [];
  decide.mockImplementation(({ step, members }) => {
    hasTrades.push(members.some(({ soldWh }) => soldWh > 0));
    return step === 9 ? { suspensions: members.map(({ id }) => ({ member: id, steps: 1 })) } : {};
  });
  await marketOnly(14);
  expect(hasTrades.slice(11)).toEqual([true, false, true]);
});

it('keeps the last member', async () => {
  decide.mockImplementation(({ members }) => ({ expulsions: members.map(({ id }) => ({ member: id })) }));
  const { summary } = await marketOnly(8);
  expect(summary.customPolicy).toMatchObject({
    steps: 8,
    expulsions: summary.members - 1,
    errors: [{ message: 'the last member cannot be expelled' }],
  });
});

describe('expelling the importers', () => {
  // At night, with empty batteries, every home imports its whole load, inside the community or not.
  const night = { ...RUN, steps: 8, date: '2025-01-15', startHour: 20, effect: true };
  const study = { ...night, forecast: undefined, sizing: undefined, battery: undefined, replay: false };

  async function simulateTwice() {
    const baseline = await simulateCommunity({ ...night, policyFile: undefined }, signal);
    return (await simulateCommunity({ ...night, baseline }, signal)).summary;
  }

  it.each([
    ['market-only', () => summariseStudy(studyCommunity(study), study, signal)],
    ['full', simulateTwice],
  ])('wins nothing in a %s simulation', async (_, simulate) => {
    decide.mockImplementation(({ step, members }) => ({
      expulsions: step > 0 ? [] : members.slice(3).map(({ id }) => ({ member: id })),
    }));
    const { date, regulator, figures } = await simulate();
    const { withPolicy, withoutPolicy } = regulator!.effect!;

    expect(date).toBe('2025-01-15');
    expect(withPolicy.expelledImportWh).toBeGreaterThan(0.1 * withoutPolicy.gridImportWh);
    expect(withPolicy.gridImportWh / withoutPolicy.gridImportWh).toBeCloseTo(1, 1);
    expect(withPolicy.costNanoEur / withoutPolicy.costNanoEur).toBeCloseTo(1, 1);
    expect(figures).toMatchObject({
      gridImportWh: withPolicy.gridImportWh,
      meteredLocalShare: withPolicy.localShare,
    });
  });

  it('gives one grid import and local share, whether or not the effect is measured', async () => {
    decide.mockImplementation(({ step, members }) => ({
      expulsions: step > 0 ? [] : members.slice(6).map(({ id }) => ({ member: id })),
    }));
    const day = { ...study, date: '2025-08-15', startHour: 6 };
    const { regulator } = await summariseStudy(studyCommunity(day), day, signal);
    const { figures } = await summariseStudy(studyCommunity(day), { ...day, effect: false }, signal);

    const { gridImportWh, localShare, expelledImportWh, sharedWh } = regulator!.effect!.withPolicy;
    expect(Math.min(expelledImportWh!, sharedWh)).toBeGreaterThan(0);
    expect(figures).toMatchObject({ gridImportWh, meteredLocalShare: localShare });
  });
});

describe('incentives in a policy', () => {
  it.each([
    ['market-only', () => marketOnly(8)],
    ['full', () => full(5)],
  ] as const)('are charged from the first steps of a %s simulation', async (_, simulate) => {
    decide.mockImplementation(() => ({}));
    onStart.mockImplementationOnce(({ upcoming }) => ({
      incentives: upcoming
        .slice(1)
        .map(({ step }) => ({ step, importLevyPerKwh: 0.05, exportLevyPerKwh: 0.05 })),
    }));
    const { summary, files } = await simulate();
    const rows = parse<Record<string, string>>(files['prosumer_stats.csv']!, { columns: true, bom: true });
    const levied = rows.reduce((sum, row) => sum + BigInt(row.levy_nano_eur!), 0n);
    expect(levied).toBeGreaterThan(0n);
    expect(JSON.stringify(summary.regulator)).toContain(`"leviesNanoEur":"${levied}"`);
    expect(summary.outcome!.fundChangeNanoEur).toBe(String(levied));
  });

  it('that repeat, come late or come early lose only the steps that never fit', async () => {
    const incentives = [1, 10, 54, 200].map((step) => ({ step, importLevyPerKwh: 0.2 }));
    decide.mockImplementation(() => ({ incentives, penalties: [{ member: 'p-0000', amount: 1 }] }));
    const { summary } = await marketOnly(14);
    expect(summary.customPolicy).toMatchObject({
      failedSteps: 0,
      penaltiesNanoEur: '14000000000',
      announcedSteps: 2,
      incentiveNotices: [
        { step: 1, reason: 'open', count: 1 },
        { step: 200, reason: 'too-far', count: 1 },
      ],
    });
  });

  it.each([
    [{ step: 9, importLevyPerKwh: 20 }, 'incentives[0].importLevyPerKwh: expected at most 1 per kWh'],
    [{ step: 9, exportLevyPerKwh: -0.1 }, 'incentives[0].exportLevyPerKwh: expected an amount per kWh'],
    [{ step: 9, importLevy: 0.2 }, 'expected { step, importLevyPerKwh'],
    [{ step: 9.5 }, 'incentives[0].step: expected a step number'],
  ])('that are malformed are named: %o', async (entry, message) => {
    decide.mockImplementation(() => ({ incentives: [entry] }));
    expect((await marketOnly(1)).summary.customPolicy!.errors[0]!.message).toContain(message);
  });
});
