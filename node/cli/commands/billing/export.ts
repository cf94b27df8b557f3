/** `wattmesh billing export`. */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { isInSuspense } from '../../../outputs/billing/books/ledger.ts';
import { centsText, sumCents } from '../../../outputs/billing/cents.ts';
import { changedYearWarnings, rememberExport } from '../../../outputs/billing/export/exported-years.ts';
import { hledgerJournal } from '../../../outputs/billing/export/hledger.ts';
import {
  balancesCsv,
  documentsCsv,
  paymentsCsv,
  vatCsv,
  writeOffsCsv,
} from '../../../outputs/billing/export/tables.ts';
import { collectYear, sumAmounts, type Year } from '../../../outputs/billing/export/year.ts';
import type { IssueRequest } from '../../../outputs/billing/invoices/issue.ts';
import { writeFileAtomic } from '../../../platform/files/atomic-write.ts';
import { localDateAt } from '../../../platform/time/local-time.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';
import { sumBy } from '../../../platform/util/sums.ts';
import { usageError } from '../../../platform/util/usage-error.ts';
import { printResult } from '../../output.ts';
import { type BooksOptions, openBooks, printWarnings } from './books.ts';

const WRITERS = {
  'documents.csv': documentsCsv,
  'payments.csv': paymentsCsv,
  'balances.csv': balancesCsv,
  'vat.csv': vatCsv,
  'books.journal': hledgerJournal,
  'write-offs.csv': writeOffsCsv,
};

function writeFiles({ books, source, nowMs }: IssueRequest, folder: string, year: Year): void {
  const files = Object.entries(WRITERS).map(([name, write]) => [join(folder, name), write(year)] as const);
  try {
    mkdirSync(folder, { recursive: true });
    for (const [path, text] of files) writeFileAtomic(path, text, { mode: 0o600 });
  } catch (cause) {
    throw new WattmeshError({
      code: 'FILE_UNWRITABLE',
      message: `the export cannot be written to ${folder}: ${(cause as Error).message}`,
      remedy: 'close its files in other programs, or choose another folder with --out',
      cause,
    });
  }

  // A running year is expected to change.
  if (localDateAt(nowMs, source.file.timeZone) < `${year.year}-12-31`) return;
  try {
    rememberExport(books.dir, year);
  } catch (error) {
    printWarnings([`a later change of ${year.year} would go unnoticed: ${(error as Error).message}`]);
  }
}

export function exportYear({ out, ...args }: BooksOptions & { year: string; out: string }): void {
  if (!/^\d{4}$/.test(args.year)) throw usageError(`--year ${args.year} is not a year`, 'write it as 2027');
  const request = openBooks(args);
  const year = collectYear(request, args.year);
  const { members, documents, payments, entries, issuedLater, currency } = year;
  if (members.length + entries.length === 0)
    throw usageError(
      `the books in ${request.books.dir} hold nothing for ${args.year}`,
      'documents count in the year of their issue; check --year and --books',
    );

  writeFiles(request, out, year);

  const unassigned = entries.filter(isInSuspense).length;
  printWarnings(
    [
      unassigned > 0 &&
        `bank entries that are neither assigned nor ignored: ${unassigned}; no member's balance includes them`,
      issuedLater > 0 &&
        `${issuedLater} document(s) for months of ${args.year} were issued later, and are in that year's export`,
      ...changedYearWarnings(request),
    ].filter((warning) => warning !== false),
  );

  const amounts = documents.flatMap((document) => document.amounts);
  const result = {
    year: Number(args.year),
    folder: out,
    files: Object.keys(WRITERS),
    currency,
    documents: documents.length,
    payments: payments.length,
    unassigned,
    outputVatCents: sumAmounts(amounts, 'sale', 'vatCents'),
    inputVatCents: sumAmounts(amounts, 'purchase', 'vatCents'),
    writtenOffCents: sumCents(year.writtenOff),
    writtenOffVatCents: sumBy(year.writtenOff, ({ vatCents }) => vatCents),
    receivableCents: sumBy(members, ({ closingCents }) => Math.max(0, closingCents)),
    payableCents: sumBy(members, ({ closingCents }) => Math.max(0, -closingCents)),
  };
  const money = (cents: number) => `${centsText(cents)} ${currency}`;
  printResult(args.json, result, () => [
    `${year.community}, ${args.year}, from the books in ${request.books.dir}: ${documents.length} document(s), ${payments.length} payment(s)`,
    `VAT on sales ${money(result.outputVatCents)}, on purchases ${money(result.inputVatCents)}`,
    ...(year.writtenOff.length > 0
      ? [
          `Written off: ${money(result.writtenOffCents)}, including VAT of ${money(result.writtenOffVatCents)} that is not deducted above`,
        ]
      : []),
    `Closing balances: members owe ${money(result.receivableCents)} and are owed ${money(result.payableCents)}`,
    `Wrote ${result.files.join(', ')} to ${out}`,
  ]);
}
