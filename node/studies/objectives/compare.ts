/** Compares each of the regulator's objectives with no policy, over the same seeds. */

import { type Summary, summarise } from '../../analytics/kpi/statistics.ts';
import { CONFIGURED_PRESET } from '../../community/configured.ts';
import { PROTOCOL_VERSION } from '../../protocol/types.ts';
import { meanBy } from '../../util/statistics.ts';
import { POLICY_NAMES, studyCommunity } from '../market/community.ts';
import { MEMBERS as MODEL_HOMES, STEPS as MODEL_STEPS } from './model-community.ts';
import {
  modelCommunity,
  type ObjectiveCommunity,
  type ObjectiveRun,
  presetCommunity,
  runObjective,
} from './run.ts';

/** The metered quantity that an objective is for, and which way is the intended one. */
export const OWN_KPI = {
  'maximise-p2p': { kpi: 'sharedWh', intended: 'higher' },
  'maximise-renewables': { kpi: 'selfConsumptionShare', intended: 'higher' },
  'maximise-community-profit': { kpi: 'communityCostNanoEur', intended: 'lower' },
  'maximum-chaos': { kpi: 'sharedWh', intended: 'lower' },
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

const KEYS: readonly (keyof ObjectiveRun)[] = [
  'localShare',
  'selfConsumptionShare',
  'communityCostNanoEur',
  'participationShare',
  'peakWh',
  'suspensions',
  'bonusesNanoEur',
  'penaltiesNanoEur',
  'sharedWh',
  'membersSavingsNanoEur',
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
export interface ObjectivesStudy {
  preset: string | undefined;
  /** Text of a configuration file. */
  config: string | null;
  protocol?: number | undefined;
  seeds: string[];
  steps: number | undefined;
  patience: number;
  onProgress(line: string): void;
}

function communitiesOf(args: ObjectivesStudy): {
  name: string;
  make: (seed: string) => ObjectiveCommunity;
} {
  const { preset, steps, protocol, config: own } = args;
  if (preset === undefined && own === null) {
    const config = JSON.stringify({ community: { num_prosumers: MODEL_HOMES } });
    const make = (seed: string) =>
      modelCommunity(
        studyCommunity({ preset: TERMS, config, seed, steps: 1, protocol: protocol ?? PROTOCOL_VERSION }),
      );
    return { name: 'model', make };
  }
  const name = preset ?? CONFIGURED_PRESET;
  const make = (seed: string) =>
    presetCommunity(
      studyCommunity({ preset: name, config: own, seed, protocol, steps: steps ?? MODEL_STEPS }),
    );
  return { name, make };
}

async function runAll(
  args: ObjectivesStudy,
  signal: AbortSignal,
): Promise<{ runs: Map<string, ObjectiveRun[]>; members: number; steps: number }> {
  const { seeds } = args;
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
    args.onProgress(`seed ${seed}: ${done + 1} of ${seeds.length} communities`);
  }
  return { runs, members, steps };
}

export async function compareObjectives(
  args: ObjectivesStudy,
  signal: AbortSignal,
): Promise<ObjectivesDocument> {
  const { seeds } = args;
  const { runs, members, steps } = await runAll(args, signal);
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
