/** The figures of the guides. */
import { mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { runInverter } from '../../../node/daemon/roles/metering/testing/inverter.ts';
import {
  runWinter,
  WINTER_FAULTS,
  type Winter,
} from '../../../node/daemon/roles/metering/testing/winter-home.ts';
import { mean } from '../../../node/platform/util/statistics.ts';
import { NANO_PER_EUR, type Runs, simulate, WH_PER_KWH } from './runs.ts';
import { defineFigures } from './set.ts';

const MICRO_PER_CENT = 10_000;

const readOutcome = (runs: Runs) => [
  mean(runs('outcome.sharedWh')) / WH_PER_KWH,
  mean(runs('outcome.withUnusedEnergy.savingsNanoEur')) / NANO_PER_EUR,
];

export const engines = defineFigures({
  page: 'guides/simulation.md',
  command: 'wattmesh simulate run --preset demo --steps 24 --seed 214 --warm-up-days 0 --out DIR',
  measure: async (shell, command) => ({
    full: await simulate(shell, command, [214]),
    marketOnly: await simulate(shell, command, [214], { 'market-only': true }),
  }),
  passages: {
    'shares # kWh and saves EUR #': ({ full }) => readOutcome(full),
    'gives # kWh and EUR #': ({ marketOnly }) => readOutcome(marketOnly),
  },
});

function readErrors(runs: Runs, horizon: number): number[] {
  const index = [...Array(horizon).keys()].find((i) => runs(`predictions.${i}.horizon`)[0] === horizon);
  return ['model', 'last', 'sameTime'].map(
    (forecast) => mean(runs(`predictions.${index}.${forecast}.maeMicroEurPerKwh`)) / MICRO_PER_CENT,
  );
}

export const predictions = defineFigures({
  page: 'forecast-models.md',
  command:
    'npx wattmesh simulate run --market-only --preset demo --steps 336 --seed 201 --warm-up-days 0 --no-optimum --out ./study',
  measure: async (shell, command) => ({
    demo: await simulate(shell, command, [201, 202, 203]),
    turin: await simulate(shell, command, [201], { preset: 'turin-100', steps: 120 }),
    pilot: await simulate(shell, command, [201], { preset: 'pilot-15min', steps: 480 }),
  }),
  passages: {
    '`demo`, mean of seeds 201 to 203 | 336 | 1 | # | # | # |': ({ demo }) => readErrors(demo, 1),
    '| | | 2 | # | # | # |': ({ demo }) => readErrors(demo, 2),
    '| | | 6 | # | # | # |': ({ demo }) => readErrors(demo, 6),
    '| | | 24 | # | # | # |': ({ demo }) => readErrors(demo, 24),
    '`turin-100`, seed 201 | 120 | 1 | # | # | # |': ({ turin }) => readErrors(turin, 1),
    '`pilot-15min`, seed 201 | 480 | 1 | # | # | # |': ({ pilot }) => readErrors(pilot, 1),
  },
});

function measureSale(meterSeconds: number): number[] {
  const netLoadW = (second: number) => 300 + (second % 190 < 70 ? 2500 : 0);
  const { changesPerHour, peakW, delivered } = runInverter({ tradeW: -800, meterSeconds, netLoadW });
  return [changesPerHour, peakW, 100 * delivered];
}

export const inverter = defineFigures({
  page: 'reference/meters.md',
  command: 'npm run tutorials -- inverter',
  measure: async () => [1, 10, 60, 300].map(measureSale),
  passages: {
    '| 1 s | # | # W | # % |': (rows) => rows[0]!,
    '| 10 s | # | # W | # % |': (rows) => rows[1]!,
    '| 60 s | # | # W | # % |': (rows) => rows[2]!,
    '| 300 s | # | # W | # % |': (rows) => rows[3]!,
  },
});

function measureWinterGain(parent: string, faults: Partial<Winter>): number {
  const winter = { days: 28, ...faults };
  const dir = mkdtempSync(join(parent, 'node-'));
  return runWinter(winter).costEur - runWinter({ ...winter, dir }).costEur;
}

export const winterBattery = defineFigures({
  page: 'guides/batteries.md',
  command: 'npm run tutorials -- winter-battery',
  measure: async ({ dir }) => ({
    healthy: measureWinterGain(dir, {}),
    faulty: measureWinterGain(dir, Object.assign({}, ...Object.values(WINTER_FAULTS))),
  }),
  passages: {
    'saves EUR # in four winter weeks': ({ healthy }) => [healthy],
    'still saves EUR #': ({ faulty }) => [faulty],
  },
});
