import { fileURLToPath } from 'node:url';
import { beforeAll, expect, it } from 'vitest';
import { computeChange, judgeEffect } from '../../../home/analytics/kpi/placebo.ts';
import { tallyFlows } from '../../../home/analytics/kpi/regulation.ts';
import { policyChoiceOf, requirePolicySupport } from '../../../inputs/community/policy-choice.ts';
import { installHasher } from '../../../platform/crypto/hasher.ts';
import { sumBy } from '../../../platform/util/sums.ts';
import { studyCommunity } from '../market/community.ts';
import { runUnderPolicy } from './run.ts';
import { warmUp } from './warm-up.ts';

const EXAMPLE = fileURLToPath(new URL('../../../../docs/examples/policy-rush-hours.mjs', import.meta.url));
const DEMO = { preset: 'demo', config: null, seed: '42', steps: 24, warmUpDays: 1 };
const { signal } = new AbortController();

beforeAll(() => installHasher());

async function run(policy, choice = DEMO) {
  const terms = policyChoiceOf(policy);
  const community = await warmUp(studyCommunity(choice), terms, signal);

  const steps = [];
  await runUnderPolicy(community, { ...terms, onStep: (step) => steps.push(step) }, signal);
  return {
    lines: steps.map(({ lines }) => lines),
    flows: tallyFlows(community.genesis, community.models, steps),
  };
}

it("clearly cuts its measure on the demo's day, and settles as the example file does", async () => {
  const [none, builtIn, file] = [await run('none'), await run('rush-hours'), await run(EXAMPLE)];
  const effect = { withPolicy: builtIn.flows, withoutPolicy: none.flows };

  expect(judgeEffect({ policy: 'rush-hours', measure: 'rush-hours' }, effect)).toBe('intended');
  expect(builtIn.lines).toEqual(file.lines);
});

it('levies and measures the same quarter hours, across a change of the clock', async () => {
  const config = JSON.stringify({ step_minutes: 15, community: { num_prosumers: 10 } });
  const start = { date: '2025-03-29', startHour: 4, warmUpDays: 0, steps: 108 };
  const { lines, flows } = await run('rush-hours', {
    ...DEMO,
    ...start,
    preset: 'turin-100',
    protocol: 7,
    config,
  });

  // The second 06:00 comes 23 hours after the first, and the run ends at 08:00.
  const range = (from, until) => Array.from({ length: until - from }, (_, i) => from + i);
  const [mornings, afternoon] = [[...range(8, 20), ...range(100, 108)], range(40, 48)];
  const listLevied = (rate) => range(0, 108).filter((step) => lines[step][0].incentives?.[rate] > 0);
  expect(listLevied('importLevyMicroEurPerKwh')).toEqual(mornings);
  expect(listLevied('exportLevyMicroEurPerKwh')).toEqual(afternoon);

  const sumFlow = (steps, sign) =>
    sumBy(steps, (step) => Math.max(0, sign * sumBy(lines[step], (line) => line.importWh - line.exportWh)));
  expect(Math.min(sumFlow(mornings, 1), sumFlow(afternoon, -1))).toBeGreaterThan(0);
  expect(flows).toMatchObject({ rushHours: 7, rushHoursWh: sumFlow(mornings, 1) + sumFlow(afternoon, -1) });
});

it.each([
  [2, -700],
  [5, -700],
  [35, -100],
])('relates a change in %d rush hours to the homes and days', (rushHours, expected) => {
  const withoutPolicy = { members: 10, rushHours, rushHoursWh: 9000 };
  expect(computeChange('rush-hours', { withoutPolicy, withPolicy: { rushHoursWh: 2000 } })).toBe(expected);
});

it('is refused on a protocol without announcements', () => {
  expect(() => requirePolicySupport(policyChoiceOf('rush-hours'), { protocol: 6 })).toThrow(
    'needs protocol 7',
  );
});
