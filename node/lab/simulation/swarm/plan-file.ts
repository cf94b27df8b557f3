/** Saves and loads the fault plan of a failing seed. */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { writeFileAtomic } from '../../../platform/files/atomic-write.ts';
import { MAX_BYTES, readTextFile, rethrowTooLarge } from '../../../platform/files/read-file.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';
import { shellWord } from '../../../platform/util/shell-word.ts';
import type { Violation } from './checker-types.ts';
import { minimise } from './minimise.ts';
import { Plan } from './plan.ts';
import type { SeedResult } from './swarm.ts';

/** Writes the smallest plan that still fails, with instructions to run it. Returns the file's path. */
export async function keepPlan(
  { plan, violations }: SeedResult,
  folder: string,
  onProgress: (line: string) => void,
): Promise<string> {
  const [{ checker }] = violations as [Violation];
  const smallest = checker === 'determinism' ? { plan, runs: 0 } : await minimise(plan, checker);
  mkdirSync(folder, { recursive: true });
  const path = join(folder, `${checker}-${plan.seed}.json`);
  writeFileAtomic(path, `${JSON.stringify(smallest.plan)}\n`);
  const { nodes, faults } = smallest.plan;
  onProgress(
    `reduced to ${nodes} nodes and ${faults.length} faults: wattmesh simulate replay ${shellWord(path)}`,
  );
  return path;
}

export function readPlan(path: string): Plan {
  try {
    return Plan.parse(JSON.parse(readTextFile(path, MAX_BYTES.settings)));
  } catch (cause) {
    rethrowTooLarge(cause, 'PLAN_NOT_FOUND');
    throw new WattmeshError({
      code: 'PLAN_NOT_FOUND',
      message: `${path} contains no simulation plan`,
      remedy: 'specify a file saved by `wattmesh simulate swarm`, or a seed',
      cause,
    });
  }
}
