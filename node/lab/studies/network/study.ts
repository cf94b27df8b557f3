/** `simulate network` from its options to its files, for the CLI and the library. */

import { usageError } from '../../../platform/util/usage-error.ts';
import { makeOutFolder } from '../market/files.ts';
import { planSweep, type SpellOption } from './options.ts';
import { runSweep, type SweepControl } from './sweep.ts';
import type { NetworkReport, NetworkSweep } from './types.ts';

/** Writes no files without `out`. Throws USAGE and OUT_FOLDER before any run, and the signal's reason. */
export async function studyNetwork(
  options: NetworkSweep & SweepControl & { out?: string | undefined; perBlock?: boolean | undefined },
  spell: SpellOption,
): Promise<{ report: NetworkReport; paths: string[] }> {
  const plan = planSweep(options, spell);
  if (options.out === '') throw usageError(`${spell('out')} is empty`, 'name a directory, such as ./forks');
  if (options.out === undefined) {
    if (options.perBlock)
      throw usageError(
        `${spell('perBlock')} needs ${spell('out')}`,
        'name a directory for blocks.csv, such as ./forks',
      );
    return { report: await runSweep(plan, options), paths: [] };
  }

  // The chart library is loaded only when it is needed.
  const folder = makeOutFolder(options.out);
  const { formatBlocks, writeNetworkFiles } = await import('./files.ts');

  const blockParts: string[] = [];
  const report = await runSweep(plan, options, (request, recorded) => {
    if (options.perBlock) blockParts.push(formatBlocks(request, recorded));
  });
  return { report, paths: writeNetworkFiles(folder, report, blockParts) };
}
