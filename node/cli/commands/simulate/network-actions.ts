/** Implements `simulate network`; loaded on demand. */

import { setFlagsFromString } from 'node:v8';
import { spellFlag } from '../../../inputs/community/run-option-lists.ts';
import { studyNetwork } from '../../../lab/studies/network/study.ts';
import { buildTables, describeSweep } from '../../../lab/studies/network/text.ts';
import type { NetworkReport, NetworkTopology } from '../../../lab/studies/network/types.ts';
import { tableLines } from '../../../outputs/reports/terminal/table.ts';
import { LESS_INLINING, SERIAL_SCAVENGE } from '../../../platform/util/runtime-settings.ts';
import { usageError } from '../../../platform/util/usage-error.ts';
import { withInterrupt } from '../../interrupt.ts';
import { printNote, printResult } from '../../output.ts';
import type { NetworkArguments } from './network-options.ts';
import { withProgress } from './progress.ts';

function formatReport(report: NetworkReport): string[] {
  const tables = buildTables(report).flatMap(({ heading, table: { columns, rows } }) => [
    '',
    ...(heading === null ? [] : [heading]),
    ...tableLines(
      columns.map((title) => `>${title}`),
      rows,
    ),
  ]);
  return [...describeSweep(report), ...tables, '', ...report.notes];
}

const spellOption = (name: string): string => `--${spellFlag(name)}`;

function parseNumbers(name: string, items: string[] | undefined): number[] | undefined {
  if (items === undefined || items.every((item) => item !== '' && Number.isFinite(Number(item))))
    return items?.map(Number);
  throw usageError(
    `invalid ${spellOption(name)} "${items.join()}"`,
    'use numbers without a unit, separated by commas',
  );
}

function parseSwitch(item: string): boolean {
  if (item === 'on' || item === 'off') return item === 'on';
  throw usageError(`invalid --author-spacing "${item}"`, 'use on, off, or off,on to compare them');
}

/** Throws USAGE, OUT_FOLDER, INTERRUPTED. */
export async function network(args: NetworkArguments): Promise<void> {
  setFlagsFromString(LESS_INLINING);
  setFlagsFromString(SERIAL_SCAVENGE);

  // The study checks the names and the ranges.
  const lists = {
    delayMs: parseNumbers('delayMs', args.delayMs),
    blockSeconds: parseNumbers('blockSeconds', args.blockSeconds),
    miners: parseNumbers('miners', args.miners),
    selfish: parseNumbers('selfish', args.selfish),
    authorSpacing: args.authorSpacing?.map(parseSwitch),
    finalityDepth: parseNumbers('finalityDepth', args.finalityDepth),
    hashShares: parseNumbers('hashShares', args.hashShares),
    topology: args.topology as NetworkTopology[] | undefined,
  };

  const { report, paths } = await withInterrupt((signal) =>
    withProgress(
      (onProgress) => studyNetwork({ ...args, ...lists, signal, onProgress }, spellOption),
      'block',
    ),
  );

  printResult(args.json, report, () => formatReport(report));
  if (paths.length > 0) printNote(`Wrote ${paths.at(-1)}, with the CSV files and the charts beside it.`);
}
