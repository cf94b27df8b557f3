/** `wattmesh chain compare`. */
import type { Argv } from 'yargs';
import { EXIT } from '../../../exit-codes.ts';
import {
  checkCount,
  JSON_OPTION,
  repeatableString,
  requiredString,
  switchOption,
  TIMEOUT_OPTION,
  withTestnetOptions,
} from '../../../options.ts';
import { printResult } from '../../../output.ts';
import { TRACE_TIMEOUT_S } from '../trace.ts';
import { loadFormats } from '../transactions.ts';
import type { Comparison } from './comparison.ts';

const EXIT_CODES: Record<Comparison['outcome'], number> = {
  agree: EXIT.ok,
  disagree: EXIT.checkFailed,
  behind: EXIT.behind,
  branches: EXIT.branches,
  untraced: EXIT.untraced,
};

export function compareCommand(y: Argv): Argv {
  return y.command(
    'compare <first> <second>',
    'Find the first block and field on which two full nodes disagree',
    (options) =>
      withTestnetOptions(options)
        .positional('first', requiredString("A testnet node's name, a data directory or a URL"))
        .positional('second', requiredString('The other node'))
        .option('full', switchOption('List every field that differs'))
        .option('depth', { type: 'number', default: 200, describe: 'Maximum blocks to trace on each branch' })
        .option(
          'read-key-file',
          repeatableString('Read key of a node given by URL; one for each, in their order'),
        )
        .option('timeout', { ...TIMEOUT_OPTION, default: TRACE_TIMEOUT_S })
        .option('json', JSON_OPTION)
        .example(
          '$0 chain compare n01 n04',
          'Exit code 0: agree, 7: disagree, 8: behind, 9: branches, 10: untraced',
        )
        .example('$0 chain compare ./node http://127.0.0.1:8645', 'Name nodes by folder or URL'),
    async (args) => {
      const depth = checkCount(args.depth, '--depth')!;
      const { connectToBoth } = await import('./nodes.ts');
      const { compareNodes } = await import('./comparison.ts');
      const { comparisonToJson } = await import('./json.ts');
      const { comparisonLines } = await import('./text.ts');

      const nodes = await connectToBoth([args.first, args.second], args);
      const comparison = await compareNodes(nodes, { depth, timeoutMs: args.timeout * 1000 });
      const formats = await loadFormats(nodes[0].client);

      const lines = () => comparisonLines({ ...comparison, nodes, formats, full: args.full });
      printResult(args.json, comparisonToJson(nodes, comparison), lines);
      process.exitCode = EXIT_CODES[comparison.outcome];
    },
  );
}
