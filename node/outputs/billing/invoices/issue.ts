/** Turns a month's totals, the billing terms and the books into numbered invoices. Writes nothing. */
import { accountKey, readMemberNumber } from '../../../inputs/community/file/billing-schema.ts';
import type { MemberSection } from '../../../inputs/community/file/member-schema.ts';
import { listOf } from '../../../inputs/tables/table.ts';
import { localDateAt } from '../../../platform/time/local-time.ts';
import { usageError } from '../../../platform/util/usage-error.ts';
import { executionDay } from '../bank/calendar.ts';
import { type Account, fileOpeningCents } from '../books/account.ts';
import { checkAccounts } from '../books/identity.ts';
import { type Books, type Community, findLastNumber, listInvoices, listIssues } from '../books/journal.ts';
import { buildLedger, ensureAccount, type Ledger } from '../books/ledger.ts';
import { readIssuer, readRecipient } from '../books/parties.ts';
import { resolveReference } from '../books/references.ts';
import { grossCents, type Invoice, type Issue } from '../model/invoice.ts';
import {
  type BillingTerms,
  readBillingTerms,
  readSupplyVatOn,
  requireBillable,
  withSupplyVat,
} from '../model/terms.ts';
import type { MemberTotals, PeriodTotals } from '../model/totals.ts';
import { stateDemand } from '../payments/demands.ts';
import { settleAccount } from '../payments/next-order.ts';
import { addDays } from '../period.ts';
import {
  buildCancellation,
  buildContent,
  type Content,
  isAddressedTo,
  isUnchanged,
  listIssuerAdditions,
  listIssuerChanges,
} from './content.ts';
import { buildDeductions, divideIncentive, listCharges } from './lines.ts';

/** The inputs for pricing a month, apart from its settlement. */
export interface MonthPricing {
  readonly terms: BillingTerms;
  /** The VAT that members charge on their supply. */
  readonly supplyVat: readonly Pick<Invoice, 'account' | 'supplyVatBps'>[];
}

export interface IssueRequest extends Community {
  readonly nowMs: number;
  /** A revision uses the community file's present terms instead of those of the month's last issue. */
  readonly reprice?: boolean;
  /** Names or ids of the members whose VAT and meters a revision takes from the community file. */
  readonly update?: readonly string[];
  /** A revision uses the present version of the calculation instead of the month's own. */
  readonly recalculate?: boolean;
  /** The month was closed before, in books that are lost. */
  readonly rebuild?: boolean;
  /** For a co-signer, who has no books: the month's own terms. */
  readonly pricing?: MonthPricing;
}

/** Finds the members that `--update` names. Throws USAGE. */
export function findUpdatedMembers(request: IssueRequest, warn?: (warning: string) => void): MemberSection[] {
  const { source, update = [] } = request;

  return update.map((given) => {
    const key = resolveReference(request, given, { warn, preferred: ['name', 'id', 'number'] });
    const member = source.file.members.find((entry) => accountKey(entry) === key);
    if (member !== undefined) return member;

    throw usageError(
      `${source.membersPath ?? source.path} has no member "${given}"`,
      'list this former member again, or leave it out of --update',
    );
  });
}

/** Returns the terms that a closed month was issued with, or else the community file's. */
export function resolveTerms(request: IssueRequest, month: string): BillingTerms {
  const { source, books, reprice, pricing } = request;
  // A revision prices the month as it was priced, whatever the community file says by now.
  const kept = reprice ? undefined : (pricing ?? listIssues(books, month).at(-1))?.terms;
  if (kept !== undefined) return withSupplyVat(kept, findUpdatedMembers(request), month);

  requireBillable(source);
  return readBillingTerms(source.file, month);
}

/** Italy's incentive, from GSE's payment in the community file or the books, or else from the estimate. */
function computeIncentive({ source, books }: Community, terms: BillingTerms, totals: PeriodTotals) {
  const { month, members } = totals;
  if (terms.incentiveKeptBps === null) return null;

  const paid = source.file.billing?.incentive?.paid?.[month];
  const booked = listIssues(books, month).at(-1)?.incentive;
  const bookedCents = booked?.isEstimate === false ? booked.cents : undefined;
  const paidCents = paid === undefined ? bookedCents : Math.round(paid * 100);
  return divideIncentive(members, terms.incentiveKeptBps, paidCents);
}

/** Each account's latest document of a month. */
export const findLatestInvoices = (books: Books, month: string): Map<string, Invoice> =>
  new Map(listInvoices(books, month).map((invoice) => [invoice.account, invoice]));

/** Builds an issue without invoices: its dates, issuer and terms. */
function buildHead(request: IssueRequest, totals: PeriodTotals): Issue {
  const { month, root, calculation, closingReadings, members } = totals;
  const { source, books, nowMs } = request;
  const { name, timeZone, currency, billing: { dueDays = 14, note = '' } = {} } = source.file;
  const issueDate = localDateAt(nowMs, timeZone);
  const issuer = readIssuer(source);
  const usesSepa = currency === 'EUR' && issuer.iban !== null;

  const revision = listIssues(books, month).length + 1;
  const estimated = new Set(members.filter(({ estimate }) => estimate).map((own) => own.name));
  const estimatedAccounts = source.file.members.filter((own) => estimated.has(own.name)).map(accountKey);

  return {
    kind: 'issue',
    month,
    revision,
    root,
    ...(calculation !== undefined && { calculation, ...(revision > 1 && { estimatedAccounts }) }),
    ...(closingReadings && { closingReadings }),
    separatesVat: true,
    ...(request.rebuild && { isRebuilt: true }),
    community: name,
    issuer,
    issuedAtMs: nowMs,
    issueDate,
    dueDate: usesSepa ? executionDay(issueDate, dueDays) : addDays(issueDate, dueDays),
    note,
    terms: resolveTerms(request, month),
    incentive: null,
    invoices: [],
  };
}

/** Returns the next free number of the year of issue with each call. New books may start at `firstNumber`. */
function createNumbering({ books, source }: IssueRequest, issueDate: string): () => string {
  const year = issueDate.slice(0, 4);
  const last = findLastNumber(books);
  const first = source.file.billing?.firstNumber;

  let count = 0;
  if (last?.startsWith(year)) count = Number(last.slice(5));
  else if (last === undefined && first?.startsWith(year)) count = Number(first.slice(5)) - 1;
  return () => `${year}-${String(++count).padStart(5, '0')}`;
}

function indexTotalsByName({ source }: IssueRequest, { members }: PeriodTotals): Map<string, number> {
  const names = new Set(source.file.members.map(({ name }) => name));
  const unknownMember = members.find(({ name }) => !names.has(name));
  if (unknownMember === undefined) return new Map(members.map(({ name }, index) => [name, index]));

  const labels = [...(source.namesakes ?? [])].filter(([, name]) => name === unknownMember.name);
  throw source.fail(
    ['members'],
    `has no entry for "${unknownMember.name}" (${unknownMember.member})`,
    labels.length === 0
      ? 'add one with this name'
      : `in register.csv, name it as one of ${listOf(labels.map(([label]) => label))}`,
  );
}

/** What the documents of one issue share. */
interface Run {
  readonly request: IssueRequest;
  readonly issue: Issue;
  readonly ledger: Ledger;
  /** The members that `--update` names. */
  readonly updated: readonly MemberSection[];
}

/** A member's part of the month, and its latest document for that month. */
interface Part {
  readonly member: MemberSection;
  readonly totals: MemberTotals | undefined;
  readonly incentiveCents: number;
  readonly earlier: Invoice | undefined;
}

/** Undefined for a member who has no part in the month, and had none. */
function describeMonth({ request, issue, updated }: Run, part: Part): Content | undefined {
  const { member, totals, incentiveCents, earlier } = part;
  if (totals === undefined) return earlier && buildCancellation(earlier);

  // VAT and one-off charges stay as closed, unless --update or --reprice asks for the file's.
  const isKept = !request.reprice && !updated.includes(member);
  const priced = earlier ?? request.pricing?.supplyVat.find(({ account }) => account === accountKey(member));
  const supplyVatBps = priced && isKept ? priced.supplyVatBps : readSupplyVatOn(member, `${issue.month}-01`);
  const charges =
    earlier && isKept
      ? earlier.lines.filter(({ kind }) => kind === 'charge')
      : listCharges(member, issue.terms, issue.month);

  return buildContent(totals, member, issue, { supplyVatBps, incentiveCents, charges });
}

/** The file's opening balance, if a first document or `--update` changes that of the books. */
function findOpening({ updated }: Run, account: Account, member: MemberSection): number | undefined {
  const cents = Math.round((member.openingBalance ?? 0) * 100);
  const isRead = account.documents.length === 0 || updated.includes(member);
  return isRead && cents !== fileOpeningCents(account) ? cents : undefined;
}

/** Whether a revision of the month has withdrawn an order of the account, and no issue has followed. */
function awaitsReplacement({ entries }: Books, month: string, account: string): boolean {
  return entries
    .slice(entries.findLastIndex(({ kind }) => kind === 'issue') + 1)
    .flatMap((entry) => (entry.kind === 'money' && entry.revises === month ? entry.records : []))
    .some((record) => record.type === 'booking' && record.account === account);
}

/** Whether a document is issued again although its month and recipient are unchanged. */
function isReissued({ request, issue, ledger }: Run, { account, number }: Invoice): boolean {
  const earlier = ledger.documents.get(number)!;
  const issuerEdits = request.reprice
    ? listIssuerChanges(earlier.issue.issuer, issue.issuer)
    : listIssuerAdditions(earlier, issue.issuer);
  return issuerEdits.length > 0 || awaitsReplacement(request.books, issue.month, account);
}

/** What an earlier release did not read from a spreadsheet is no edit, unless `--update` names the member. */
function hasSameRecipient({ request, updated }: Run, earlier: Invoice, member: MemberSection): boolean {
  const { source } = request;
  if (isAddressedTo(earlier, member)) return true;

  const released = source.releasedDetails?.[source.file.members.indexOf(member)];
  if (released === undefined || updated.includes(member)) return false;
  return released.some(({ address, vatId }) =>
    isAddressedTo(earlier, { ...member, company: undefined, address, vatId }),
  );
}

/** Undefined if the member gets no document. */
function buildInvoice(run: Run, part: Part, nextNumber: () => string) {
  const { request, issue, ledger } = run;
  const { member, totals, earlier } = part;
  const content = describeMonth(run, part);
  if (content === undefined) return undefined;

  const key = accountKey(member);
  const account = ensureAccount(ledger, key);
  const openingCents = findOpening(run, account, member);

  // A correction takes a new number, so only a member for whom something changes gets one.
  const isKept =
    earlier &&
    openingCents === undefined &&
    isUnchanged(earlier, content) &&
    hasSameRecipient(run, earlier, member);
  if (isKept && !isReissued(run, earlier)) return undefined;

  // `settleAccount` takes the opening balance of a first document from `recorded`.
  const recorded = { ...totals, openingCents: (totals?.openingCents ?? 0) + (openingCents ?? 0) };
  const openingChangeCents = openingCents === undefined ? 0 : openingCents - fileOpeningCents(account);
  account.openingCents += openingChangeCents;

  const { billing = {} } = request.source.file;

  // A correction states the whole month, less what was invoiced.
  const deductions = buildDeductions(earlier?.lines ?? []);
  const totalCents = grossCents([...content.lines, ...deductions]);

  const document = { account: key, member, billing, head: issue, lines: content.lines, totalCents };
  const { problem, ...money } = settleAccount(ledger, { ...document, recorded, openingChangeCents });

  const invoice = stateDemand(account, {
    number: nextNumber(),
    account: key,
    ...(member.number !== undefined && { memberNumber: readMemberNumber(member)! }),
    recipient: readRecipient(member),
    language: member.language ?? billing.language ?? 'en',
    isFinal: member.left?.startsWith(issue.month) ?? false,
    ...content,
    corrects: earlier?.number ?? null,
    deductions,
    totalCents,
    ...(openingCents !== undefined && { openingCents }),
    ...money,
  });
  return { invoice, problem };
}

/**
 * Computes the month's invoices or, if the books hold the month, its corrections: none where nothing changed.
 * Throws BILLING_MISMATCH, CONFIG_INVALID.
 */
export function prepareIssue(
  request: IssueRequest,
  totals: PeriodTotals,
): { issue: Issue; warnings: string[] } {
  const { source, books } = request;
  const head = buildHead(request, totals);
  checkAccounts(request, head.month);

  const indexes = indexTotalsByName(request, totals);
  const billed = findLatestInvoices(books, head.month);
  const incentive = computeIncentive(request, head.terms, totals);
  const issue = { ...head, incentive: incentive?.whole ?? null };
  const run = { request, issue, ledger: buildLedger(books), updated: findUpdatedMembers(request) };

  const nextNumber = createNumbering(request, head.issueDate);
  const built = source.file.members.flatMap((member) => {
    const index = indexes.get(member.name) ?? -1;
    const part = {
      member,
      totals: totals.members[index],
      incentiveCents: incentive?.byMember[index] ?? 0,
      earlier: billed.get(accountKey(member)),
    };
    return buildInvoice(run, part, nextNumber) ?? [];
  });

  return {
    issue: { ...issue, invoices: built.map(({ invoice }) => invoice) },
    warnings: built.flatMap(({ invoice, problem }) =>
      problem === null ? [] : `"${invoice.recipient.name}" is left out of the SEPA files: ${problem}`,
    ),
  };
}
