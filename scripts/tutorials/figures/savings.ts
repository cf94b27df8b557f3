/** The members' savings in docs/market-figures.md. */

import { mean } from '../../../node/platform/util/statistics.ts';
import { sum } from '../../../node/platform/util/sums.ts';
import { NANO_PER_EUR, type Runs, runPrinting, simulate } from './runs.ts';
import { defineFigures, type Passages } from './set.ts';

const page = 'market-figures.md';
const SEEDS = [211, 212, 213, 214, 215, 216, 217, 218, 219, 220];

const readEuros = (runs: Runs, path: string) => runs(path).map((value) => value / NANO_PER_EUR);
const readMeanSaving = (runs: Runs) => mean(readEuros(runs, 'outcome.savingsNanoEur'));

function describeMonth(runs: Runs): number[] {
  return [
    sum(runs('outcome.membersWorseOff')),
    sum(runs('outcome.members')),
    Math.min(...readEuros(runs, 'outcome.leastSavingNanoEur')),
    readMeanSaving(runs),
    mean(readEuros(runs, 'outcome.ownDevicesGainNanoEur')),
  ];
}

const defineMonth = (preset: string, date: string, seedCount: number, readme: Passages<Runs> = {}) =>
  defineFigures({
    readme,
    page,
    command:
      'wattmesh simulate run --preset PRESET --date DATE --market-only --steps 720 --warm-up-days 0 --protect-members --no-optimum --seed N --out DIR',
    measure: (shell, command) => simulate(shell, command, SEEDS.slice(0, seedCount), { preset, date }),
    passages: {
      [`| \`${preset}\` | ${date} | 211 to ${SEEDS[seedCount - 1]} | # of # | # | # | # |`]: describeMonth,
    },
  });

export const months = {
  'winter-month': defineMonth('demo', '2025-01-15', 3, {
    'about # in a winter': (runs) => [10 * Math.round(readMeanSaving(runs) / 10)],
  }),
  'summer-month': defineMonth('demo', '2025-08-15', 10, { 'save EUR #': (runs) => [readMeanSaving(runs)] }),
  'turin-month': defineMonth('turin-100', '2025-08-15', 10),
};

const CASH_AND_STORES = ['outcome', 'outcome.withUnusedEnergy'];

export const oneDay = defineFigures({
  page,
  command:
    'wattmesh simulate run --preset demo --market-only --steps 24 --warm-up-days 0 --no-optimum --seed N --out DIR',
  measure: (shell, command) => simulate(shell, command, [42, 43, 44, 45, 46, 47, 48, 49, 50, 51]),
  passages: {
    'stand-alone, of 120 | # | # |': (runs) =>
      CASH_AND_STORES.map((basis) => sum(runs(`${basis}.membersWorseOff`))),
    'Largest loss, EUR | # | # |': (runs) =>
      CASH_AND_STORES.map((basis) => -Math.min(...readEuros(runs, `${basis}.leastSavingNanoEur`))),
    'Mean saving of all members, EUR | # | # |': (runs) =>
      CASH_AND_STORES.map((basis) => mean(readEuros(runs, `${basis}.savingsNanoEur`))),
  },
});

/** The benchmark prints a target before each result, so columns count from the end of the line. */
export const fullDay = defineFigures({
  page,
  command: 'npm run bench -- --only savings --presets demo --seeds 211,212,213,214,215',
  measure: runPrinting,
  passages: {
    'stand-alone, in cash | # of # |': (read) => read('stand-alone, one day', -3, -2),
    'Smallest saving, EUR | # |': (read) => read('stand-alone, one day', -1),
    'metered flows | # of # |': (read) => read('on metered flows', -3, -2),
    'fully metered step, Wh | # |': (read) => read('Bought and resold', -1),
    'its seller exported | # % |': (read) => read('really exported', -1),
    'agreed ahead | # % |': (read) => read('agreed ahead', -1),
    'auction fill, of 24 | # |': (read) => [Math.min(...read('Steps with trade').slice(-5))],
    'back and forth, EUR | # |': (read) => read('back and forth', -1),
  },
});
