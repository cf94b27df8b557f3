/** The course day and the regulator's objectives in docs/market-figures.md. */
import { mean } from '../../../node/platform/util/statistics.ts';
import { compare, type Runs, simulate, WH_PER_KWH } from './runs.ts';
import { defineFigures } from './set.ts';

const page = 'market-figures.md';

export const courseDay = defineFigures({
  page,
  command:
    'wattmesh simulate compare --rules kda --policies none,maximise-p2p --first-seed 901 --seeds 5 --date 2025-01-15 --out DIR',
  async measure(shell, command) {
    const days = [await compare(shell, command, { date: '2025-08-15' }), await compare(shell, command)];
    return (key: string, unit: number) =>
      days.flatMap((day) => ['kda', 'kda + maximise-p2p'].map((name) => day.estimate(name, key, unit)[0]));
  },
  passages: {
    'Grid import, kWh | # | # | # | # |': (read) => read('gridImportWh', WH_PER_KWH),
    'Local share | # % | # % | # % | # % |': (read) => read('meteredLocalShare', 0.01),
    'worse off, of 100 | # | # | # | # |': (read) => read('membersWorseOffWithStores', 1),
  },
  readme: {
    '# % on an August day, and by # %': (read) => {
      const [august, augustRegulated, january, januaryRegulated] = read('gridImportWh', 1);
      return [
        -computeChangePercent(august!, augustRegulated!),
        -computeChangePercent(january!, januaryRegulated!),
      ];
    },
  },
});

export const contracts = defineFigures({
  page,
  command: 'wattmesh simulate run --policy none --seed N --out DIR',
  async measure(shell, command) {
    const runs = await simulate(shell, command, [7102, 7104, 7105, 7106, 7107]);
    return ['P2P', 'AUCTION'].map((tier) => mean(runs(`tiers.${tier}.energyWh`)) / WH_PER_KWH);
  },
  passages: { '# kWh a day by contract and # kWh by auction': (kwh) => kwh },
});

const computeChangePercent = (without: number, withPolicy: number) =>
  (100 * (withPolicy - without)) / Math.abs(without);

const readEffect = (runs: Runs, key: string) => ({
  without: runs(`regulator.effect.withoutPolicy.${key}`),
  withPolicy: runs(`regulator.effect.withPolicy.${key}`),
});

const selectMeanChange = (key: string) => (runs: Runs) => {
  const { without, withPolicy } = readEffect(runs, key);
  return computeChangePercent(mean(without), mean(withPolicy));
};

function findWorstTradeChange(runs: Runs): number {
  const { without, withPolicy } = readEffect(runs, 'tradedWh');
  return Math.min(...without.map((energyWh, i) => computeChangePercent(energyWh, withPolicy[i]!)));
}

/** `rows` gives each row's label and its figure for one month. */
const defineObjective = (policy: string, rows: Record<string, (runs: Runs) => number>) =>
  defineFigures({
    page,
    command:
      'wattmesh simulate run --market-only --steps 72 --date 2025-01-15 --policy OBJECTIVE --no-optimum --seed N --out DIR',
    async measure(shell, command) {
      const months: Runs[] = [];
      for (const date of ['2025-01-15', '2025-04-15', '2025-08-15', '2025-10-15'])
        months.push(await simulate(shell, command, [42, 901, 902, 903, 904], { date, policy }));
      return months;
    },
    passages: Object.fromEntries(
      Object.entries(rows).map(([label, select]) => [
        `${label} | # | # | # | # |`,
        (months: Runs[]) => months.map(select),
      ]),
    ),
  });

export const objectives = {
  'objective-p2p': defineObjective('maximise-p2p', {
    '`maximise-p2p` | traded energy': selectMeanChange('tradedWh'),
    'the worst seed': findWorstTradeChange,
    'grid import': selectMeanChange('gridImportWh'),
  }),
  'objective-protected': defineObjective('maximise-p2p --protect-members', {
    '`--protect-members` | traded energy': selectMeanChange('tradedWh'),
  }),
  'objective-renewables': defineObjective('maximise-renewables', {
    'self-consumption': selectMeanChange('selfConsumptionShare'),
  }),
  'objective-profit': defineObjective('maximise-community-profit', {
    'cost, stores counted': selectMeanChange('costNanoEur'),
  }),
  'objective-chaos': defineObjective('maximum-chaos', { 'local share': selectMeanChange('localShare') }),
};
