/** `wattmesh billing preview|close --community FILE`. */

import { checkMonth } from '../../../inputs/tariffs/periods.ts';
import {
  appendEntry,
  type Books,
  type Entry,
  listIssues,
  readBooks,
} from '../../../outputs/billing/books/journal.ts';
import { buildLedger } from '../../../outputs/billing/books/ledger.ts';
import { resolveReference } from '../../../outputs/billing/books/references.ts';
import { centsText } from '../../../outputs/billing/cents.ts';
import { checkIssue, requireNoStops } from '../../../outputs/billing/checks/check-issue.ts';
import { findingText } from '../../../outputs/billing/checks/finding.ts';
import { updateBankFiles } from '../../../outputs/billing/invoices/bank-files.ts';
import {
  checkComplete,
  checkOrder,
  commitIssue,
  restoreDocuments,
} from '../../../outputs/billing/invoices/close.ts';
import {
  issueFolder,
  listScriptWarnings,
  removeDrafts,
  writeDraftDocuments,
} from '../../../outputs/billing/invoices/documents.ts';
import {
  findUpdatedMembers,
  type IssueRequest,
  prepareIssue,
} from '../../../outputs/billing/invoices/issue.ts';
import { listMoneyWarnings } from '../../../outputs/billing/invoices/notices.ts';
import { summariseInvoice } from '../../../outputs/billing/invoices/summary.ts';
import { describeOrder, withdrawOrders } from '../../../outputs/billing/invoices/wrong-orders.ts';
import type { Invoice, Issue } from '../../../outputs/billing/model/invoice.ts';
import type { Estimate, MonthData } from '../../../outputs/billing/model/totals.ts';
import { viewOf } from '../../../outputs/billing/print/view.ts';
import {
  formatReviewLine,
  hasDoubts,
  type Review,
  reviewIssue,
} from '../../../outputs/billing/review/review.ts';
import { kwhText } from '../../../outputs/reports/format.ts';
import { tableLines } from '../../../outputs/reports/terminal/table.ts';
import { sumBy } from '../../../platform/util/sums.ts';
import { addMonths } from '../../../platform/util/time.ts';
import { usageError } from '../../../platform/util/usage-error.ts';
import { askYesNo, canAsk } from '../../ask.ts';
import { printLine, printNote, printResult, printWarning } from '../../output.ts';
import { type BooksOptions, openBooks, printWarnings } from './books.ts';
import { describeSuspense, suspenseLines, uploadLines } from './payment-output.ts';
import { chooseReplacement } from './replace-orders.ts';

export interface InvoiceOptions extends BooksOptions {
  month?: string | undefined;
  member?: string | undefined;
  revise?: boolean | undefined;
  reprice?: boolean | undefined;
  recalculate?: boolean | undefined;
  update?: string[] | undefined;
  replaceOrders?: boolean | undefined;
  rebuild?: boolean | undefined;
  yes?: boolean | undefined;
}

/** Supplies a month's totals, from files or from a chain. */
export type MonthReader = (request: IssueRequest, month: string) => MonthData | Promise<MonthData>;

const SETTLED_BY = {
  transfer: '',
  debit: 'direct debit',
  payout: 'paid out',
  credit: 'carried forward',
  deferred: 'carried forward',
  nothing: '',
};

function describeGaps({ steps, kinds }: Estimate): string {
  if (kinds === undefined) return `${steps} step(s) estimated`;

  const { late, open } = kinds;
  const parts = [
    late.steps > 0 && `${late.steps} step(s) read late`,
    open.steps > 0 && `${open.steps} step(s) estimated`,
  ];
  return `${parts.filter(Boolean).join(', ')}, not shared`;
}

function remarks({ settledBy, carried, repeats, corrects, isFinal, estimate }: Invoice): string {
  return [
    settledBy === 'payout' && carried
      ? `paid out except ${centsText(-carried.cents)}`
      : SETTLED_BY[settledBy],
    carried?.reason === 'payout' && `${centsText(carried.cents)} awaits the payout's confirmation`,
    repeats && `${centsText(repeats.cents)} requested before`,
    corrects && `corrects ${corrects}`,
    isFinal && 'final bill',
    estimate && describeGaps(estimate),
  ]
    .filter(Boolean)
    .join(', ');
}

function tableOf({ community, month, terms, invoices }: Issue): string[] {
  const columns: Record<string, [value: (invoice: Invoice) => number, text: (value: number) => string]> = {
    '>RECEIVED': [({ receivedWh }) => receivedWh, kwhText],
    '>SUPPLIED': [({ suppliedWh }) => suppliedWh, kwhText],
    '>CHARGED': [({ totalCents }) => totalCents, centsText],
    '>OPEN BEFORE': [({ dueCents, totalCents }) => dueCents - totalCents, centsText],
    '>DUE': [({ dueCents }) => dueCents, centsText],
  };
  const sums = (some: readonly Invoice[]) =>
    Object.values(columns).map(([value, text]) => text(sumBy(some, value)));
  const rows = invoices.map((invoice) => [
    invoice.number,
    invoice.recipient.name,
    ...sums([invoice]),
    remarks(invoice),
  ]);
  return [
    `${community}, ${month}, in kWh and ${terms.currency}`,
    ...tableLines(
      ['NUMBER', 'NAME', ...Object.keys(columns), ''],
      [...rows, ['total', '', ...sums(invoices), '']],
    ),
    'A negative amount due is owed to the member.',
  ];
}

function invoiceLines(issue: Issue, invoice: Invoice): string[] {
  const { title, notices, head, rows, due } = viewOf(issue, invoice, { isDraft: true });
  return [
    `${title}, ${invoice.recipient.name}`,
    ...notices,
    ...tableLines(
      head.map((name, i) => (i === 0 ? name : `>${name}`)),
      rows.map(({ cells: [text, ...amounts], note }) => [note ? `${text} (${note})` : text!, ...amounts]),
    ),
    due.headline,
  ];
}

function printReview({ json }: InvoiceOptions, { comparedWith, lines }: Review, { revision }: Issue): void {
  const since = comparedWith === null ? '' : ` since ${comparedWith}${revision > 1 ? ' was closed' : ''}`;

  if (lines.length > 0) printWarnings([`check what is new or unusual${since}:`]);
  else if (!json && comparedWith !== null && revision === 1) printLine(`Nothing is new or unusual${since}.`);
  for (const line of lines) printNote(`  ${formatReviewLine(line)}`);
}

/** Prepares and checks an issue, and prints its warnings. `withdrawal` must enter the journal before it. */
async function prepare(
  args: InvoiceOptions,
  given: IssueRequest,
  { totals, meterTotals }: MonthData,
  isClosing: boolean,
) {
  const first = prepareIssue(given, totals);
  const isAttended = !args.yes && canAsk(args.json);
  const verdict = checkIssue(given, first.issue, meterTotals, { isAttended });
  if (isClosing) requireNoStops(verdict);
  printWarnings(verdict.warnings);

  const isAsked = isClosing && isAttended;
  const unflagged = isAsked ? 'ask' : 'keep';
  const choice = await chooseReplacement(given, first.issue, args.replaceOrders ? 'replace' : unflagged);
  const { withdrawn } = choice;
  const [withdrawal, request] =
    withdrawn.length === 0 ? [null, given] : withdrawOrders(given, totals.month, withdrawn);
  const { issue, warnings } = withdrawal === null ? first : prepareIssue(request, totals);

  printWarnings([
    ...choice.warnings,
    ...warnings,
    ...listScriptWarnings(issue.invoices.map((invoice) => viewOf(issue, invoice))),
    ...listMoneyWarnings(request.books, issue, request.source.file.billing),
  ]);
  suspenseLines(describeSuspense(args, buildLedger(request.books))).forEach(printNote);

  const review = reviewIssue(request, issue);
  if (issue.invoices.length > 0) printReview(args, review, issue);

  const isQuestioned = isAsked && issue.invoices.length > 0 && (verdict.hasDoubts || hasDoubts(review));
  if (isQuestioned && !(await askYesNo('Is all of this right? Yes issues the invoices.')))
    throw usageError(
      'nothing was issued',
      'correct the members, prices or downloads, and repeat the command; --yes skips the question',
    );

  return { issue, review, withdrawal, withdrawn, stops: verdict.stops.map(findingText) };
}

function openRequest(args: InvoiceOptions): IssueRequest {
  const { reprice = false, recalculate = false, update = [], rebuild = false } = args;
  const request = { ...openBooks(args, args.month), reprice, recalculate, update, rebuild };

  findUpdatedMembers(request, printWarning);
  return request;
}

function monthOf({ month }: InvoiceOptions, books: Books): string {
  if (month !== undefined) return checkMonth(month);
  const last = listIssues(books)
    .map((issue) => issue.month)
    .sort()
    .at(-1);
  if (last === undefined)
    throw usageError('no month is closed yet, so there is no next one', 'add --month YYYY-MM');
  return addMonths(last, 1);
}

function previewVerdict(
  { month, revision, invoices }: Issue,
  { isOver, missing, errors }: MonthData,
  stops: readonly string[],
): string {
  if (stops.length > 0) return `${month} cannot be closed: ${stops.join('\nAlso, ')}`;
  if (!isOver || missing.length + errors.length > 0)
    return `These amounts will change: ${month} cannot be closed with these data. A gap counts as zero here, unless a register shows its total.`;
  if (revision === 1) return `${month} can be closed.`;
  return invoices.length === 0
    ? `${month} is closed, and these data change no invoice.`
    : `${month} is closed. "billing close --revise" would issue these corrections.`;
}

/** The drafts that `--member` names. A shared name gives those of all who have it. */
function selectInvoices(
  { source, books }: IssueRequest,
  issue: Issue,
  text: string | undefined,
): readonly Invoice[] {
  if (text === undefined) return issue.invoices;

  // On a chain, only the drafts know a newcomer's id.
  const drafted = { source, books: { ...books, entries: [...books.entries, issue] } };
  const key = resolveReference(drafted, text, {
    warn: printWarning,
    preferred: ['name', 'shared name', 'id'],
  });
  return issue.invoices.filter(
    ({ account, member, recipient }) => account === key || member === text || recipient.name === text,
  );
}

export async function previewInvoices(args: InvoiceOptions, readMonth: MonthReader): Promise<void> {
  const request = openRequest(args);
  const month = monthOf(args, request.books);
  const data = await readMonth(request, month);
  const { missing, errors } = data;
  printWarnings([...data.warnings, ...errors, ...missing]);
  if (missing.length > 0 && data.remedy !== undefined) printNote(data.remedy);

  const { issue, review, stops: found } = await prepare(args, request, data, false);
  const stops = data.stop ? [`${data.stop.message}\n${data.stop.remedy}`, ...found] : found;
  const shown = selectInvoices(request, issue, args.member);
  if (shown.length === 0 && issue.revision === 1)
    throw usageError(`"${args.member}" has no invoice in ${month}`, 'omit --member to see who has one');
  const folder =
    shown.length === 0 ? null : await writeDraftDocuments(request.books.dir, { ...issue, invoices: shown });
  const isComplete = data.isOver && missing.length + errors.length + stops.length === 0;
  const bills = shown.map((invoice) => summariseInvoice(issue, invoice));
  printResult(
    args.json,
    {
      month,
      revision: issue.revision,
      root: issue.root,
      isComplete,
      missing,
      errors: [...errors, ...stops],
      folder,
      bills,
      review,
    },
    () => [
      ...(shown.length === 0
        ? []
        : args.member === undefined
          ? tableOf(issue)
          : invoiceLines(issue, shown[0]!)),
      previewVerdict(issue, data, stops),
      ...(folder === null ? [] : [`Drafts are in ${folder}`]),
    ],
  );
}

function printClosed(
  json: boolean,
  { dir }: Books,
  issue: Issue,
  alreadyClosed: boolean,
  lines: () => string[],
  { withdrawn = [], review = null }: { withdrawn?: readonly string[]; review?: Review | null } = {},
): void {
  const { month, revision, root, invoices } = issue;
  const bills = invoices.map((invoice) => summariseInvoice(issue, invoice));
  const folder = issueFolder(dir, issue);
  printResult(json, { month, revision, root, folder, alreadyClosed, bills, withdrawn, review }, lines);
}

function closedLines({ dir, entries }: Books, issue: Issue): string[] {
  const folder = issueFolder(dir, issue);
  const [verb, noun] = issue.revision === 1 ? ['Closed', 'invoice(s)'] : ['Revised', 'correction(s)'];
  return [
    ...tableOf(issue),
    `${verb} ${issue.month}: ${issue.invoices.length} ${noun} and invoices.csv are in ${folder}`,
    ...(entries.length === 0 ? [`These are new books. Back up the folder ${dir} after each close.`] : []),
    ...(issue.isRebuilt
      ? ['No SEPA files were written. Assign the listed bank entries with --order NUMBER.']
      : []),
  ];
}

/** A withdrawn order leaves its file before its replacement is booked, so no interruption leaves both. */
async function commit(request: IssueRequest, issue: Issue, withdrawal: Entry | null) {
  const books = withdrawal === null ? request.books : await appendEntry(request.books, withdrawal);

  try {
    const changedFiles = updateBankFiles(books);
    return { after: await commitIssue({ ...request, books }, issue), changedFiles };
  } catch (error) {
    if (listIssues(readBooks(books.dir)).at(-1)?.invoices[0]?.number === issue.invoices[0]?.number)
      printWarnings([
        `the invoices of ${issue.month} are booked, but their files may be missing: repeat the command`,
      ]);
    else if (withdrawal !== null)
      printWarnings(['the wrong orders are withdrawn, but the revision is not booked: repeat the command']);
    throw error;
  }
}

/** Returns the updated books. */
export async function closeInvoices(args: InvoiceOptions, readMonth: MonthReader): Promise<Books> {
  const change = (['reprice', 'recalculate', 'update'] as const).find((flag) => args[flag]);
  if ((change || args.replaceOrders) && !args.revise)
    throw usageError(`--${change ?? 'replace-orders'} changes a closed month`, 'add --revise');

  const request = openRequest(args);
  const { books } = request;
  const month = monthOf(args, books);
  const last = listIssues(books, month).at(-1);
  const restored = await restoreDocuments(books, month);
  if (last === undefined && args.revise)
    throw usageError(`${month} is not closed, so it cannot be revised`, 'omit --revise');
  if (last !== undefined && !args.revise) {
    printClosed(args.json, books, last, true, () => [
      ...restored,
      `${month} is already closed; nothing changed. The invoices are in ${issueFolder(books.dir, last)}`,
      ...listIssues(books, month).flatMap((issue) => uploadLines(args, request, issue)),
      'For revised data, add --revise.',
    ]);
    return books;
  }

  checkOrder(request, month);
  const data = await readMonth(request, month);
  printWarnings(data.warnings);
  checkComplete(data);

  const { issue, review, withdrawal, withdrawn } = await prepare(args, request, data, true);
  const { after, changedFiles } = await commit(request, issue, withdrawal);
  const updated = [...withdrawn.map((order) => `Withdrew ${describeOrder(order)}.`), ...changedFiles];
  if (issue.invoices.length === 0) {
    printClosed(args.json, books, { ...(last ?? issue), invoices: [] }, true, () => [
      ...restored,
      ...updated,
      `These data change no invoice of ${month}; nothing was issued.`,
    ]);
    return after;
  }

  printWarnings(removeDrafts(books.dir, issue));
  const uploads = [...new Set([...withdrawn.map((order) => order.issue), issue])];
  const lines = () => [
    ...restored,
    ...closedLines(books, issue),
    ...updated,
    ...uploads.flatMap((own) => uploadLines(args, { ...request, books: after }, own)),
  ];
  printClosed(args.json, books, issue, false, lines, {
    withdrawn: withdrawn.map(({ number }) => number),
    review,
  });
  return after;
}
