/** Members that respond to factors: each objective moves its own figure against no policy, over seeded days. */
import { beforeAll, describe, expect, it } from 'vitest';
import { OBJECTIVE_RULES } from '../../market/policies/objectives.ts';
import { TEST_POLICY } from '../../market/policies/testing/community.ts';
import { type DayKpis, runDay } from '../../market/policies/testing/day.ts';

const SEEDS = 30;
/** Two-sided 97.5 % point of Student's t with 29 degrees of freedom. */
const T_29 = 2.045;

type Kpi = 'localShare' | 'selfConsumption' | 'communityBillEur';

describe.each([
  ['far-sighted', 0.5],
  ['myopic', 0],
])('objectives against no policy, 30 %s members, 24 steps, 30 seeds', (_, patience) => {
  const days = new Map<string, DayKpis[]>();
  beforeAll(() => {
    for (const [objective, { name }] of OBJECTIVE_RULES.entries()) {
      const policy = { ...TEST_POLICY, objective, patience };
      days.set(
        name,
        Array.from({ length: SEEDS }, (_, i) => runDay(i + 1, policy)),
      );
    }
  });

  /** Paired difference to no policy over the seeds: 95 % confidence interval of its mean. */
  function difference(objective: string, kpi: Kpi): { low: number; mean: number; high: number } {
    const without = days.get('none')!;
    const differences = days.get(objective)!.map((day, i) => day[kpi] - without[i]![kpi]);
    const mean = differences.reduce((sum, value) => sum + value, 0) / SEEDS;
    const variance = differences.reduce((sum, value) => sum + (value - mean) ** 2, 0) / (SEEDS - 1);
    const half = T_29 * Math.sqrt(variance / SEEDS);
    return { low: mean - half, mean, high: mean + half };
  }

  it.each([
    ['maximise-p2p', 'localShare'],
    ['maximise-renewables', 'selfConsumption'],
  ] as const)('%s raises %s', (objective, kpi) => {
    expect(difference(objective, kpi).low).toBeGreaterThan(0);
  });

  it('maximise-community-profit lowers the bill of the community and its fund', () => {
    expect(difference('maximise-community-profit', 'communityBillEur').high).toBeLessThan(0);
  });

  it('maximum-chaos lowers the local share and raises the bill', () => {
    expect(difference('maximum-chaos', 'localShare').high).toBeLessThan(0);
    expect(difference('maximum-chaos', 'communityBillEur').low).toBeGreaterThan(0);
    for (const { suspensions } of days.get('maximum-chaos')!) expect(suspensions).toBeGreaterThan(0);
  });

  it.each(['maximise-p2p', 'maximise-renewables', 'maximise-community-profit'])(
    '%s moves the figures of the others in the right direction too',
    (objective) => {
      expect(difference(objective, 'localShare').low).toBeGreaterThan(0);
      expect(difference(objective, 'selfConsumption').low).toBeGreaterThan(0);
      expect(difference(objective, 'communityBillEur').high).toBeLessThan(0);
    },
  );

  it('the fund is never below zero, nobody is suspended without a policy', () => {
    for (const runs of days.values()) {
      for (const { leastFundNanoEur } of runs) expect(leastFundNanoEur).toBe(0n);
    }
    for (const objective of ['none', 'maximise-p2p']) {
      for (const { suspensions } of days.get(objective)!) expect(suspensions).toBe(0);
    }
  });

  it('acts through factors: without tiers, rewards and penalties change nothing', () => {
    const policy = { ...TEST_POLICY, bonusTiers: [], penaltyTiers: [], objective: 1, patience };
    expect(runDay(1, policy)).toEqual(days.get('none')![0]);
  });

  it('is the same again for the same seed, and different for another', () => {
    const policy = { ...TEST_POLICY, objective: 2, patience };
    const first = days.get('maximise-renewables')![0];
    expect(runDay(1, policy)).toEqual(first);
    expect(runDay(2, policy)).not.toEqual(first);
  });
});
