/** A study's model of batteries behind a main meter, against the nodes' own controller. */
import { existsSync, readFileSync } from 'node:fs';
import { describe, expect, it, vi } from 'vitest';
import { type BuildingFaults, createBuilding } from '../../../daemon/roles/metering/testing/building.ts';
import { followMainMeter } from '../../../home/agent/main-meter-model.ts';
import { loadCommunity } from '../../../inputs/community/file/load.ts';
import { tempFiles } from '../../../inputs/tables/testing/temp-files.ts';
import { sum } from '../../../platform/util/sums.ts';
import { dataFile } from '../../../platform/util/testing/data-file.ts';
import { summariseStudy } from '../summary.ts';
import { studyCommunity } from './community.ts';

vi.mock('../../../home/agent/main-meter-model.ts', { spy: true });

const SERIES = ['households-16-15min', 'households-17-hourly-year', 'pv-turin'];
const hasData = SERIES.every((name) => existsSync(dataFile(`${name}.csv.gz`)));
const fileWith = tempFiles();
const DEFAULTS = {
  forecast: undefined,
  sizing: undefined,
  battery: undefined,
  replay: false,
  optimum: false,
};

/** The netted and optimal costs, EUR, were computed with PyPSA. */
const COSTS = { 'quarter-hour-charges': [154.13, 111.05], 'roof-store-charges': [38.23, -75.76] };

/** With `faults`, the nodes' controller takes the place of the study's model. */
async function runStudy(name: string, faults?: BuildingFaults) {
  const text = readFileSync(new URL(`testing/${name}.json`, import.meta.url), 'utf8');
  const study = JSON.parse(text, (key, value) => (key === 'file' ? dataFile(value) : value));
  const community = loadCommunity(fileWith(JSON.stringify(study)));
  community.plan.file.mainMeter = true;
  const studied = studyCommunity({ preset: 'demo', config: null, seed: '42', steps: undefined, community });

  const batteries = studied.models.map(({ battery }) => battery);
  const { follow, steps } = createBuilding(studied.genesis, batteries, faults);
  vi.mocked(followMainMeter).mockReset();
  if (faults) vi.mocked(followMainMeter).mockImplementation(follow);

  const summary = await summariseStudy(studied, DEFAULTS, new AbortController().signal);
  const [nettedEur, optimumEur] = COSTS[name];
  return {
    capture: (nettedEur - Number(summary.savings.actualCostNanoEur) / 1e9) / (nettedEur - optimumEur),
    membersWorse: summary.members - summary.membersNotWorse,
    firstWarned: steps.findIndex(({ cause }) => cause),
    findPeakW: (fromStep: number) => Math.max(...steps.slice(fromStep).map(({ peakW }) => peakW)),
  };
}

describe.skipIf(!hasData)('behind a main meter (skipped without its files)', () => {
  it.each([
    ['quarter-hour-charges', 0.9],
    ['roof-store-charges', 0.62],
  ])('%s captures %f, and the controller comes within 0.05', async (name, least) => {
    const [modelled, controlled] = [await runStudy(name), await runStudy(name, {})];

    expect([modelled.membersWorse, controlled.membersWorse, controlled.firstWarned]).toEqual([0, 0, -1]);
    expect(modelled.capture).toBeGreaterThan(least);
    expect(controlled.capture).not.toBe(modelled.capture);
    expect(Math.abs(modelled.capture - controlled.capture)).toBeLessThan(0.05);
  });
});

// Each case takes about half a minute.
describe.skipIf(!hasData || !process.env.WATTMESH_TEST_METER_FAULTS)(
  'six weeks of a main meter (skipped without WATTMESH_TEST_METER_FAULTS)',
  () => {
    const run = (faults: BuildingFaults) => runStudy('roof-store-charges', faults);
    const findOffline = (step) => (step % 24 >= 20 || (step >= 300 && step < 400) ? 3 : undefined);
    let sound: Awaited<ReturnType<typeof run>>;
    let none: typeof sound;

    it.each([
      ['3 % losses', (watts, homesW) => watts + 0.03 * sum(homesW.map(Math.abs))],
      ['unmetered load', (watts) => watts + 130],
    ])('keep their capture without a warning, with %s and an offline member', async (_, countW) => {
      sound ??= await run({});
      const { capture, firstWarned } = await run({ countW, findOffline });

      expect(firstWarned).toBe(-1);
      expect(capture).toBeGreaterThan(sound.capture - 0.01);
    });

    it.each([
      ['is inverted', { countW: (watts) => -watts }],
      ['is frozen', { countW: () => 0 }],
      ['is three minutes late', { lateS: 180 }],
      ['counts Wh as kWh', { countW: (watts) => 1000 * watts }],
      ['counts kWh as Wh', { countW: (watts) => watts / 1000 }],
      ['counts whole kWh', { unitWh: 1000 }],
      ['counts no export', { countW: (watts) => Math.max(0, watts) }],
      ['misses the roof', { countW: (watts, [roofW]) => watts - roofW }],
    ])('are hardly worse than none if it %s', async (_, fault) => {
      none ??= await run({ isSilent: true });
      const { capture, firstWarned, findPeakW } = await run(fault);

      expect(firstWarned).toBeGreaterThanOrEqual(0);
      expect(capture).toBeGreaterThan(none.capture - 0.05);
      expect(findPeakW(firstWarned + 1)).toBeLessThan(1.2 * none.findPeakW(0));
    });
  },
);
