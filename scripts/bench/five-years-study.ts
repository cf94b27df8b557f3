/** A founded community on the market-only engine, with monthly payments and a monthly change of household. */

import { createHash } from 'node:crypto';
import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { StateStore } from '../../node/chain/protocol/state-interface.ts';
import type { Genesis } from '../../node/chain/protocol/types.ts';
import { loadCommunity } from '../../node/inputs/community/file/load.ts';
import type { LoadedCommunity } from '../../node/inputs/community/file/plan.ts';
import { readCommunityFile } from '../../node/inputs/community/file/read.ts';
import { knowledgeOf, pricingOf, studyCommunity } from '../../node/lab/studies/market/community.ts';
import type { ExogenousThread } from '../../node/lab/studies/market/exogenous-thread.ts';
import { runStudy } from '../../node/lab/studies/market/run.ts';
import { BLOCKS_BEFORE } from '../../node/lab/studies/market/runner.ts';
import { DAY_MS } from '../../node/platform/util/time.ts';
import { usageError } from '../../node/platform/util/usage-error.ts';
import { foundFromFile } from './ageing-community.ts';
import { createLedgerWatch, moneyProblems, type Period } from './five-years-ledger.ts';
import { createOperator, stepOfDay } from './five-years-operator.ts';

const SEED = '42';

export interface YearsOptions {
  readonly community: LoadedCommunity;
  readonly months: number;
  readonly isPaying: boolean;
  /** Default: false. Validates every block again, as a node would. */
  readonly replay?: boolean;
  /** Default: all homes are drawn in advance. */
  readonly homes?: Pick<ExogenousThread, 'draw' | 'reached'>;
  /** Called at the end of each year, and of the run. */
  readonly onYear?: (year: Period) => void;
}

export interface YearsResult {
  readonly genesis: Genesis;
  readonly steps: number;
  readonly transactions: number;
  /** Counts by error code. */
  readonly refused: Record<string, number>;
  readonly years: readonly Period[];
  readonly stateRoot: string;
  /** Empty if the run passed. */
  readonly problems: readonly string[];
}

/** Loads a community file without data files, with some of its keys replaced. Throws CONFIG_INVALID. */
export function loadVariant(path: string, changes: object): LoadedCommunity {
  using temporary = mkdtempDisposableSync(join(tmpdir(), 'wattmesh-bench-years-'));
  const folder = temporary.path;
  const variant = join(folder, 'community.json');
  writeFileSync(variant, JSON.stringify({ ...readCommunityFile(path).file, ...changes }));
  return loadCommunity(variant);
}

/** A study has one block per step, so longer steps need longer windows. Those of 15-minute steps stay as they are. */
function withStudyWindows(genesis: Genesis): Genesis {
  const { params } = genesis;
  const orderWindowMs = Math.max(params.orderWindowMs, BLOCKS_BEFORE * params.stepMs);
  return { ...genesis, params: { ...params, orderWindowMs, readingWindowMs: params.stepMs } };
}

/** The genesis that `genesis build` creates from the file with default options. */
function foundedGenesis({ plan: { file, startMs } }: LoadedCommunity): Genesis {
  const deriveSeeds = (member: number) => {
    const { name } = file.members[member]!;
    const seed = (purpose: string) => createHash('sha256').update(`${name} ${purpose}`).digest('hex');
    return {
      account: seed('account'),
      meter: seed('meter'),
      oracle: seed('oracle'),
      regulator: seed('regulator'),
    };
  };
  return foundFromFile(file, deriveSeeds, { timeMs: startMs - DAY_MS, calendarStartMs: startMs }).genesis;
}

/** Refusals, substituted readings and full lists. */
export function problemsOf({ refused, years }: Pick<YearsResult, 'refused' | 'years'>): string[] {
  return [
    ...Object.entries(refused).map(([code, count]) => `${count} transactions were refused with ${code}`),
    ...years.flatMap(({ lists, substitutedLines }, year) => [
      ...(substitutedLines === 0 ? [] : [`year ${year + 1}: ${substitutedLines} readings were substituted`]),
      ...Object.entries(lists)
        .filter(([, { length, limit }]) => length >= limit)
        .map(([path]) => `year ${year + 1}: ${path} is full`),
    ]),
  ];
}

/** Throws USAGE if the community's period is shorter than the run, and on a broken invariant of the market. */
export async function runYears(options: YearsOptions): Promise<YearsResult> {
  const { community, months, homes } = options;
  const genesis = withStudyWindows(foundedGenesis(community));
  const steps = Number.isInteger(months) ? stepOfDay(genesis, months) : 0;
  if (steps < 1 || steps > community.plan.steps) {
    throw usageError(`cannot run ${months} months`, "choose whole months within the community file's period");
  }
  const studied = studyCommunity(
    { preset: 'pilot-15min', config: null, seed: SEED, steps, community },
    homes?.draw,
  );
  const operator = createOperator(genesis, options);
  const watch = createLedgerWatch(genesis);
  const years: Period[] = [];
  const endOfYear = () => Math.min(steps, stepOfDay(genesis, 12 * (years.length + 1)));
  let untilStep = endOfYear();
  let latest: StateStore | undefined;
  const { transactions, refused, stateRoot } = await runStudy({
    ...studied,
    ...knowledgeOf(studied, { forecast: undefined, sizing: undefined, battery: undefined }),
    ...(homes && { reached: homes.reached }),
    genesis,
    pricing: pricingOf(studied, null),
    replay: options.replay ?? false,
    regulator: {
      observe(receipts, state) {
        latest = state;
        watch.observe(receipts, state);
      },
      decrees: operator.transactions,
    },
    onStep({ step }) {
      if (step + 1 < untilStep) return;
      years.push(watch.closePeriod());
      options.onYear?.(years.at(-1)!);
      untilStep = endOfYear();
    },
  });
  const problems = [...problemsOf({ refused, years }), ...moneyProblems(latest!, operator.bankNanoEur())];
  return { genesis, steps, transactions, refused, years, stateRoot, problems };
}
