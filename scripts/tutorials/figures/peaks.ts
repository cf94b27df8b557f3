/** The import peaks in docs/market-figures.md. */
import { mean } from '../../../node/platform/util/statistics.ts';
import { type Runs, simulate, WH_PER_KWH } from './runs.ts';
import { defineFigures } from './set.ts';

const SEEDS = [8801, 8802, 8803, 8804, 8805];

/** The steps last an hour, so their kWh are kW. */
function describePeaks(runs: Runs): number[] {
  const unplannedWh = runs('gridUse.unplannedPeaks.importWh');
  const plannedWh = runs('gridUse.peaks.importWh');
  const changes = plannedWh.map((wh, i) => 100 * (wh / unplannedWh[i]! - 1));

  return [mean(unplannedWh) / WH_PER_KWH, mean(plannedWh) / WH_PER_KWH, Math.max(...changes)];
}

export const peaks = defineFigures({
  page: 'market-figures.md',
  command:
    'wattmesh simulate run --market-only --steps 48 --date 2026-02-10 --policy none --no-optimum --seed N --out DIR',
  measure: async (shell, command) => ({
    february: await simulate(shell, command, SEEDS),
    july: await simulate(shell, command, SEEDS, { date: '2026-07-21' }),
  }),
  passages: {
    '10 February | # | # | # % |': ({ february }) => describePeaks(february),
    '21 July | # | # | # % |': ({ july }) => describePeaks(july),
  },
});
