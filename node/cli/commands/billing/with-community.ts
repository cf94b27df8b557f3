/** `wattmesh billing preview|close --community FILE`: selects the source of the month's totals. */

import { ReadingLog } from '../../../inputs/meter-exports/reading-log.ts';
import { type FileOptions, monthFromFiles } from '../../../outputs/billing/from-files/month.ts';
import { usageError } from '../../../platform/util/usage-error.ts';
import type { NodeOptions } from '../../options.ts';
import type { ChainOptions } from './chain-invoices.ts';
import { type ConfirmOptions, confirmLayouts } from './confirm-layouts.ts';
import { closeInvoices, type MonthReader, previewInvoices } from './invoices.ts';
import { noteNoNode } from './source.ts';

type Options = ChainOptions &
  ConfirmOptions &
  Omit<FileOptions, 'estimate'> & { estimate?: FileOptions['estimate'] | 'chain' };

const namesNode = (args: NodeOptions): boolean =>
  (args.rpc ?? args.node ?? args.dir ?? args['data-dir']) !== undefined;

function fromFiles(args: Options): MonthReader {
  const { readings, from, estimate, json } = args;
  if (estimate === 'chain')
    throw usageError('--estimate chain needs a node', 'add --data-dir, or choose another estimate');

  noteNoNode({ json });
  return async (request, month) => {
    const log = new ReadingLog();
    const data = monthFromFiles(request, month, { readings, from, estimate, log });
    if (data.stop === undefined) await confirmLayouts(args, 'fileChoices', log.listGuesses());
    return data;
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
