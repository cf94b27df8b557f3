/** `wattmesh billing preview|close --community FILE`: selects the source of the month's totals. */

import type { MeterDirections } from '../../../inputs/community/file/meter-directions.ts';
import { saveChoice, writeChoice } from '../../../inputs/community/file/save-choice.ts';
import { ReadingLog } from '../../../inputs/meter-exports/reading-log.ts';
import { type FileOptions, monthFromFiles } from '../../../outputs/billing/from-files/month.ts';
import { answerDirections, warnOfSavedExports } from '../../../outputs/billing/from-files/questions.ts';
import type { IssueRequest } from '../../../outputs/billing/invoices/issue.ts';
import { usageError } from '../../../platform/util/usage-error.ts';
import type { NodeOptions } from '../../options.ts';
import { printNote } from '../../output.ts';
import type { ChainOptions } from './chain-invoices.ts';
import { type ConfirmOptions, confirmLayouts } from './confirm-layouts.ts';
import { closeInvoices, type MonthReader, previewInvoices } from './invoices.ts';
import { noteNoNode } from './source.ts';

type Options = ChainOptions &
  ConfirmOptions &
  Omit<FileOptions, 'estimate'> & { estimate?: FileOptions['estimate'] | 'chain' };

const namesNode = (args: NodeOptions): boolean =>
  (args.rpc ?? args.node ?? args.dir ?? args['data-dir']) !== undefined;

/** Returns the request with the community file as it is afterwards. */
function saveDirections(request: IssueRequest, answer: MeterDirections): IssueRequest {
  const { path, file } = request.source;
  saveChoice(path, 'meterDirections', answer);
  printNote(`Saved under meterDirections in ${path}: ${writeChoice(answer)}`);

  const meterDirections = [...(file.meterDirections ?? []), answer];
  return { ...request, source: { ...request.source, file: { ...file, meterDirections } } };
}

function fromFiles(args: Options): MonthReader {
  const { readings, from, estimate, json } = args;
  if (estimate === 'chain')
    throw usageError('--estimate chain needs a node', 'add --data-dir, or choose another estimate');

  noteNoNode({ json });
  const read = (request: IssueRequest, month: string) => {
    const log = new ReadingLog();
    return { data: monthFromFiles(request, month, { readings, from, estimate, log }), log };
  };

  return async (request, month) => {
    const first = read(request, month);
    const answer = args.exportMeters && answerDirections(first.data.meters, args.exportMeters);
    const { data, log } = answer ? read(saveDirections(request, answer), month) : first;

    if (data.stop === undefined) await confirmLayouts(args, 'fileChoices', log.listGuesses());

    const saved = args.exportMeters && !answer ? warnOfSavedExports(data.meters, args.exportMeters) : [];
    return { ...data, warnings: [...data.warnings, ...saved] };
  };
}

export async function preview(args: Options): Promise<void> {
  if (namesNode(args)) await (await import('./chain-invoices.ts')).previewOnChain(args);
  else await previewInvoices(args, fromFiles(args));
}

export async function close(args: Options & { month: string }): Promise<void> {
  if (namesNode(args)) await (await import('./chain-invoices.ts')).closeOnChain(args);
  else await closeInvoices(args, fromFiles(args));
}
