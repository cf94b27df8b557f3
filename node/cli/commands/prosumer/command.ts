/** `wattmesh prosumer`. */

import type { Argv } from 'yargs';
import type { RpcClient } from '../../../daemon/rpc/client.ts';
import type { Result } from '../../../daemon/rpc/schema/methods.ts';
import { stripColors } from '../../../outputs/reports/terminal/paragraph.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';
import { shellWord } from '../../../platform/util/shell-word.ts';
import { countText } from '../../../platform/util/text.ts';
import { usageError } from '../../../platform/util/usage-error.ts';
import { declareGroup } from '../../command-tree.ts';
import { connectToNode, listHomeNames } from '../../connect.ts';
import { noteCoveredSteps } from '../../covered-steps.ts';
import { OUT_FILE_OPTION, withNodeOptions } from '../../options.ts';
import { printLine, printNote } from '../../output.ts';
import { balanceCommand, transactionsCommand } from './account.ts';
import { decisionsCommand } from './decisions.ts';
import { MEMBER_OPTION, ownMember } from './member-option.ts';

const FORMATS = ['text', 'json', 'csv', 'html'] as const;

type Statement = Result<'prosumer_getStatement'>;

async function monthStatement(client: RpcClient, member: string, month: string): Promise<Statement> {
  const { itemisedStatement } = await import('../../../outputs/billing/statements/itemised.ts');
  const period = await client.call('billing_getPeriod', { month });
  const statement = await itemisedStatement(client, period, member);
  if (period.finalUntilStep < period.untilStep)
    printNote(`note: ${month} is final only up to step ${statement.toStep}`);
  return statement;
}

async function textOf(statement: Statement, format: (typeof FORMATS)[number]): Promise<string> {
  if (format === 'json') return `${JSON.stringify(statement, null, 2)}\n`;
  if (format === 'html')
    return (await import('../../../outputs/reports/statement/html.ts')).statementHtml(statement);
  const { statementCsv, statementLines } = await import('../../../outputs/reports/statement/text.ts');
  if (format === 'csv') return statementCsv(statement);
  return stripColors(`${statementLines(statement, Number.POSITIVE_INFINITY).join('\n')}\n`);
}

/** A statement repeats the range that was asked for, even where the chain ends earlier. */
function findLastStep({ lines, readings }: Statement): number {
  return [...lines, ...readings].reduce((last, { step }) => Math.max(last, step), -1);
}

async function printStatement(statement: Statement): Promise<void> {
  const { statementLines } = await import('../../../outputs/reports/statement/text.ts');
  printLine(statementLines(statement).join('\n'));
}

function statementCommand(y: Argv): Argv {
  return y.command(
    'statement',
    "Show a member's itemised statement, reconciled with the ledger",
    (options) =>
      withNodeOptions(options)
        .option('member', MEMBER_OPTION)
        .option('from-step', { type: 'number', default: 0, describe: 'First step' })
        .option('to-step', { type: 'number', describe: 'Last step (default: last cleared)' })
        .option('month', { type: 'string', describe: 'Final steps of a local calendar month, as YYYY-MM' })
        .option('format', { choices: FORMATS, default: 'text' as const, describe: 'Output format' })
        .option('out', OUT_FILE_OPTION)
        .option('proofs', {
          type: 'string',
          describe: 'Write a proof of every line to this file (see "proof verify")',
        })
        .example('$0 prosumer statement --member p-0003 --from-step 3', 'Print as text')
        .example('$0 prosumer statement --format html --out statement.html', 'Write a printable page')
        .example('$0 prosumer statement --format csv --proofs proofs.json', 'Export CSV with proofs'),
    async (args) => {
      const [{ addDisplayNames }, { writeText }] = await Promise.all([
        import('../../../outputs/reports/statement/rows.ts'),
        import('../../document-files.ts'),
      ]);
      const { month, fromStep, toStep } = args;
      if (month !== undefined && (fromStep !== 0 || toStep !== undefined)) {
        throw usageError('--month cannot be combined with --from-step or --to-step', 'give a month or steps');
      }
      const { client } = await connectToNode(args);
      const id = args.member ?? (await ownMember(client));
      const statement =
        month === undefined
          ? await client.call('prosumer_getStatement', { id, fromStep, toStep })
          : await monthStatement(client, id, month);
      if (args.proofs !== undefined) {
        const { statementProofs } = await import('../../../outputs/reports/statement/proofs.ts');
        const { text, count, notes } = await statementProofs(client, statement);
        writeText(args.proofs, text, { isPrivate: true });
        printNote(
          `${countText(count, 'proof')} written to ${args.proofs}; check: wattmesh proof verify ${shellWord(args.proofs)}`,
        );
        for (const note of notes) printNote(note);
      }

      const format = args.json ? 'json' : args.format;
      const covered = { ...statement, toStep: findLastStep(statement) };
      const isRetitled = format !== 'json' && toStep !== undefined && covered.toStep >= 0;
      const named = addDisplayNames(isRetitled ? covered : statement, await listHomeNames(client));
      if (format === 'text' && args.out === undefined) await printStatement(named);
      else writeText(args.out, await textOf(named, format), { isPrivate: true });
      noteCoveredSteps(args, covered);

      if (statement.residualNanoEur === '0') return;
      throw new WattmeshError({
        code: 'CHECK_FAILED',
        message: `the statement differs from the ledger balance by ${statement.residualNanoEur} nanoEUR`,
        remedy: "query another node and report this bug: this node's receipts and state are inconsistent",
      });
    },
  );
}

export const prosumerCommand = declareGroup(
  'prosumer',
  "Show a member's statement, balance, transactions and decisions",
  [statementCommand, balanceCommand, transactionsCommand, decisionsCommand],
);
