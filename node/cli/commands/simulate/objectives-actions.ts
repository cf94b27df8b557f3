/** What `simulate objectives` does; loaded when it is called. */

import { type Summary, summarise } from '../../../analytics/kpi/statistics.ts';
import { CONFIGURED_PRESET, readConfig } from '../../../community/configured.ts';
import { installHasher } from '../../../crypto/hasher.ts';
import { POLICY_NAMES, studyCommunity } from '../../../studies/market/community.ts';
import { MEMBERS as MODEL_HOMES, STEPS as MODEL_STEPS } from '../../../studies/objectives/model-community.ts';
import {
  modelCommunity,
  type ObjectiveCommunity,
  type ObjectiveRun,
  presetCommunity,
  runObjective,
} from '../../../studies/objectives/run.ts';
import { meanBy } from '../../../util/statistics.ts';
import { withInterrupt } from '../../interrupt.ts';
import { checkSteps, usageError } from '../../options.ts';
import { printJson, printLine, printNote, tableLines } from '../../output.ts';

export interface ObjectivesArguments {
  preset: string | undefined;
  config: string | undefined;
  seeds: number;
  firstSeed: string;
  /** With a preset; the model has a day of 24 hours. */
  steps: number | undefined;
  patience: number;
  json: boolean;
}

/** What an objective is for, and which way is the intended one. */
export const OWN_KPI = {
  'maximise-p2p': { kpi: 'localShare', intended: 'higher' },
  'maximise-renewables': { kpi: 'selfConsumptionShare', intended: 'higher' },
  'maximise-community-profit': { kpi: 'communityCostNanoEur', intended: 'lower' },
  'maximum-chaos': { kpi: 'localShare', intended: 'lower' },
} as const satisfies Record<string, { kpi: keyof ObjectiveRun; intended: 'higher' | 'lower' }>;

/** Paired differences to no policy: mean over the seeds and its 95 % interval (Student). */
export interface ObjectiveRow {
  objective: string;
  kpi: keyof ObjectiveRun;
  intended: 'higher' | 'lower';
  none: number;
  mean: number;
  difference: Summary;
  /** The whole interval lies on the intended side of 0. */
  moved: boolean;
  /** All figures. */
  figures: Record<keyof ObjectiveRun, { mean: number; difference: Summary }>;
}

export interface ObjectivesDocument {
  /** 'model', or a preset. */
  community: string;
  seeds: readonly string[];
  steps: number;
  members: number;
  patience: number;
  none: Record<keyof ObjectiveRun, Summary>;
  rows: readonly ObjectiveRow[];
}

/** Rules, tiers and fees of the model community. */
const TERMS = 'turin-100';
const LEAST_SEEDS = 2;
const MOST_SEEDS = 1000;

function checked({ seeds, firstSeed, patience, steps, preset, config }: ObjectivesArguments): string[] {
  checkSteps(steps);
  if (!Number.isInteger(seeds) || seeds < LEAST_SEEDS || seeds > MOST_SEEDS) {
    throw usageError(
      `--seeds ${seeds} is not a number of communities`,
      `give ${LEAST_SEEDS} to ${MOST_SEEDS}`,
    );
  }
  if (!(patience >= 0 && patience <= 1)) {
    throw usageError(`--patience ${patience} is no share`, 'give a number from 0 to 1');
  }
  if (steps !== undefined && preset === undefined && config === undefined) {
    throw usageError(`the model community has ${MODEL_STEPS} steps`, 'leave --steps out, or name a --preset');
  }
  return Array.from({ length: seeds }, (_, i) => String(BigInt(firstSeed) + BigInt(i)));
}

const KEYS: readonly (keyof ObjectiveRun)[] = [
  'localShare',
  'selfConsumptionShare',
  'communityCostNanoEur',
  'participationShare',
  'peakWh',
  'suspensions',
  'bonusesNanoEur',
  'penaltiesNanoEur',
];

const meanOf = (runs: readonly ObjectiveRun[], key: keyof ObjectiveRun): number =>
  meanBy(runs, (run) => run[key]);

/** Compares an objective's runs with those of no policy, seed by seed. */
export function rowOf(
  objective: keyof typeof OWN_KPI,
  { runs, none }: { runs: readonly ObjectiveRun[]; none: readonly ObjectiveRun[] },
): ObjectiveRow {
  const { kpi, intended } = OWN_KPI[objective];
  const figures = Object.fromEntries(
    KEYS.map((key) => [
      key,
      { mean: meanOf(runs, key), difference: summarise(runs.map((run, i) => run[key] - none[i]![key])) },
    ]),
  ) as ObjectiveRow['figures'];
  const { mean, difference } = figures[kpi];
  const { ci95Low, ci95High } = difference;
  const moved = intended === 'higher' ? (ci95Low ?? 0) > 0 : (ci95High ?? 0) < 0;
  return { objective, kpi, intended, none: meanOf(none, kpi), mean, difference, moved, figures };
}

/** The communities of the experiment, one per seed: the model, or the homes of a preset. */
function communitiesOf(args: ObjectivesArguments): {
  name: string;
  make: (seed: string) => ObjectiveCommunity;
} {
  const { preset, steps } = args;
  const own = readConfig(args.config);
  if (preset === undefined && own === null) {
    const config = JSON.stringify({ community: { num_prosumers: MODEL_HOMES } });
    const make = (seed: string) => modelCommunity(studyCommunity({ preset: TERMS, config, seed, steps: 1 }));
    return { name: 'model', make };
  }
  const name = preset ?? CONFIGURED_PRESET;
  const make = (seed: string) =>
    presetCommunity(studyCommunity({ preset: name, config: own, seed, steps: steps ?? MODEL_STEPS }));
  return { name, make };
}

async function runAll(
  args: ObjectivesArguments,
  seeds: readonly string[],
  signal: AbortSignal,
): Promise<{ runs: Map<string, ObjectiveRun[]>; members: number; steps: number }> {
  const { make } = communitiesOf(args);
  const runs = new Map<string, ObjectiveRun[]>(POLICY_NAMES.map((name) => [name, []]));
  let [members, steps] = [0, 0];
  for (const [done, seed] of seeds.entries()) {
    const community = make(seed);
    members = community.genesis.members.length;
    steps = community.world().steps;
    for (const objective of POLICY_NAMES) {
      runs.get(objective)!.push(runObjective(community, { objective, patience: args.patience }));
      await new Promise((resume) => setImmediate(resume));
      signal.throwIfAborted();
    }
    printNote(`seed ${seed}: ${done + 1} of ${seeds.length} communities`);
  }
  return { runs, members, steps };
}

/** Throws USAGE, PRESET_UNKNOWN, CONFIG_*. */
export async function objectivesDocument(
  args: ObjectivesArguments,
  signal: AbortSignal,
): Promise<ObjectivesDocument> {
  const seeds = checked(args);
  const { runs, members, steps } = await runAll(args, seeds, signal);
  const none = runs.get('none')!;
  return {
    community: communitiesOf(args).name,
    seeds,
    steps,
    members,
    patience: args.patience,
    none: Object.fromEntries(
      KEYS.map((key) => [key, summarise(none.map((run) => run[key]))]),
    ) as ObjectivesDocument['none'],
    rows: (Object.keys(OWN_KPI) as (keyof typeof OWN_KPI)[]).map((objective) =>
      rowOf(objective, { runs: runs.get(objective)!, none }),
    ),
  };
}

const isMoney = (kpi: string): boolean => kpi.endsWith('NanoEur');

function figureText(kpi: string, value: number | null): string {
  if (value === null) return '-';
  return isMoney(kpi) ? `${(value / 1e9).toFixed(3)} EUR` : value.toFixed(4);
}

function tableOf({ rows }: ObjectivesDocument): string[] {
  return tableLines(
    ['OBJECTIVE', 'ITS KPI', '>NO POLICY', '>WITH IT', '>DIFFERENCE', '>95 % INTERVAL', 'AS INTENDED'],
    rows.map(({ objective, kpi, intended, none, mean, difference, moved }) => [
      objective,
      `${kpi.replace('NanoEur', '')} ${intended}`,
      figureText(kpi, none),
      figureText(kpi, mean),
      figureText(kpi, difference.mean),
      `${figureText(kpi, difference.ci95Low)} to ${figureText(kpi, difference.ci95High)}`,
      moved ? 'yes' : 'not shown',
    ]),
  );
}

/** `simulate objectives`. Throws USAGE, PRESET_UNKNOWN, CONFIG_*, and the interruption. */
export async function objectives(args: ObjectivesArguments): Promise<void> {
  checked(args);
  await installHasher();
  const document = await withInterrupt((signal) => objectivesDocument(args, signal));
  if (args.json) printJson(document);
  else {
    printLine(
      `${document.members} members that answer to factors, ${document.steps} steps, ${document.seeds.length} seeds, patience ${document.patience}`,
    );
    for (const line of tableOf(document)) printLine(line);
  }
}
