/** Runs every built-in policy on the community of one seed. */

import { OBJECTIVES } from '../../../chain/market/regulator.ts';
import { genesisVersion, rulesOfVersion } from '../../../chain/protocol/versions.ts';
import { hasColdStart } from '../../../home/analytics/kpi/placebo.ts';
import { BUILT_IN_POLICIES } from '../../../inputs/community/policy-choice.ts';
import { formatStartDate } from '../../../inputs/community/run-start.ts';
import { drawStudyCommunity, type StudyChoice } from '../market/community.ts';
import { type ObjectiveRun, runObjective } from './run.ts';
import { warmUp } from './warm-up.ts';

/** Up to this many member-steps, the objectives share one stand-alone baseline in memory. */
const MAX_RECORDED_FLOWS = 200_000;

/** What all seeds have in common. It holds only plain data, so that it can pass to a worker. */
export type ObjectivesChoice = Omit<StudyChoice, 'seed'> & { readonly steps: number };

export interface SeedObjectives {
  /** By the policy's name. */
  runs: Map<string, ObjectiveRun>;
  members: number;
  /** Local date of step 0. */
  date: string;
  isCold: boolean;
}

export async function runSeedObjectives(
  choice: ObjectivesChoice,
  seed: string,
  signal: AbortSignal,
): Promise<SeedObjectives> {
  const { steps } = choice;
  let community = await drawStudyCommunity({ ...choice, seed }, signal);
  const { genesis } = community;
  const members = genesis.members.length;
  const standAlone = members * steps <= MAX_RECORDED_FLOWS ? [] : undefined;

  const runs = new Map<string, ObjectiveRun>();
  const { announcesIncentives } = rulesOfVersion(genesisVersion(genesis));
  for (const objective of announcesIncentives ? BUILT_IN_POLICIES : OBJECTIVES) {
    community = await warmUp(community, { objective }, signal);
    runs.set(objective, await runObjective(community, objective, signal, standAlone));
  }

  const isCold = hasColdStart(genesis, community.models, steps);
  return { runs, members, date: formatStartDate(genesis), isCold };
}
