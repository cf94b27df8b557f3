/** Declares `wattmesh report`; implemented in actions.ts. */
import type { Argv } from 'yargs';
import { LANGUAGE_OPTION } from '../../language-option.ts';
import { requiredString } from '../../options.ts';

export function reportCommand(y: Argv): Argv {
  return y.command(
    'report <folder>',
    'Generate an offline HTML report from a finished run or comparison',
    (options) =>
      options
        .positional(
          'folder',
          requiredString('Output folder of testnet run, simulate run or simulate compare'),
        )
        .option('out', { type: 'string', describe: 'Output file (default: report.html in the folder)' })
        .option('language', LANGUAGE_OPTION)
        .example('$0 report ./books', 'Write ./books/report.html'),
    async (args) => (await import('./actions.ts')).report(args),
  );
}
