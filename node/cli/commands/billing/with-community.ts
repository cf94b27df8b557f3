/** `wattmesh billing preview|close --community FILE`: chooses where the month's totals come from. */
import { type FileOptions, monthFromFiles } from '../../../billing/from-files/month.ts';
import { usageError } from '../../../util/usage-error.ts';
import type { NodeOptions } from '../../options.ts';
import { closeInvoices, type InvoiceOptions, type MonthReader, previewInvoices } from './invoices.ts';

type Options = InvoiceOptions & FileOptions & NodeOptions;

const namesNode = (args: NodeOptions): boolean =>
  (args.rpc ?? args.node ?? args.dir ?? args['data-dir']) !== undefined;

function fromFiles(args: Options): MonthReader {
  if (namesNode(args))
    throw usageError(
      '--community bills from files, without a node',
      'omit --rpc, --node, --dir and --data-dir',
    );
  return (request, month) => monthFromFiles(request, month, args);
}

export async function preview(args: Options): Promise<void> {
  await previewInvoices(args, fromFiles(args));
}

export async function close(args: Options): Promise<void> {
  await closeInvoices(args, fromFiles(args));
}
