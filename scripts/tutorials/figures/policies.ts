/** The placebos, the course day and the regulator's objectives in docs/market-figures.md. */
import { fileURLToPath } from 'node:url';
import { GENERAL_MEASURES, type Measure } from '../../../node/home/analytics/kpi/measures.ts';
import { computeChange, judgeEffect } from '../../../node/home/analytics/kpi/placebo.ts';
import { mean, meanBy } from '../../../node/platform/util/statistics.ts';
import { sumBy } from '../../../node/platform/util/sums.ts';
import { NANO_PER_EUR, simulate, WH_PER_KWH } from './runs.ts';
import { defineFigures, type Passages } from './set.ts';
import { type Outcome, runTrials, type Trial } from './trials.ts';

const page = 'market-figures.md';

const DATES = ['2025-01-15', '2025-04-15', '2025-08-15', '2025-10-15'] as const;
const [JANUARY, , AUGUST] = DATES;

const listSeeds = (first: number, length: number) => Array.from({ length }, (_, i) => first + i);
const DEMO = { preset: 'demo', seeds: listSeeds(3001, 20), dates: DATES, days: 1 };
const TURIN = { preset: 'turin-100', seeds: listSeeds(901, 5), dates: DATES, days: 1 };

const PLACEBO = new URL('../../../docs/examples/placebo.mjs', import.meta.url);
const POLICIES = {
  placebo: { objective: 'none', policyFile: fileURLToPath(PLACEBO) },
  p2p: { objective: 'maximise-p2p' },
  renewables: { objective: 'maximise-renewables' },
  profit: { objective: 'maximise-community-profit' },
  chaos: { objective: 'maximum-chaos' },
};

const selectDate = (trials: Trial[], date: string) => trials.filter((trial) => trial.date === date);

/** The means without and with the policy. */
const averageSides = (trials: Trial[], key: keyof Outcome): [number, number] => [
  meanBy(trials, ({ withoutPolicy }) => Number(withoutPolicy[key])),
  meanBy(trials, ({ withPolicy }) => Number(withPolicy[key])),
];

function computeChangePercent(trials: Trial[], key: keyof Outcome): number {
  const [without, withPolicy] = averageSides(trials, key);
  return (100 * (withPolicy - without)) / Math.abs(without);
}

const listTradeChanges = (trials: Trial[]) =>
  trials.map((trial) => computeChangePercent([trial], 'lastDayTradedWh'));

const listSeasons = (trials: Trial[], key: keyof Outcome) =>
  DATES.map((date) => computeChangePercent(selectDate(trials, date), key));

const listCourseDays = (trials: Trial[], key: keyof Outcome, unit: number) =>
  [AUGUST, JANUARY]
    .flatMap((date) => averageSides(selectDate(trials, date), key))
    .map((value) => value / unit);

/** The largest change in either direction, in hundredths. */
const findRange = (trials: Trial[], measure: Measure) =>
  100 * Math.max(...trials.map((trial) => Math.abs(computeChange(measure, trial)!)));

function describeRegulator(trials: Trial[]): number[] {
  const changes = listTradeChanges(trials);
  const total = (key: keyof Outcome) => sumBy(trials, ({ withPolicy }) => Number(withPolicy[key]));

  return [
    mean(changes),
    changes.filter((change) => change > 0).length,
    trials.length,
    Math.min(...changes),
    -Math.min(...trials.map(({ withPolicy }) => withPolicy.leastSavingNanoEur)) / NANO_PER_EUR,
    (100 * total('rewardsPaidNanoEur')) / total('rewardsDueNanoEur'),
    (100 * total('bonusesPaidNanoEur')) / total('bonusesDueNanoEur'),
  ];
}

const REGULATOR_CELLS = '# % | # of # | # % | # | # % | # % |';

/** The rows that both presets have. */
function listPresetRows(preset: string): Passages<Record<'placebo' | 'p2p', Trial[]>> {
  const cells = '# | '.repeat(GENERAL_MEASURES.length).trim();

  return {
    [`\`${preset}\`, largest | ${cells}`]: ({ placebo }) =>
      GENERAL_MEASURES.map((each) => findRange(placebo, each)),
    [`\`${preset}\` | ${REGULATOR_CELLS}`]: ({ p2p }) => describeRegulator(p2p),
  };
}

const demoEffects = defineFigures<Record<'placebo' | 'p2p', Trial[]>>({
  page,
  command: 'npm run tutorials -- demo-effects',
  measure: () => runTrials(DEMO, { placebo: POLICIES.placebo, p2p: POLICIES.p2p }),
  passages: {
    ...listPresetRows('demo'),
    '# Wh per home on its 80 days': ({ placebo }) => [findRange(placebo, 'rush-hours') / 100],
    "raises the demo's trade by # % on average": ({ placebo }) => [mean(listTradeChanges(placebo))],
  },
});

const fifthDay = defineFigures({
  page,
  command: 'npm run tutorials -- fifth-day',
  async measure() {
    const dates = DATES.map((date) => date.replace(/15$/, '11'));
    const { p2p } = POLICIES;

    return [await runTrials(DEMO, { p2p }), await runTrials({ ...DEMO, dates, days: 5 }, { p2p })];
  },
  passages: {
    "# % when these dates are a run's first day, and # %": (runs) =>
      runs.map(({ p2p }) => mean(listTradeChanges(p2p))),
  },
});

const turinEffects = defineFigures<Record<keyof typeof POLICIES, Trial[]>>({
  page,
  command: 'npm run tutorials -- turin-effects',
  measure: () => runTrials(TURIN, POLICIES),
  passages: {
    ...listPresetRows('turin-100'),
    'Grid import, kWh | # | # | # | # |': ({ p2p }) => listCourseDays(p2p, 'gridImportWh', WH_PER_KWH),
    'Local share | # % | # % | # % | # % |': ({ p2p }) => listCourseDays(p2p, 'localShare', 0.01),
    'worse off, of 100 | # | # | # | # |': ({ p2p }) => listCourseDays(p2p, 'membersWorseOff', 1),
    '`maximise-p2p` | traded energy | # | # | # | # |': ({ p2p }) => listSeasons(p2p, 'tradedWh'),
    'the worst seed | # | # | # | # |': ({ p2p }) =>
      DATES.map((date) => Math.min(...listTradeChanges(selectDate(p2p, date)))),
    'grid import | # | # | # | # |': ({ p2p }) => listSeasons(p2p, 'gridImportWh'),
    'self-consumption | # | # | # | # |': ({ renewables }) => listSeasons(renewables, 'selfConsumptionShare'),
    'cost, stores counted | # | # | # | # |': ({ profit }) => listSeasons(profit, 'costNanoEur'),
    'local share | # | # | # | # |': ({ chaos }) => listSeasons(chaos, 'localShare'),
    'placebo | traded energy | # | # | # | # |': ({ placebo }) => listSeasons(placebo, 'tradedWh'),
  },
  readme: {
    '# % on an August day': ({ p2p }) => [-computeChangePercent(selectDate(p2p, AUGUST), 'gridImportWh')],
  },
});

function describeRushHours(trials: Trial[]): number[] {
  const verdicts = trials.map((trial) => judgeEffect({ policy: 'rush-hours', measure: 'rush-hours' }, trial));
  const keys = ['rushHoursWh', 'gridImportWh', 'peakImportWh', 'savingNanoEur'] as const;

  return [
    ...['intended', 'adverse'].map((wanted) => verdicts.filter((verdict) => verdict === wanted).length),
    ...keys.map((key) => computeChangePercent(trials, key)),
    ...averageSides(trials, 'membersWorseOff'),
    -Math.min(...trials.map(({ withPolicy }) => withPolicy.leastSavingNanoEur)) / NANO_PER_EUR,
  ];
}

const RUSH_CELLS = '# | # | # % | # % | # % | # % | # and # | # |';

const rushHours = defineFigures<Record<'demo' | 'turin' | 'placebo', Trial[]>>({
  page,
  command: 'npm run tutorials -- rush-hours',
  async measure() {
    const policy = { objective: 'rush-hours' };
    return {
      ...(await runTrials({ ...DEMO, seeds: listSeeds(8201, 10) }, { demo: policy })),
      ...(await runTrials(
        { ...TURIN, seeds: listSeeds(901, 2) },
        { turin: policy, placebo: POLICIES.placebo },
      )),
    };
  },
  passages: {
    [`40 days of \`demo\` | ${RUSH_CELLS}`]: ({ demo }) => describeRushHours(demo),
    [`8 days of \`turin-100\` | ${RUSH_CELLS}`]: ({ turin }) => describeRushHours(turin),
    'peak by # % in August': ({ turin }) => [computeChangePercent(selectDate(turin, AUGUST), 'peakImportWh')],
    '# Wh on these days of': ({ placebo }) => [findRange(placebo, 'rush-hours') / 100],
  },
});

export const effects = {
  'rush-hours': rushHours,
  'demo-effects': demoEffects,
  'fifth-day': fifthDay,
  'turin-effects': turinEffects,
};

export const contracts = defineFigures({
  page,
  command: 'wattmesh simulate run --policy none --seed N --out DIR',
  async measure(shell, command) {
    const runs = await simulate(shell, command, [7102, 7104, 7105, 7106, 7107]);
    return ['P2P', 'AUCTION'].map((tier) => mean(runs(`tiers.${tier}.energyWh`)) / WH_PER_KWH);
  },
  passages: { '# kWh a day by negotiation and # kWh by auction': (kwh) => kwh },
});
