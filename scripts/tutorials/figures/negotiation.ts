/** What negotiation and trading ahead are worth to the homes. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { NegotiationStrategy } from '../../../node/home/agent/negotiation/interface.ts';
import { NEGOTIATION_STRATEGIES } from '../../../node/home/agent/negotiation/strategies.ts';
import { requireChecks } from '../../../node/lab/studies/community/checks.ts';
import { simulateCommunity } from '../../../node/lab/studies/community/run.ts';
import { shareProRata } from '../../../node/lab/studies/savings/pro-rata.ts';
import { parseCsv } from '../../../node/outputs/reports/html/chain.ts';
import { mean, meanBy } from '../../../node/platform/util/statistics.ts';
import { sum } from '../../../node/platform/util/sums.ts';
import type { Shell } from '../follow.ts';
import { NANO_PER_EUR, simulate } from './runs.ts';
import { defineFigures } from './set.ts';

const page = 'market-figures.md';
const DATES = ['2025-08-15', '2025-10-19', '2026-01-21', '2026-04-14'];
const DAYS = DATES.flatMap((date, season) =>
  [0, 1].map((i) => ({ date, seed: String(8301 + 2 * season + i) })),
);

const NO_TRADE: NegotiationStrategy = {
  name: 'no-trade',
  choosePartners: () => [],
  firstOffer: () => ({ energyWh: 0, priceMicroEurPerKwh: 0, reason: 'never offers' }),
  respond: () => ({ action: 'reject', reason: 'never agrees' }),
};

interface Day {
  /** By home, in EUR, counting the energy in stores. */
  savings: number[];
  negotiatedShare: number;
}

async function simulateDay(strategy: NegotiationStrategy, day: (typeof DAYS)[number]): Promise<Day> {
  const use = { ...strategy, close: () => {}, getUnitWarning: () => undefined };
  const options = { preset: 'demo', steps: 24, objective: 'none', warmUpDays: 1, optimum: false, ...day };
  const { summary } = await simulateCommunity(
    { ...options, strategy: { use, member: null } },
    new AbortController().signal,
  );
  requireChecks(summary);

  const { P2P, AUCTION } = summary.tiers;
  const savings = Object.values(summary.outcome!.withUnusedEnergy!.memberSavingsNanoEur!);
  return {
    savings: savings.map((saving) => Number(saving) / NANO_PER_EUR),
    negotiatedShare: P2P!.energyWh / (P2P!.energyWh + AUCTION!.energyWh),
  };
}

async function simulateStrategies(): Promise<Record<string, Day[]>> {
  const results: Record<string, Day[]> = {};
  for (const [name, strategy] of Object.entries({ ...NEGOTIATION_STRATEGIES, none: NO_TRADE })) {
    results[name] = [];
    for (const day of DAYS) results[name].push(await simulateDay(strategy, day));
  }
  return results;
}

const meanSaving = (days: readonly Day[]): number => meanBy(days, ({ savings }) => sum(savings));

function describeStrategy(days: readonly Day[], without: readonly Day[]): number[] {
  const moved = days.flatMap(({ savings }, day) =>
    savings.map((saving, home) => Math.abs(saving - without[day]!.savings[home]!)),
  );
  return [100 * meanBy(days, ({ negotiatedShare }) => negotiatedShare), meanSaving(days), mean(moved)];
}

export const strategySavings = defineFigures<Record<string, Day[]>>({
  page,
  command: 'npm run tutorials -- strategy-savings',
  measure: simulateStrategies,
  passages: {
    '| No negotiation | | # | |': ({ none }) => [meanSaving(none!)],
    ...Object.fromEntries(
      Object.keys(NEGOTIATION_STRATEGIES).map((name) => [
        `| \`${name}\` | # % | # | # |`,
        (results: Record<string, Day[]>) => describeStrategy(results[name]!, results.none!),
      ]),
    ),
  },
});

function readRows<Column extends string>({ dir }: Shell, name: string, columns: Column[]) {
  const path = join(dir, 'out', name);
  return parseCsv({ path, text: readFileSync(path, 'utf8') }, columns) as Record<Column, string>[];
}

const STEP_COLUMNS = [
  'id',
  'step',
  'battery_capacity_wh',
  'stand_alone_cost_nano_eur',
  'grid_buy_micro_eur_per_kwh',
  'grid_sell_micro_eur_per_kwh',
  'pool_price_micro_eur_per_kwh',
] as const;
type StepRow = Record<(typeof STEP_COLUMNS)[number], string>;

/** Each home's saving in EUR if the stand-alone flows were shared pro rata. The pool price halves the gain. */
function sumNettingSavings(rows: readonly StepRow[]): Map<string, number> {
  const savings = new Map<string, number>();
  for (const homes of Map.groupBy(rows, ({ step }) => step).values()) {
    const buy = Number(homes[0]!.grid_buy_micro_eur_per_kwh);
    const sell = Number(homes[0]!.grid_sell_micro_eur_per_kwh);
    const gain = Number(homes[0]!.pool_price_micro_eur_per_kwh) - sell;

    const costs = homes.map((home) => Number(home.stand_alone_cost_nano_eur));
    const sharedWh = shareProRata(costs.map((cost) => Math.round(cost / (cost > 0 ? buy : sell))));
    for (const [i, { id }] of homes.entries())
      savings.set(id, (savings.get(id) ?? 0) + (sharedWh[i]! * gain) / NANO_PER_EUR);
  }
  return savings;
}

/** For each home without a battery: its saving, and the one that netting alone would give it. */
async function compareWithNetting(shell: Shell, command: string, date: string) {
  const homes: { saving: number; netting: number }[] = [];
  for (const seed of [8401, 8402, 8403]) {
    await simulate(shell, command, [seed], { date });
    const rows = readRows(shell, 'prosumer_stats.csv', [...STEP_COLUMNS]);
    const netting = sumNettingSavings(rows);

    for (const { member, saving_with_stores } of readRows(shell, 'savings.csv', [
      'member',
      'saving_with_stores',
    ])) {
      if (rows.find(({ id }) => id === member)?.battery_capacity_wh === '0')
        homes.push({ saving: Number(saving_with_stores), netting: netting.get(member)! });
    }
  }

  const behind = homes.filter(({ saving, netting }) => saving < netting).length;
  return [
    meanBy(homes, ({ saving }) => saving),
    meanBy(homes, ({ netting }) => netting),
    behind,
    homes.length,
  ];
}

export const winterNetting = defineFigures({
  page,
  command:
    'wattmesh simulate run --market-only --preset demo --policy none --steps 336 --date DATE --no-optimum --seed N --out DIR',
  measure: async (shell, command) => ({
    summer: await compareWithNetting(shell, command, '2026-07-08'),
    winter: await compareWithNetting(shell, command, '2025-12-10'),
  }),
  passages: {
    '| 2026-07-08 | # | # | # of # |': ({ summer }) => summer,
    '| 2025-12-10 | # | # | # of # |': ({ winter }) => winter,
  },
});
