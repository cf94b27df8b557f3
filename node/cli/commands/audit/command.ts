/** `wattmesh audit`. */

import type { Argv } from 'yargs';
import { priceText, timeText } from '../../../outputs/reports/format.ts';
import { fieldLines, listLines } from '../../../outputs/reports/terminal/table.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';
import { shellWord } from '../../../platform/util/shell-word.ts';
import { countText } from '../../../platform/util/text.ts';
import { declareGroup } from '../../command-tree.ts';
import { connectToNode, nodeLocale } from '../../connect.ts';
import { noteCoveredSteps } from '../../covered-steps.ts';
import { LIMIT_OPTION, OUT_FILE_OPTION, withNodeOptions } from '../../options.ts';
import { printJson, printNote, printResult } from '../../output.ts';
import { CHECKPOINT_OPTION } from '../proof/options.ts';

function listCommand(y: Argv): Argv {
  return y.command(
    'list',
    'List on-chain predictions and their blocks, newest first',
    (options) =>
      withNodeOptions(options)
        .option('limit', LIMIT_OPTION)
        .option('to', { type: 'number', describe: 'Latest settled step to show' })
        .example('$0 audit list --limit 5', 'Show the last five'),
    async (args) => {
      const { client } = await connectToNode(args);
      const page = await client.call('audit_list', { toStep: args.to, limit: args.limit });
      const { timeZone } = await nodeLocale(client);
      printResult(args.json, page, () => [
        ...listLines(
          ['>STEP', `FROM (${timeZone})`, '>COST', '>PREDICTED', '>FOR', '>N', '>BLOCK', 'INPUTS', ''],
          page.items.map((item) => [
            String(item.issuedStep),
            timeText(item.calendarMs, timeZone),
            priceText(item.settledMicroEurPerKwh),
            priceText(item.priceMicroEurPerKwh),
            String(item.firstTargetStep),
            String(item.predictions),
            String(item.blockHeight),
            item.inputsRoot.slice(0, 16),
            item.final ? 'final' : '',
          ]),
          args.to === undefined
            ? 'no predictions yet: the first is issued when a step is settled'
            : `no predictions are stored up to step ${args.to}`,
        ),
        ...(page.nextToStep === null ? [] : [`more: --to ${page.nextToStep}`]),
      ]);

      const steps = page.items.map(({ issuedStep }) => issuedStep);
      noteCoveredSteps({ toStep: args.to }, { fromStep: steps.at(-1), toStep: steps[0] });
    },
  );
}

function verifyCommand(y: Argv): Argv {
  return y.command(
    'verify [file]',
    'Recompute predictions and verify them against block headers; files are verified offline',
    (options) =>
      withNodeOptions(options)
        .positional('file', { type: 'string', describe: 'File from "audit export" (default: query a node)' })
        .option('genesis', {
          type: 'string',
          describe: 'Trusted genesis.json or genesis root to verify the file against',
        })
        .option('checkpoint', CHECKPOINT_OPTION)
        .option('from', { type: 'number', describe: 'First settled step' })
        .option('to', { type: 'number', describe: 'Last settled step' })
        .option('steps', {
          type: 'number',
          default: 168,
          describe: 'Maximum steps, newest first (up to 1000)',
        })
        .example('$0 audit verify', 'Verify stored predictions; exit code 7 on failure')
        .example('$0 audit verify audit.json --genesis genesis.json', 'Verify a file offline'),
    async (args) => {
      const { failureLines, verifyBundleFile } = await import('./verify.ts');
      if (args.file !== undefined) {
        await verifyBundleFile(args.file, args.genesis, args.json, args.checkpoint);
        return;
      }
      const { client } = await connectToNode(args);
      const result = await client.call('audit_verify', {
        steps: args.steps,
        fromStep: args.from,
        toStep: args.to,
      });
      printResult(args.json, result, () => [
        ...fieldLines([
          [
            'steps',
            result.steps === 0 ? 'none' : `${result.fromStep} to ${result.toStep}, ${result.steps} checked`,
          ],
          ['predictions', `${result.predictions} recomputed from their inputs`],
          [
            'result',
            result.ok
              ? 'valid: matches the receiptsRoot of every header'
              : 'INVALID: does not match the chain',
          ],
        ]),
        ...result.failures.flatMap(failureLines),
      ]);
      noteCoveredSteps({ fromStep: args.from, toStep: args.to }, result);

      if (result.ok) return;
      const { receipt, blockHeight } = result.failures[0]!;
      throw new WattmeshError({
        code: 'CHECK_FAILED',
        message: `stored prediction does not match the chain: block ${blockHeight}, ${receipt ?? 'its receipts'}`,
        remedy: 'repair the node from its own blocks: wattmesh chain verify',
      });
    },
  );
}

function exportCommand(y: Argv): Argv {
  return y.command(
    'export',
    "Export a step's predictions, inputs, proofs and genesis for offline verification",
    (options) =>
      withNodeOptions(options)
        .option('step', {
          type: 'number',
          describe: 'Settled step after which the predictions were issued (default: latest)',
        })
        .option('member', { type: 'string', describe: 'Include only the community and this member' })
        .option('out', OUT_FILE_OPTION)
        .example('$0 audit export --out audit.json', 'Then: wattmesh audit verify audit.json')
        .example('$0 audit export --member p-0003 --out mine.json', 'Export one member for the latest step'),
    async (args) => {
      const { writeText } = await import('../../document-files.ts');
      const { client } = await connectToNode(args);
      const { bundle, ...result } = await client.call('audit_export', {
        issuedStep: args.step,
        member: args.member,
      });
      writeText(args.out, bundle, { isPrivate: true });
      if (args.out === undefined) return;
      if (args.json) printJson({ ...result, file: args.out, bytes: bundle.length });
      printNote(
        `${countText(result.predictions, 'prediction')} after step ${result.issuedStep} written to ${args.out}; check it with: wattmesh audit verify ${shellWord(args.out)}`,
      );
    },
  );
}

export const auditCommand = declareGroup('audit', 'List, export and verify price predictions', [
  listCommand,
  verifyCommand,
  exportCommand,
]);
