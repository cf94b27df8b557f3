/** Reads a testnet's description from the command line; loaded on demand. */

import { describeDevelopment, type TestnetDescription } from '../../../../testnet/setup/description.ts';
import { presetOf } from '../../../inputs/community/configured.ts';
import type { Manifest } from '../../../inputs/community/manifest.ts';
import { pickOptions, type RunOptions } from '../../../inputs/community/run-option-lists.ts';
import { darknessWarnings } from '../../../inputs/community/run-start.ts';
import { describeQuotas } from '../../../inputs/community/size.ts';
import type { CompanionStudy } from '../../../lab/studies/objectives/companion.ts';
import { loadRunFiles } from '../../../library/run-files.ts';
import { printNote, printWarning } from '../../output.ts';

/** Loads the files that the options name, and prints their warnings. Throws USAGE and the errors of those files. */
export function readDescription(args: RunOptions<'testnet run'>) {
  return loadRunFiles(pickOptions(args, 'testnet run'), printWarning, 'testnet');
}

/** Access to one market-only study of a testnet's homes, which is loaded on first use. */
export function connectStudy(description: TestnetDescription, signal: AbortSignal) {
  let study: CompanionStudy | undefined;
  const open = async (manifest: Manifest) => {
    study ??= await (await import('../../../../testnet/run/study.ts')).studyTestnet(
      manifest,
      description,
      signal,
    );
    return study;
  };

  return {
    async prepareHomes(manifest: Manifest) {
      for (const line of [...describeDevelopment(manifest), ...describeQuotas(manifest.quotas)])
        printNote(line);
      const warnings = manifest.community ? [] : darknessWarnings(presetOf(manifest), description.steps);
      for (const warning of warnings) printWarning(warning);
      return manifest.warmUpDays ? (await open(manifest)).models : [];
    },
    measureEffect: async (manifest: Manifest) => (await open(manifest)).measureEffect(),
    measureController: async (manifest: Manifest) => (await open(manifest)).measureController(),
  };
}
