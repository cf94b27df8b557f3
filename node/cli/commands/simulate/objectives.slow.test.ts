import { beforeAll, describe, expect, it } from 'vitest';
import { studyCommunity } from '../../../lab/studies/market/community.ts';
import { compareObjectives, rowOf } from '../../../lab/studies/objectives/compare.ts';
import { type ObjectiveRun, runObjective } from '../../../lab/studies/objectives/run.ts';
import { planThreads } from '../../../lab/studies/threads.ts';
import { installHasher } from '../../../platform/crypto/hasher.ts';
import { objectivesDocument } from './objectives-actions.ts';

const RUN: ObjectiveRun = {
  sharedWh: 0.4,
  membersSavingsNanoEur: 0,
  localShare: 0.4,
  selfConsumptionShare: 0.8,
  communityCostNanoEur: 1e9,
  participationShare: 1,
  peakWh: 100,
  suspensions: 0,
  bonusesNanoEur: 0,
  penaltiesNanoEur: 0,
  gridImportWh: 0,
  leviesNanoEur: 0,
  rewardsNanoEur: 0,
};

describe('a row of the experiment', () => {
  const none = [0.4, 0.5, 0.6].map((wh) => ({ ...RUN, meteredLocalShare: wh, tradedWh: wh }));
  const moved = (by: readonly number[]) =>
    none.map((run, i) => ({
      ...run,
      meteredLocalShare: run.meteredLocalShare + by[i]!,
      tradedWh: run.tradedWh + by[i]!,
    }));

  it('pairs the seeds: their own spread does not widen the interval', () => {
    const row = rowOf('maximise-p2p', { runs: moved([0.1, 0.11, 0.09]), none });
    expect(row).toMatchObject({ kpi: 'tradedWh', intended: 'higher', moved: true });
    expect(row.none).toBeCloseTo(0.5);
    expect(row.difference.mean).toBeCloseTo(0.1);
    // t with 2 degrees of freedom: 4.303; s = 0.01.
    expect(row.difference.ci95Low).toBeCloseTo(0.1 - (4.3027 * 0.01) / Math.sqrt(3), 4);
  });

  it.each([
    ['maximise-p2p', [-0.1, -0.11, -0.09], 'adverse'],
    ['maximum-chaos', [0.1, 0.11, 0.09], 'adverse'],
    ['maximise-p2p', [-0.1, 0.05, -0.02], 'unclear'],
  ])('calls %s with changes of %j %s', (objective, changes, verdict) => {
    expect(rowOf(objective, { runs: moved(changes), none }).verdict).toBe(verdict);
  });

  it('is not significant when the interval contains 0 or lies on the other side', () => {
    expect(rowOf('maximise-p2p', { runs: moved([0.1, -0.05, 0.02]), none }).moved).toBe(false);
    expect(rowOf('maximise-p2p', { runs: moved([-0.1, -0.1, -0.1]), none }).moved).toBe(false);
    expect(rowOf('maximum-chaos', { runs: moved([-0.1, -0.1, -0.1]), none }).moved).toBe(true);
    const cheaper = none.map((run) => ({ ...run, communityCostNanoEur: 9e8 }));
    expect(rowOf('maximise-community-profit', { runs: cheaper, none }).moved).toBe(true);
  });
});

describe("a day of a community's agents", () => {
  let community: ReturnType<typeof studyCommunity>;
  const run = (objective) => runObjective(community, objective, new AbortController().signal);
  beforeAll(async () => {
    await installHasher();
    const config = JSON.stringify({ community: { num_prosumers: 30 } });
    community = studyCommunity({ preset: 'turin-100', config, seed: '3', steps: 24 });
  });

  it('repeats without a policy and pays nothing, and shares less under chaos', async () => {
    const none = await run('none');
    const chaos = await run('maximum-chaos');
    expect(await run('none')).toEqual(none);
    expect(none).toMatchObject({ suspensions: 0, bonusesNanoEur: 0, penaltiesNanoEur: 0, leviesNanoEur: 0 });
    expect(chaos.sharedWh).toBeLessThan(none.sharedWh);
    expect(chaos.suspensions).toBeGreaterThan(0);
  });
});

describe('the experiment', () => {
  const args = {
    preset: undefined,
    config: undefined,
    seeds: 2,
    firstSeed: '1',
    steps: undefined,
    json: true,
  };
  const signal = new AbortController().signal;

  it.each([
    [{ seeds: 1 }, '--seeds 1'],
    [{ seeds: 1001 }, '--seeds 1001'],
  ])('refuses %j', async (change, text) => {
    const failed = await objectivesDocument({ ...args, ...change }, signal).catch((error) => error);
    expect(`${failed.message} ${failed.remedy}`).toContain(text);
    expect(failed.code).toBe('USAGE');
  });

  it('warms up by default, as a single run does', async () => {
    const study = { preset: 'demo', config: null, seeds: ['1'], steps: 1, startHour: 22, onProgress() {} };
    const warm = await compareObjectives(study, signal);
    const cold = await compareObjectives({ ...study, warmUpDays: 0 }, signal);

    // At night, only a battery that was charged before the run can replace the grid.
    expect([warm.warmUpDays, cold.warmUpDays]).toEqual([1, 0]);
    expect(warm.none.gridImportWh.mean).toBeLessThan(cold.none.gridImportWh.mean);
  });

  it('gives the same results with a worker thread', async () => {
    const study = { preset: 'demo', config: null, seeds: ['1', '2', '3'], steps: 2, onProgress() {} };
    const threads = planThreads(6, { cores: 2, memoryBytes: 4e9 });

    expect(threads.count).toBe(1);
    expect(await compareObjectives({ ...study, threads }, signal)).toEqual(
      await compareObjectives(study, signal),
    );
  });

  it('ends when it is interrupted', async () => {
    await expect(objectivesDocument(args, AbortSignal.abort(new Error('enough')))).rejects.toThrow('enough');
  });
});
