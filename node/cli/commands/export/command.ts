/** `wattmesh export csv|chain`. */
import type { Argv } from 'yargs';
import { withNodeOptions } from '../../options.ts';
import { printNote, printResult } from '../../output.ts';

function csvCommand(y: Argv): Argv {
  return y.command(
    'csv',
    'prosumer_stats.csv and blockchain_stats.csv of the steps that final blocks have settled',
    (options) =>
      withNodeOptions(options)
        .option('out', { type: 'string', default: '.', describe: 'folder to write to' })
        .option('steps', { type: 'number', describe: 'only steps below this number' })
        .example('$0 export csv --out results', 'into the folder results'),
    async (args) => {
      const [{ findNode }, { exportCsv }] = await Promise.all([
        import('../../target.ts'),
        import('../../../reports/chain/export.ts'),
      ]);
      const { url } = await findNode(args);
      const result = await exportCsv(url, { folder: args.out, steps: args.steps ?? null });
      if (!result.complete)
        printNote('warning: this node lacks the receipts of some blocks; rows are missing');
      printResult(args.json, result, () => result.files);
    },
  );
}

function chainCommand(y: Argv): Argv {
  return y.command(
    'chain',
    'genesis, blocks and receipts as JSON lines of SSZ in hex, for verifiers: docs/guides/verifier.md',
    (options) =>
      options
        .option('out', { type: 'string', demandOption: true, describe: 'file to write to' })
        .option('to', { type: 'number', describe: 'last height (default: the tip)' })
        .option('data-dir', { type: 'string', describe: 'data folder of a node that is down' })
        .option('node', { type: 'string', describe: 'a node of the testnet that is down, such as n03' })
        .option('dir', { type: 'string', describe: 'folder of the testnet (default: the one started last)' })
        .option('json', { type: 'boolean', default: false, describe: 'JSON on stdout' })
        .example('$0 export chain --data-dir ./node --out chain.jsonl', 'the folder itself stays as it is'),
    async (args) => {
      const [{ stoppedFolder }, { exportChain }] = await Promise.all([
        import('../lesson/folder.ts'),
        import('./chain.ts'),
      ]);
      const folder = stoppedFolder({ 'data-dir': args['data-dir'], node: args.node, dir: args.dir });
      const result = await exportChain(folder, { out: args.out, to: args.to });
      if (result.withoutReceipts > 0)
        printNote(`note: this folder lacks the receipts of ${result.withoutReceipts} blocks`);
      printResult(args.json, result, () => [`${result.file}: blocks 0 to ${result.height}`]);
    },
  );
}

export function exportCommand(y: Argv): Argv {
  return y.command('export', 'files for spreadsheets and notebooks', (group) =>
    chainCommand(csvCommand(group)).demandCommand(1, 'name one of: csv, chain'),
  );
}
