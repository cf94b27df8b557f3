/** Implements `wattmesh community plan`. */

import { setFlagsFromString } from 'node:v8';
import type { Language } from '../../../inputs/community/file/billing-schema.ts';
import { runPlan } from '../../../lab/studies/plan/files.ts';
import { planLines } from '../../../lab/studies/plan/text.ts';
import { LESS_INLINING } from '../../../platform/util/runtime-settings.ts';
import { usageError } from '../../../platform/util/usage-error.ts';
import { withInterrupt } from '../../interrupt.ts';
import { printJson, printLine, printWarning } from '../../output.ts';
import { withProgress } from '../simulate/progress.ts';

interface PlanArguments {
  file: string;
  out: string;
  sweep: string | undefined;
  language: Language | undefined;
  json: boolean;
}

/** Throws as `runPlan`. */
export async function printPlan({
  file: community,
  out,
  sweep,
  language,
  json,
}: PlanArguments): Promise<void> {
  if (Array.isArray(sweep)) throw usageError('--sweep is given more than once', 'join its keys with commas');
  setFlagsFromString(LESS_INLINING);
  const plan = await withInterrupt((signal) =>
    withProgress(
      (show) =>
        runPlan(
          {
            community,
            out,
            sweep,
            language,
            onProgress: ({ completed, total }) => show({ completedSteps: completed, steps: total }),
          },
          signal,
        ),
      'variant',
    ),
  );

  const { report, paths } = plan;
  for (const warning of report.warnings) printWarning(warning);
  if (json) printJson(report);
  else for (const line of [...planLines(plan), ...paths]) printLine(line);
}
