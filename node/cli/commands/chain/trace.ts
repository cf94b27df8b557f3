/** `wattmesh chain trace`. */
import type { Argv } from 'yargs';
import { parseBlockName } from '../../../daemon/rpc/block-names.ts';
import type { Result } from '../../../daemon/rpc/schema/methods.ts';
import { describeTransaction, type TimelineFormats } from '../../../daemon/rpc/timeline-text.ts';
import { fieldLines, tableLines } from '../../../outputs/reports/terminal/table.ts';
import { listFields } from '../../../platform/util/field-paths.ts';
import { countText } from '../../../platform/util/text.ts';
import { connectToNode } from '../../connect.ts';
import { EXIT } from '../../exit-codes.ts';
import { connectToHolder, withId } from '../../lookup.ts';
import { switchOption, withNodeOptions } from '../../options.ts';
import { printResult } from '../../output.ts';
import { namesHeight } from './blocks.ts';
import { formatFieldRows, formatValue } from './field-rows.ts';
import { loadFormats } from './transactions.ts';

export type Trace = Result<'chain_traceBlock'>;
type Violation = NonNullable<Trace['violation']>;

/** An old block takes thousands of executions, and a small computer is slow at them. */
export const TRACE_TIMEOUT_S = 300;

/** The rule and its cause. A wrong root is named without its two values, which say nothing by themselves. */
export function describeViolation({ rule, message }: Pick<Violation, 'rule' | 'message'>): string {
  const root = /^BLOCK_(\w+)_ROOT$/.exec(rule)?.[1]?.toLowerCase();
  return `${root === undefined ? message : `the computed ${root} root is not the header's`} (${rule})`;
}

export function describeInvalidTransaction(
  transaction: NonNullable<Violation['transaction']>,
  formats: TimelineFormats,
): [string, string][] {
  const { id, account, step } = transaction;
  return [
    ['transaction', id],
    ['from', `${formats.name(account)}, step ${step}: ${describeTransaction(transaction, formats)}`],
  ];
}

function countReceipts(receipts: NonNullable<Trace['receipts']>): string {
  const counts = Object.entries({
    trade: receipts.trades.length,
    clearing: receipts.clearings.length,
    settlement: receipts.settlements.length,
    prediction: receipts.predictions.length,
    'feeder check': receipts.feederChecks.length,
    'regulator action': receipts.actions.length,
    outage: receipts.emptyRanges.length,
  }).filter(([, count]) => count > 0);

  return counts.map(([noun, count]) => countText(count, noun)).join(', ') || 'none';
}

function rootLines({ roots }: Trace, options: { full: boolean }): string[] {
  const rows = Object.entries(roots).map(([name, { header, computed }]) => [
    name,
    formatValue(header, options),
    formatValue(computed, options),
    header === computed ? 'same' : 'DIFFERENT',
  ]);
  return tableLines(['ROOT', 'HEADER', 'COMPUTED', ''], rows);
}

function executionLines(trace: Trace, options: { full: boolean }): string[] {
  const { receipts, changes } = trace;
  if (receipts === null || changes === null) return [];

  const fields = listFields(receipts)
    .filter(({ path }) => path !== 'predictionInputs')
    .map(({ path, value }) => ({ path, cells: [value] }));
  const changed = changes.map(({ path, before, after }) => ({
    path,
    cells: [formatValue(before, options), '->', formatValue(after, options)],
  }));
  const state = formatFieldRows(changed, options);
  const hasMore = state.isAbridged || (!options.full && fields.length > 0);

  return [
    '',
    ...rootLines(trace, options),
    '',
    `Receipts: ${countReceipts(receipts)}`,
    ...(options.full ? formatFieldRows(fields, options).lines : []),
    '',
    `State: ${countText(changes.length, 'field')} changed`,
    ...state.lines,
    ...(hasMore ? ['', 'Add --full to list every receipt and every changed field.'] : []),
  ];
}

function traceLines(trace: Trace, formats: TimelineFormats, options: { full: boolean }): string[] {
  const { violation } = trace;
  return [
    ...fieldLines([
      ['block', `${trace.height}, ${trace.mainChain ? 'on' : 'not on'} the main chain`],
      ['hash', trace.hash],
      ['author', formats.name(trace.author)],
      ['result', violation === null ? 'valid' : `INVALID: ${describeViolation(violation)}`],
      ...(violation?.transaction ? describeInvalidTransaction(violation.transaction, formats) : []),
    ]),
    ...executionLines(trace, options),
  ];
}

export function traceCommand(y: Argv): Argv {
  return y.command(
    'trace [block]',
    'Execute a block again, and show what it changes or which rule it breaks',
    (options) =>
      withNodeOptions(options)
        .default('timeout', TRACE_TIMEOUT_S)
        .positional('block', {
          type: 'string',
          default: 'latest',
          describe: 'Block height, hash or its first digits, "latest" or "final"',
        })
        .option('full', switchOption('List every receipt and every changed field'))
        .example('$0 chain trace 22', 'Show what block 22 changed')
        .example('$0 chain trace 0003f2a9 --node n01', 'Trace a refused block; exit code 7 if it is invalid'),
    async (args) => {
      const isHeight = namesHeight(args.block);
      const { client } = await (isHeight ? connectToNode(args) : connectToHolder(args, args.block));
      const read = (name: string) => client.call('chain_traceBlock', parseBlockName(name));
      const trace = await (isHeight
        ? read(args.block)
        : withId(client, { kind: 'block', text: args.block }, read));

      const formats = await loadFormats(client);
      printResult(args.json, trace, () => traceLines(trace, formats, args));
      if (trace.violation !== null) process.exitCode = EXIT.checkFailed;
    },
  );
}
