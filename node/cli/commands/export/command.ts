/** `wattmesh export`. */

import type { Argv } from 'yargs';
import { declareGroup } from '../../command-tree.ts';
import { connectToNode } from '../../connect.ts';
import { noteCoveredSteps } from '../../covered-steps.ts';
import { heightOption } from '../../height-option.ts';
import { requiredString, withNodeOptions, withStoppedNodeOptions } from '../../options.ts';
import { printNote, printResult, printWarning } from '../../output.ts';

/** A page of blocks takes longer than other requests, so `--timeout` can only raise this. */
const MIN_TIMEOUT_MS = 60_000;

/** While finality has stalled, the files end long before the step that other commands show. */
function noteLastStep(step: number | null): void {
  printNote(
    step === null
      ? 'note: the files have no rows, because no final block has settled a step yet'
      : `note: the files end with step ${step}, the last that a final block has settled`,
  );
}

function csvCommand(y: Argv): Argv {
  return y.command(
    'csv',
    'Export prosumer_stats.csv, blockchain_stats.csv and trades.csv for finalised steps',
    (options) =>
      withNodeOptions(options)
        .option('out', { type: 'string', default: '.', describe: 'Output directory' })
        .option('steps', { type: 'number', describe: 'Export only steps below this number' })
        .example('$0 export csv --out results', 'Write to the results directory'),
    async (args) => {
      const { exportCsv } = await import('../../../outputs/reports/chain/export.ts');
      const { url, secret } = await connectToNode(args);
      const timeoutMs = Math.max(MIN_TIMEOUT_MS, Math.round(args.timeout * 1000));
      const result = await exportCsv(url, {
        folder: args.out,
        steps: args.steps ?? null,
        timeoutMs,
        token: secret,
      });

      if (result.fromStep > 0)
        printNote(`note: this node does not store older blocks; the files begin at step ${result.fromStep}`);
      if (args.steps === undefined) noteLastStep(result.toStep);
      else noteCoveredSteps({ toStep: args.steps - 1 }, result);
      if (!result.complete) printWarning('this node lacks the receipts of some blocks; rows are missing');
      printResult(args.json, result, () => result.files);
    },
  );
}

function chainCommand(y: Argv): Argv {
  return y.command(
    'chain',
    'Export genesis, blocks and receipts as JSON lines of hex SSZ (see docs/guides/proofs.md)',
    (options) =>
      withStoppedNodeOptions(
        options
          .option('out', requiredString('Output file'))
          .option('to', heightOption('to', 'Last height, "latest" (default) or "final"')),
      ).example('$0 export chain --data-dir ./node --out chain.jsonl', 'Leaves the data directory unchanged'),
    async (args) => {
      const { stoppedFolder } = await import('../lesson/folder.ts');
      const { exportChain } = await import('./chain.ts');
      const result = await exportChain(stoppedFolder(args), args);
      if (result.withoutReceipts > 0)
        printNote(`note: receipts are missing for ${result.withoutReceipts} blocks`);
      printResult(args.json, result, () => [`${result.file}: blocks 0 to ${result.height}`]);
    },
  );
}

export const exportCommand = declareGroup('export', 'Export statistics or chain data', [
  csvCommand,
  chainCommand,
]);
