import { describe, expect, it } from 'vitest';
import { tallyFlows } from '../../../home/analytics/kpi/regulation.ts';
import type { HomeState } from '../../../home/household/step.ts';
import { type StudiedCommunity, studyCommunity } from '../market/community.ts';
import { energyAt } from '../market/exogenous-series.ts';
import type { SettledStep } from '../market/run.ts';
import { solveLeastImport } from './ceiling.ts';
import { measureEffect } from './effect.ts';
import { type PolicyTerms, runUnderPolicy } from './run.ts';
import { communityBefore, warmUp } from './warm-up.ts';

const { signal } = new AbortController();
const DAY = { preset: 'demo', config: null, seed: '7', steps: 24, startHour: 0, warmUpDays: 1 };
const sum = (values: readonly number[]) => values.reduce((total, value) => total + value, 0);

async function runDay(community: StudiedCommunity, terms: PolicyTerms) {
  const warmed = await warmUp(community, terms, signal);
  const steps: SettledStep[] = [];
  const { stores } = await runUnderPolicy(warmed, { ...terms, onStep: (step) => steps.push(step) }, signal);
  return { warmed, steps, stores };
}

describe('a day after a warm-up', () => {
  const community = studyCommunity(DAY);

  it('continues homes without a planner exactly as a longer run does', async () => {
    const terms = { objective: 'none', battery: 'greedy' } as const;
    const netsWh = (steps: SettledStep[]) =>
      steps.map(({ lines }) => lines.map((line) => line.importWh - line.exportWh));

    // The two days before the run, at once, and as one day after a warm-up day.
    const both = communityBefore({ ...community, warmUpDays: 2 });
    const second = { ...communityBefore(community), warmUpDays: 1 };

    expect(netsWh((await runDay(second, terms)).steps)).toEqual(
      netsWh((await runDay(both, terms)).steps.slice(24)),
    );
  });

  it("gives every car and water heater a whole day's energy, in the community and alone", async () => {
    const { warmed, steps, stores } = await runDay(community, { objective: 'maximise-renewables' });
    const owedWh = ({ flexible }: HomeState) => sum(flexible.map((device) => device.owedWh));
    expect(sum(warmed.models.map(({ start }) => owedWh(start!.stores)))).toBeGreaterThan(0);

    for (const [member, { flexible = [], start }] of warmed.models.entries()) {
      const dailyWh = sum(flexible.map((device) => device.dailyWh));
      const flows = steps.map((step) => step.flows[member]!);
      const chargedWh = sum(flows.map(({ flexibleWh }) => flexibleWh!));
      const aloneWh = sum(flows.map(({ standAlone }) => standAlone!.loadWh - standAlone!.exogenous.loadWh));

      expect(chargedWh + owedWh(stores[member]!.stores!) - owedWh(start!.stores)).toBe(dailyWh);
      expect(aloneWh + owedWh(stores[member]!.standAlone!) - owedWh(start!.standAlone)).toBe(dailyWh);
    }
  });

  it('is compared with a day that had its own warm-up without the policy, and stays above the ceiling', async () => {
    const terms = { objective: 'maximise-renewables' };
    const effect = await measureEffect(await warmUp(community, terms, signal), terms, signal);
    const { warmed, steps } = await runDay(community, { objective: 'none' });

    expect(effect.withoutPolicy).toEqual(tallyFlows(warmed.genesis, warmed.models, steps));
    expect(await solveLeastImport(community)).toBeLessThan(effect.withPolicy.gridImportWh);
  });
});

it('finds the ceiling that one pooled battery gives by hand', async () => {
  const config = JSON.stringify({
    date: '2025-10-15',
    community: { num_prosumers: 10, battery_capacity_range: [2] },
  });
  const community = studyCommunity({ ...DAY, preset: 'polito-2025', config });
  const { exogenous } = community;
  const hours = Array.from({ length: 24 }, (_, hour) => hour);
  const netWh = (series: typeof exogenous.past, step: number) =>
    sum(
      community.models
        .map((_, member) => energyAt(series, member, step))
        .map(({ loadWh, pvWh }) => loadWh - pvWh),
    );

  // 20 kWh, 10 kW and 90 %. What the warm-up's sun stores is kept for the run.
  let [storedWh, importWh] = [0, 0];
  const charge = (wh: number) => Math.min(20_000, storedWh + 0.9 * Math.min(10_000, Math.max(0, -wh)));
  for (const hour of hours) storedWh = charge(netWh(exogenous.past, exogenous.past.steps - 24 + hour));
  for (const wh of hours.map((hour) => netWh(exogenous, hour))) {
    const usedWh = Math.min(storedWh, 10_000, Math.max(0, wh));
    storedWh = charge(wh) - usedWh;
    importWh += Math.max(0, wh) - usedWh;
  }

  expect(importWh).toBeGreaterThan(1000);
  expect(await solveLeastImport(community)).toBeCloseTo(importWh, -1);
});
