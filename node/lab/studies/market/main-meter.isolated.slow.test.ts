/** A study's model of batteries behind a main meter, against the nodes' own controller. */
import { existsSync, readFileSync } from 'node:fs';
import { describe, expect, it, vi } from 'vitest';
import { createBuilding } from '../../../daemon/roles/metering/testing/building.ts';
import { followMainMeter } from '../../../home/agent/main-meter-model.ts';
import { loadCommunity } from '../../../inputs/community/file/load.ts';
import { tempFiles } from '../../../inputs/tables/testing/temp-files.ts';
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

function loadStudy(name: string) {
  const text = readFileSync(new URL(`testing/${name}.json`, import.meta.url), 'utf8');
  const study = JSON.parse(text, (key, value) => (key === 'file' ? dataFile(value) : value));
  return loadCommunity(fileWith(JSON.stringify(study)));
}

describe.skipIf(!hasData)('behind a main meter (skipped without its files)', () => {
  // The netted and optimal costs, EUR, were computed with PyPSA.
  it.each([
    ['quarter-hour-charges', 0.9, 154.13, 111.05],
    ['roof-store-charges', 0.62, 38.23, -75.76],
  ])('%s captures %f, and the controller comes within 0.05', async (name, least, nettedEur, optimumEur) => {
    const community = loadStudy(name);
    community.plan.file.mainMeter = true;
    const studied = studyCommunity({
      preset: 'demo',
      config: null,
      seed: '42',
      steps: undefined,
      community,
    });
    const measureCapture = async (): Promise<number> => {
      const summary = await summariseStudy(studied, DEFAULTS, new AbortController().signal);
      expect(summary.membersNotWorse).toBe(summary.members);
      return (nettedEur - Number(summary.savings.actualCostNanoEur) / 1e9) / (nettedEur - optimumEur);
    };

    vi.mocked(followMainMeter).mockReset();
    const modelled = await measureCapture();
    const batteries = studied.models.map(({ battery }) => battery);
    const building = createBuilding(studied.genesis, batteries);
    vi.mocked(followMainMeter).mockImplementation(building.follow);
    const controlled = await measureCapture();

    expect(modelled).toBeGreaterThan(least);
    expect(controlled).not.toBe(modelled);
    expect(Math.abs(modelled - controlled)).toBeLessThan(0.05);
    expect(building.steps.filter(({ cause }) => cause)).toEqual([]);
  });
});
