/** The length of a command's run of a community file. */
import type { LoadedCommunity } from '../inputs/community/file/plan.ts';
import { printNote } from './output.ts';

/** The community's period, cut to `most` steps with a note; undefined without a community. */
export function defaultSteps(community: LoadedCommunity | null, most: number): number | undefined {
  const steps = community?.plan.steps;
  if (steps === undefined || steps <= most) return steps;
  printNote(
    `running the first ${most} of ${steps} steps; set --steps, or use \`simulate run --market-only\` for the whole period`,
  );
  return most;
}
