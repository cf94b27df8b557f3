/** `simulate network` from its options to its files, for the CLI and the library. */

import { usageError } from '../../../platform/util/usage-error.ts';
import { makeOutFolder } from '../market/files.ts';
import { planSweep, type SpellOption } from './options.ts';
import { runSweep, type SweepControl } from './sweep.ts';
import type { NetworkReport, NetworkSweep } from './types.ts';

/** Writes no files without `out`. Throws USAGE and OUT_FOLDER before any run, and the signal's reason. */
export async function studyNetwork(
  options: NetworkSweep & SweepControl & { out?: string | undefined },
  spell: SpellOption,
): Promise<{ report: NetworkReport; paths: string[] }> {
  const plan = planSweep(options, spell);
  if (options.out === '') throw usageError(`${spell('out')} is empty`, 'name a directory, such as ./forks');
  const folder = options.out === undefined ? null : makeOutFolder(options.out);

  const report = await runSweep(plan, options);
  if (folder === null) return { report, paths: [] };

  // The chart library is loaded only when it is needed.
  const { writeNetworkFiles } = await import('./files.ts');
  return { report, paths: writeNetworkFiles(folder, report) };
}
