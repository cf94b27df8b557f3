/** A study's model of batteries behind a main meter, against the nodes' own controller. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, vi } from 'vitest';
import { createBuilding } from '../../../daemon/roles/metering/testing/building.ts';
import { followMainMeter } from '../../../home/agent/main-meter-model.ts';
import { loadCommunity } from '../../../inputs/community/file/load.ts';
import { summariseStudy } from '../summary.ts';
import { studyCommunity } from './community.ts';

vi.mock('../../../home/agent/main-meter-model.ts', { spy: true });

const STUDIES = join(process.env.WATTMESH_TEST_CASES ?? 'missing', 'studies');
const DEFAULTS = {
  forecast: undefined,
  sizing: undefined,
  battery: undefined,
  replay: false,
  optimum: false,
};

describe.skipIf(!existsSync(STUDIES))('behind a main meter (skipped without the sample studies)', () => {
  // The netted and optimal costs, EUR, were computed with PyPSA.
  it.each([
    ['quarter-hour-charges', 0.9, 154.13, 111.05],
    ['roof-store-charges', 0.62, 38.23, -75.76],
  ])(
    '%s captures %f, and the controller comes within 0.05',
    { timeout: 600_000 },
    async (name, least, nettedEur, optimumEur) => {
      const community = loadCommunity(join(STUDIES, `${name}.json`));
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
      vi.mocked(followMainMeter).mockImplementation(
        createBuilding(
          studied.genesis,
          studied.models.map(({ battery }) => battery),
        ),
      );
      const controlled = await measureCapture();

      expect(modelled).toBeGreaterThan(least);
      expect(controlled).not.toBe(modelled);
      expect(Math.abs(modelled - controlled)).toBeLessThan(0.05);
    },
  );
});
