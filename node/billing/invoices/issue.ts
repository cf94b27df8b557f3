/** Turns a month's totals, the billing terms and the books into numbered invoices. Writes nothing. */
import { isDeepStrictEqual } from 'node:util';
import { accountKey } from '../../community/file/billing-schema.ts';
import type { MemberSection } from '../../community/file/member-schema.ts';
import type { CommunitySource } from '../../community/file/read.ts';
import { percentToBps } from '../../tariffs/bands.ts';
import { localDateAt } from '../../time/local-time.ts';
import { WattmeshError } from '../../util/errors.ts';
import { centsText } from '../cents.ts';
import { addDays, daysBetween, daysOfMonth } from '../period.ts';
import { type Account, accountsOf, applyPayment, balanceCents, emptyAccount } from './accounts.ts';
import { grossCents, type Invoice, type Issue, sumOf } from './invoice.ts';
import { type Books, issuesOf } from './journal.ts';
import { deductionsOf, divideIncentive, linesOf, savingOf } from './lines.ts';
import { issuerOf, paymentMethod, recipientOf } from './parties.ts';
import { type BillingTerms, billingTermsOf, requireBillable } from './terms.ts';
import type { MemberTotals, PeriodTotals } from './totals.ts';

/** The inputs for pricing a month, apart from its settlement. */
export interface MonthPricing {
  readonly terms: BillingTerms;
  /** The VAT that members charge on their supply. */
  readonly supplyVat: readonly Pick<Invoice, 'account' | 'supplyVatBps'>[];
}

export interface IssueRequest {
  readonly source: CommunitySource;
  readonly books: Books;
  readonly nowMs: number;
  /** A revision uses the community file's present terms instead of those of the month's last issue. */
  readonly reprice?: boolean;
  /** For a co-signer, who has no books: the month's own terms. */
  readonly pricing?: MonthPricing;
}

export function termsOfMonth({ source, books, reprice, pricing }: IssueRequest, month: string): BillingTerms {
  const kept = reprice ? undefined : (pricing ?? issuesOf(books, month).at(-1))?.terms;
  if (kept !== undefined) return kept;
  requireBillable(source);
  return billingTermsOf(source.file);
}

/** Each account's latest document of a month. */
export const latestInvoices = (books: Books, month: string): Map<string, Invoice> =>
  new Map(
    issuesOf(books, month).flatMap(({ invoices }) => invoices.map((invoice) => [invoice.account, invoice])),
  );

/** A renamed or deleted member would lose its balance, or be billed twice for a revised month. */
function checkAccounts({ source, books }: IssueRequest, accounts: Map<string, Account>, month: string): void {
  const listed = new Set(source.file.members.map(accountKey));
  const billed = latestInvoices(books, month);
  for (const [key, account] of accounts) {
    if (listed.has(key) || (balanceCents(account) === 0 && !billed.has(key))) continue;
    const reason = billed.has(key)
      ? `an invoice for ${month}`
      : `a balance of ${centsText(balanceCents(account))}`;
    throw new WattmeshError({
      code: 'BILLING_MISMATCH',
      message: `"${key}" has ${reason} in ${books.dir}, but is not in ${source.path}`,
      remedy: `keep a former member in the file with left: "YYYY-MM-DD"; give a renamed one account: ${JSON.stringify(key)}`,
    });
  }
}

/** The part of an invoice that describes the month. */
function contentOf(
  totals: MemberTotals,
  member: MemberSection,
  head: Issue,
  own: { supplyVatBps: number; incentiveCents: number },
) {
  const { terms, month } = head;
  const [from, to] = [
    localDateAt(totals.fromMs, terms.timeZone),
    localDateAt(totals.untilMs - 1, terms.timeZone),
  ];
  const lines = linesOf(totals, terms, {
    ...own,
    days: daysBetween(from, to) + 1,
    monthDays: daysOfMonth(month),
  });
  const { importWh, exportWh, receivedWh, suppliedWh, estimate, isAllocated = false } = totals;
  return {
    member: totals.member,
    meters: totals.meters ?? [member.meter ?? []].flat(),
    from,
    to,
    importWh,
    exportWh,
    receivedWh,
    suppliedWh,
    lines,
    supplyVatBps: own.supplyVatBps,
    saving: savingOf(totals, terms, lines),
    estimate,
    isAllocated,
    days: totals.days.map((day) => [day.importWh, day.receivedWh, day.exportWh, day.suppliedWh] as const),
  };
}
type Content = Pick<Invoice, keyof ReturnType<typeof contentOf>>;

/** For a member who was invoiced but, by the revised dates, was not a member in that month. */
function cancelled({ member, meters, from, to, supplyVatBps }: Invoice): Content {
  const energy = { importWh: 0, exportWh: 0, receivedWh: 0, suppliedWh: 0 };
  return {
    member,
    meters,
    from,
    to,
    supplyVatBps,
    ...energy,
    lines: [],
    saving: null,
    estimate: null,
    isAllocated: false,
    days: [],
  };
}

/** A revision issues a document only where an amount or the recipient changes. */
function isUnchanged(earlier: Invoice, content: Content, member: MemberSection): boolean {
  const amounts = ({ lines }: Content) =>
    lines
      .filter(({ netCents }) => netCents !== 0)
      .map(({ kind, netCents, vatCents }) => [kind, netCents, vatCents]);
  return (
    isDeepStrictEqual(amounts(earlier), amounts(content)) &&
    isDeepStrictEqual({ ...earlier.recipient, iban: null }, { ...recipientOf(member), iban: null })
  );
}

function balancesOf(content: Content, earlier: Invoice | undefined, account: Account) {
  const deductions = deductionsOf(earlier?.lines ?? []);
  const totalCents = grossCents([...content.lines, ...deductions]);
  const { invoicedCents, payments, pending } = account;
  const dueCents = balanceCents(account) - sumOf(pending, ({ cents }) => cents) + totalCents;
  return {
    corrects: earlier?.number ?? null,
    deductions,
    totalCents,
    previousCents: invoicedCents,
    payments,
    pending,
    dueCents,
  };
}

function headOf(request: IssueRequest, { month, root }: PeriodTotals): Issue {
  const { source, books, nowMs } = request;
  const { name, timeZone, billing: { dueDays = 14, note = '' } = {} } = source.file;
  const issueDate = localDateAt(nowMs, timeZone);
  return {
    kind: 'issue',
    month,
    revision: issuesOf(books, month).length + 1,
    root,
    community: name,
    issuer: issuerOf(source),
    issuedAtMs: nowMs,
    issueDate,
    dueDate: addDays(issueDate, dueDays),
    note,
    terms: termsOfMonth(request, month),
    incentive: null,
    invoices: [],
  };
}

/** Returns the next free number of the year of issue with each call. */
function numbering(books: Books, issueDate: string): () => string {
  const year = issueDate.slice(0, 4);
  let count = sumOf(issuesOf(books), (issue) =>
    issue.issueDate.startsWith(year) ? issue.invoices.length : 0,
  );
  return () => `${year}-${String(++count).padStart(5, '0')}`;
}

function totalsByName({ source }: IssueRequest, { members }: PeriodTotals): Map<string, number> {
  const names = new Set(source.file.members.map(({ name }) => name));
  const unknownMember = members.find(({ name }) => !names.has(name));
  if (unknownMember === undefined) return new Map(members.map(({ name }, index) => [name, index]));
  throw source.fail(
    ['members'],
    `has no entry for "${unknownMember.name}" (${unknownMember.member})`,
    'add one with this name',
  );
}

/**
 * The month's invoices or, if the books hold the month, its corrections: none where nothing changed.
 * Throws BILLING_MISMATCH, CONFIG_INVALID.
 */
export function prepareIssue(
  request: IssueRequest,
  totals: PeriodTotals,
): { issue: Issue; warnings: string[] } {
  const { source, books, reprice, pricing } = request;
  const { billing = {}, members } = source.file;
  const head = headOf(request, totals);
  const { month, terms, issuer, issueDate } = head;
  const { accounts, bookedIds } = accountsOf(books);
  checkAccounts(request, accounts, month);
  const [indexes, billed] = [totalsByName(request, totals), latestInvoices(books, month)];
  const paid = billing.incentive?.paid?.[month];
  const incentive =
    terms.incentiveKeptBps === null
      ? null
      : divideIncentive(
          totals.members,
          terms.incentiveKeptBps,
          paid === undefined ? undefined : Math.round(paid * 100),
        );
  const nextNumber = numbering(books, issueDate);
  const warnings: string[] = [];
  const invoices = members.flatMap((member): Invoice[] => {
    const key = accountKey(member);
    const [index = -1, earlier] = [indexes.get(member.name), billed.get(key)];
    const own = totals.members[index];
    const priced = earlier ?? pricing?.supplyVat.find(({ account }) => account === key);
    const supplyVatBps = priced && !reprice ? priced.supplyVatBps : percentToBps(member.vatPercent);
    const content = own
      ? contentOf(own, member, head, { supplyVatBps, incentiveCents: incentive?.byMember[index] ?? 0 })
      : earlier && cancelled(earlier);
    if (content === undefined || (earlier && isUnchanged(earlier, content, member))) return [];
    const account = accounts.get(key) ?? emptyAccount();
    if (account.last === null) account.invoicedCents = own?.openingCents ?? 0;
    for (const payment of own?.payments ?? []) if (!bookedIds.has(payment.id)) applyPayment(account, payment);
    const balances = balancesOf(content, earlier, account);
    const { settledBy, problem } = paymentMethod(member, balances.dueCents, {
      issuer,
      issueDate,
      currency: terms.currency,
    });
    if (problem !== null) warnings.push(`"${member.name}" is left out of the SEPA files: ${problem}`);
    return [
      {
        number: nextNumber(),
        account: key,
        recipient: recipientOf(member),
        language: member.language ?? billing.language ?? 'en',
        isFinal: member.left?.startsWith(month) ?? false,
        ...content,
        ...balances,
        settledBy,
        mandate: settledBy === 'debit' ? member.mandate! : null,
      },
    ];
  });
  return { issue: { ...head, incentive: incentive?.whole ?? null, invoices }, warnings };
}
