/** How an issue differs from the last close. No list of mistakes is complete, but most of them change something. */
import { accountKey } from '../../../inputs/community/file/billing-schema.ts';
import { addMonths } from '../../../platform/util/time.ts';
import { listIssues } from '../books/journal.ts';
import { buildLedger, ensureAccount } from '../books/ledger.ts';
import { findLatestInvoices, type IssueRequest } from '../invoices/issue.ts';
import { type Issue, isCancellation } from '../model/invoice.ts';
import { type Change, type Comparison, labelChanges } from './comparison.ts';
import { reviewAccount, reviewCharges, reviewMembership, reviewMeters } from './details.ts';
import { createEnergyReview } from './energy.ts';
import { reviewSupplyVat, reviewTerms } from './terms.ts';

interface ReviewLine {
  /** Id and name; null for the community as a whole. */
  readonly member: string | null;
  readonly name: string | null;
  readonly changes: readonly Change[];
}

export interface Review {
  /** The month before or, in a revision, the month itself. Null in new books. */
  readonly comparedWith: string | null;
  readonly lines: readonly ReviewLine[];
}

/** A member without a new document takes part with its latest one, so that the others can be compared with it. */
function listComparisons({ source, books }: IssueRequest, issue: Issue, lastMonth: string): Comparison[] {
  const ledger = buildLedger(books);
  const closed = findLatestInvoices(books, lastMonth);
  const issued = new Map(issue.invoices.map((invoice) => [invoice.account, invoice]));

  return source.file.members.flatMap((member) => {
    const key = accountKey(member);
    const history = ensureAccount(ledger, key).documents.map(({ invoice }) => invoice);
    const invoice = issued.get(key) ?? closed.get(key) ?? history.at(-1);
    const last = closed.get(key);
    return invoice
      ? { member, invoice, last: last && !isCancellation(last) ? last : undefined, history }
      : [];
  });
}

/** The members of the month before who get no invoice, although their last one was no final bill. */
function listDropped({ books }: IssueRequest, issue: Issue, lastMonth: string): ReviewLine[] {
  if (issue.revision > 1) return [];

  const issued = new Set(issue.invoices.map(({ account }) => account));
  return [...findLatestInvoices(books, lastMonth).values()]
    .filter((last) => !issued.has(last.account) && !last.isFinal && !isCancellation(last))
    .map(({ member, recipient }) => ({
      member,
      name: recipient.name,
      changes: labelChanges('membership', ['is no longer billed']),
    }));
}

/** `issue` is not in the books yet. */
export function reviewIssue(request: IssueRequest, issue: Issue): Review {
  const { source, books } = request;
  const lastMonth = issue.revision > 1 ? issue.month : addMonths(issue.month, -1);
  const last = listIssues(books, lastMonth).at(-1);

  const all = listComparisons(request, issue, lastMonth);
  const reviewEnergy = createEnergyReview(all);
  const members = all
    .filter(({ invoice }) => issue.invoices.includes(invoice))
    .map((own) => {
      const others = all.filter((other) => other !== own);
      const meters = reviewMeters(own, others);
      // Another meter explains another level.
      const energy = reviewEnergy(own).map((change) => ({ ...change, isDoubt: meters.length === 0 }));
      const changes = [
        ...(last ? [...reviewMembership(own), ...reviewSupplyVat(own, issue, last)] : []),
        ...reviewAccount(own, others),
        ...meters,
        ...energy,
        ...reviewCharges(own),
      ];
      return { member: own.invoice.member, name: own.member.name, changes };
    });

  const terms =
    last && members.length > 0 ? reviewTerms(source.file, issue, last, listIssues(books).at(-1)!) : [];
  const lines = [
    { member: null, name: null, changes: terms },
    ...members,
    ...listDropped(request, issue, lastMonth),
  ];
  return { comparedWith: last?.month ?? null, lines: lines.filter(({ changes }) => changes.length > 0) };
}

export const hasDoubts = ({ lines }: Review): boolean =>
  lines.some(({ changes }) => changes.some(({ isDoubt }) => isDoubt));

export const formatReviewLine = ({ name, changes }: ReviewLine): string =>
  `${name === null ? '' : `"${name}": `}${changes.map(({ text }) => text).join('; ')}`;
