/** `wattmesh billing send`. */

import { centsText } from '../../../outputs/billing/cents.ts';
import { updateBankFiles } from '../../../outputs/billing/invoices/bank-files.ts';
import { restoreDocuments } from '../../../outputs/billing/invoices/close.ts';
import type { IssueRequest } from '../../../outputs/billing/invoices/issue.ts';
import { listLateNoticeWarnings } from '../../../outputs/billing/invoices/notices.ts';
import { describeOrder, findWrongOrders } from '../../../outputs/billing/invoices/wrong-orders.ts';
import { type InvoiceMail, mailsOf } from '../../../outputs/billing/mail.ts';
import { tableLines } from '../../../outputs/reports/terminal/table.ts';
import { localDateAt } from '../../../platform/time/local-time.ts';
import { usageError } from '../../../platform/util/usage-error.ts';
import { printNote } from '../../output.ts';
import { type BooksOptions, openBooks, printWarnings } from './books.ts';
import { runMailing, statusText } from './mailing.ts';
import { noteFiles } from './source.ts';

interface Options extends BooksOptions {
  month: string;
  confirm: boolean;
  again: string | undefined;
}

const table = (mails: readonly InvoiceMail[]): string[] =>
  tableLines(
    ['NUMBER', 'NAME', '>DUE', 'TO', 'STATUS'],
    mails.map((mail) => [
      mail.invoice.number,
      mail.invoice.recipient.name,
      centsText(mail.invoice.dueCents),
      mail.to ?? '',
      statusText(mail) +
        (mail.note && mail.status === 'ready' ? ', with a note that it is not to be paid' : ''),
    ]),
  );

const describe = ({ invoice, to, status, error, replacedBy }: InvoiceMail) => ({
  number: invoice.number,
  name: invoice.recipient.name,
  to,
  status,
  error: error ?? null,
  replacedBy,
});

/** The notice of a direct debit is mailed as long as the order stands, even if a correction has made it wrong. */
function wrongNoticeWarnings(
  request: IssueRequest,
  notices: readonly InvoiceMail[],
  today: string,
): string[] {
  const last = notices.at(-1)?.issue;
  if (last === undefined) return [];

  const { replaceable, raised } = findWrongOrders(request, { ...last, invoices: [], issueDate: today });
  return replaceable
    .filter(
      (order) => !raised.includes(order) && notices.some(({ invoice }) => invoice.number === order.number),
    )
    .map(
      (order) =>
        `${describeOrder(order)} is wrong but stands, so its notice is mailed. Unless your bank has it, first run "billing close" with --revise --replace-orders`,
    );
}

export async function send(args: Options): Promise<void> {
  const request = openBooks(args);
  const { source, books, nowMs } = request;
  noteFiles(args, `the books in ${books.dir}`);

  const { month, again } = args;
  const mails = mailsOf(source, books, month, again);
  if (mails.length === 0) {
    const what = again === undefined ? 'no invoices' : `no invoice ${again}`;
    throw usageError(
      `the books in ${books.dir} hold ${what} for ${month}`,
      'close the month first, or give its folder with --books',
    );
  }

  const { billing, timeZone } = source.file;
  const notices = mails.filter(
    ({ status, invoice, note }) => status === 'ready' && invoice.settledBy === 'debit' && !note,
  );
  printWarnings(
    notices.flatMap(({ issue }) => listLateNoticeWarnings(issue, billing, localDateAt(nowMs, timeZone))),
  );

  printWarnings(wrongNoticeWarnings(request, notices, localDateAt(nowMs, timeZone)));

  updateBankFiles(books).forEach(printNote);
  const prepare = async () => (await restoreDocuments(books, month)).forEach(printNote);
  const isRepeat = again !== undefined;
  const listResumptions = () => [['send', '--month', month, ...(isRepeat ? ['--again', again] : [])]];
  await runMailing(args, { source, books, mails, isRepeat, table, describe, listResumptions, prepare });
}
