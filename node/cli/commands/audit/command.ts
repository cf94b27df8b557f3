/** `wattmesh audit list|verify|export`. */
import type { Argv } from 'yargs';
import { priceText, timeText } from '../../../reports/format.ts';
import { fieldLines, tableLines } from '../../../reports/terminal/table.ts';
import { WattmeshError } from '../../../util/errors.ts';
import { withNodeOptions } from '../../options.ts';
import { printLine, printNote, printResult } from '../../output.ts';

function listCommand(y: Argv): Argv {
  return y.command(
    'list',
    'predictions of the chain and the blocks that hold them, newest first',
    (options) =>
      withNodeOptions(options)
        .option('limit', { type: 'number', default: 20, describe: 'rows, at most 500' })
        .option('to', { type: 'number', describe: 'newest settled step to show' })
        .example('$0 audit list --limit 5', 'the last five'),
    async (args) => {
      const { findNode } = await import('../../target.ts');
      const { client } = await findNode(args);
      const to = args.to === undefined ? {} : { toStep: args.to };
      const page = await client.call('audit_list', { ...to, limit: args.limit });
      printResult(args.json, page, () => [
        ...tableLines(
          ['>STEP', 'FROM', '>COST', '>PREDICTED', '>FOR', '>N', '>BLOCK', 'INPUTS', ''],
          page.items.map((item) => [
            String(item.issuedStep),
            timeText(item.calendarMs),
            priceText(item.settledMicroEurPerKwh),
            priceText(item.priceMicroEurPerKwh),
            String(item.firstTargetStep),
            String(item.predictions),
            String(item.blockHeight),
            item.inputsRoot.slice(0, 16),
            item.final ? 'final' : '',
          ]),
        ),
        ...(page.nextToStep === null ? [] : [`more: --to ${page.nextToStep}`]),
      ]);
    },
  );
}

function verifyCommand(y: Argv): Argv {
  return y.command(
    'verify [file]',
    'makes predictions again from their inputs and checks them up to the headers; a file with no node',
    (options) =>
      withNodeOptions(options)
        .positional('file', { type: 'string', describe: 'a file of "audit export" (default: ask a node)' })
        .option('genesis', {
          type: 'string',
          describe: 'of a file: the community that you trust, its genesis.json or genesis root',
        })
        .option('from', { type: 'number', describe: 'first settled step' })
        .option('to', { type: 'number', describe: 'last settled step' })
        .option('steps', {
          type: 'number',
          default: 168,
          describe: 'steps at most, newest first; at most 1000',
        })
        .example('$0 audit verify', 'what the node has stored; exit code 7 when anything is wrong')
        .example('$0 audit verify audit.json --genesis genesis.json', 'a file, with no node'),
    async (args) => {
      const { failureLines, verifyBundleFile } = await import('./verify.ts');
      if (args.file !== undefined) {
        await verifyBundleFile(args.file, args.genesis, args.json);
        return;
      }
      const { findNode } = await import('../../target.ts');
      const { client } = await findNode(args);
      const result = await client.call('audit_verify', {
        steps: args.steps,
        ...(args.from === undefined ? {} : { fromStep: args.from }),
        ...(args.to === undefined ? {} : { toStep: args.to }),
      });
      printResult(args.json, result, () => [
        ...fieldLines([
          [
            'steps',
            result.steps === 0 ? 'none' : `${result.fromStep} to ${result.toStep}, ${result.steps} checked`,
          ],
          ['predictions', `${result.predictions} made again from their inputs`],
          [
            'result',
            result.ok ? 'sound, up to the receiptsRoot of every header' : 'NOT what the chain decided',
          ],
        ]),
        ...result.failures.flatMap(failureLines),
      ]);
      if (result.ok) return;
      const { receipt, blockHeight } = result.failures[0]!;
      throw new WattmeshError({
        code: 'CHECK_FAILED',
        message: `a stored prediction is not what the chain decided: block ${blockHeight}, ${receipt ?? 'its receipts'}`,
        remedy: 'repair the node from its own blocks: wattmesh chain verify',
      });
    },
  );
}

function exportCommand(y: Argv): Argv {
  return y.command(
    'export',
    'predictions of a step with inputs, proofs and genesis: a file that anybody can verify with no node',
    (options) =>
      withNodeOptions(options)
        .option('step', {
          type: 'number',
          describe: 'settled step after which it was predicted (default: the newest)',
        })
        .option('member', { type: 'string', describe: 'only the community and this household' })
        .option('out', { type: 'string', describe: 'file to write to (default: stdout)' })
        .example('$0 audit export --out audit.json', 'then: wattmesh audit verify audit.json')
        .example('$0 audit export --member p-0003 --out mine.json', 'one household of the newest step'),
    async (args) => {
      const [{ findNode }, { writeText }] = await Promise.all([
        import('../../target.ts'),
        import('../../document-files.ts'),
      ]);
      const { client } = await findNode(args);
      const { bundle, ...result } = await client.call('audit_export', {
        ...(args.step === undefined ? {} : { issuedStep: args.step }),
        ...(args.member === undefined ? {} : { member: args.member }),
      });
      writeText(args.out, bundle);
      if (args.out === undefined) return;
      if (args.json) printLine(JSON.stringify({ ...result, file: args.out, bytes: bundle.length }, null, 2));
      printNote(
        `${result.predictions} predictions after step ${result.issuedStep} written to ${args.out}; check it with: wattmesh audit verify ${args.out}`,
      );
    },
  );
}

export function auditCommand(y: Argv): Argv {
  return y.command('audit', 'predictions that anybody can make again and prove', (group) => {
    for (const register of [listCommand, verifyCommand, exportCommand]) register(group);
    return group.demandCommand(1, 'name one of: list, verify, export');
  });
}
