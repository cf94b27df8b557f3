/** A year of the books: documents by their day of issue, and money by the day on which it moved. */

import { accountKey } from '../../../inputs/community/file/billing-schema.ts';
import { sumBy } from '../../../platform/util/sums.ts';
import type { Account, IssuedDocument } from '../books/account.ts';
import { assignMemberIds } from '../books/identity.ts';
import type { Community } from '../books/journal.ts';
import { buildLedger, isFromChain, type Ledger } from '../books/ledger.ts';
import type { Booking } from '../books/records.ts';
import { sumCents } from '../cents.ts';
import type { InvoiceLine } from '../model/invoice.ts';
import { isSaleLine } from '../model/vat.ts';
import { listWriteOffParts } from './write-offs.ts';

/** Money that the community passes on, and sells or buys nothing for. */
const PASSED_ON: readonly InvoiceLine['kind'][] = [
  'incentive',
  'rewards',
  'penalties',
  'import-levy',
  'export-levy',
  'shared-reward',
  'earlier',
];

/** What a document adds to the member's debt for one kind of item and VAT rate. */
export interface Amount extends Pick<InvoiceLine, 'kind' | 'vatBps' | 'netCents' | 'vatCents'> {
  /** From the community's side. */
  readonly direction: 'sale' | 'purchase' | 'other';
}

function toAmount(line: InvoiceLine, sign: number): Amount {
  const { kind, vatBps, netCents, vatCents } = line;
  const direction = PASSED_ON.includes(kind) ? 'other' : isSaleLine(line) ? 'purchase' : 'sale';
  return { kind, direction, vatBps, netCents: sign * netCents, vatCents: sign * vatCents };
}

/** A correction prints the whole month again, but books only its difference from the corrected document. */
function listAmounts({ documents }: Ledger, { invoice: { lines, corrects } }: IssuedDocument): Amount[] {
  const corrected = corrects === null ? [] : documents.get(corrects)!.invoice.lines;
  const parts = [...lines.map((line) => toAmount(line, 1)), ...corrected.map((line) => toAmount(line, -1))];

  return [...Map.groupBy(parts, ({ kind, direction, vatBps }) => `${kind} ${direction} ${vatBps}`).values()]
    .map((own) => ({
      ...own[0]!,
      netCents: sumBy(own, ({ netCents }) => netCents),
      vatCents: sumBy(own, ({ vatCents }) => vatCents),
    }))
    .filter(({ netCents, vatCents }) => netCents !== 0 || vatCents !== 0);
}

/** A payment that was booked by hand or on a chain moved on the day of the bank entry that shows it. */
function dateByBank({ entries }: Ledger, payment: Booking): Booking {
  const entry = entries.get(payment.entry ?? '');
  if (isFromChain(entry)) return { ...payment, source: 'chain', entry: null };
  return { ...payment, date: (entry ?? payment).date };
}

/** A balance from before the books enters them with the first document, and a correction of it with its own. */
function listTakenOver({ documents }: Account): { date: string; cents: number }[] {
  let statedCents = 0;
  return documents.flatMap(({ issue: { issueDate: date }, invoice }, i) => {
    if (i > 0 && invoice.openingCents === undefined) return [];

    const cents = i === 0 ? invoice.previousCents : invoice.openingCents! - statedCents;
    statedCents = invoice.openingCents ?? 0;
    return { date, cents };
  });
}

/** `year` has four digits. */
export function collectYear(request: Community, year: string) {
  const { file } = request.source;
  const ledger = buildLedger(request.books);
  const ids = assignMemberIds(request);
  const names = new Map(file.members.map((member) => [accountKey(member), member.name]));
  const within = <T extends { date: string }>(rows: Iterable<T>): T[] =>
    [...rows].filter(({ date }) => date.startsWith(year)).sort((a, b) => a.date.localeCompare(b.date));

  const members = [...ledger.accounts].map(([account, state]) => {
    const { documents, payments: booked, writeOffs } = state;
    const payments = booked.map((payment) => dateByBank(ledger, payment));
    const invoiced = documents.map(({ issue, invoice }) => ({
      date: issue.issueDate,
      cents: invoice.totalCents,
    }));
    const takenOver = listTakenOver(state);
    const moves = [
      ...takenOver,
      ...invoiced,
      ...[...payments, ...writeOffs].map(({ date, cents }) => ({ date, cents: -cents })),
    ];
    const before = sumCents(moves.filter(({ date }) => date < year));
    return {
      account,
      id: ids.get(account)!,
      name: names.get(account) ?? documents.at(-1)?.invoice.recipient.name ?? account,
      isActive: before !== 0 || within(moves).length > 0,
      openingCents: before,
      takenOverCents: sumCents(within(takenOver)),
      invoicedCents: sumCents(within(invoiced)),
      paidCents: sumCents(within(payments)),
      writeOffs: within(writeOffs),
      closingCents: before + sumCents(within(moves)),
    };
  });
  const byAccount = new Map(members.map((member) => [member.account, member]));

  const documents = [...ledger.documents.values()].map((document) => ({
    ...document,
    date: document.issue.issueDate,
  }));
  const payments = [...ledger.payments.values()].map((payment) => dateByBank(ledger, payment));
  const writtenOff = members.flatMap((member) =>
    member.writeOffs.flatMap((booking) => {
      const parts = listWriteOffParts(ledger.accounts.get(member.account)!, booking);
      return parts.map((part) => ({ ...booking, ...part, member }));
    }),
  );

  return {
    year,
    community: file.name,
    currency: documents[0]?.issue.terms.currency ?? file.currency,
    members: members.filter(({ isActive }) => isActive).sort((a, b) => a.id.localeCompare(b.id)),
    documents: within(documents).map((document) => ({
      ...document,
      member: byAccount.get(document.invoice.account)!,
      amounts: listAmounts(ledger, document),
    })),
    payments: within(payments).map((payment) => ({ ...payment, member: byAccount.get(payment.account)! })),
    writtenOff: within(writtenOff),
    entries: within(ledger.entries.values()).filter((entry) => !isFromChain(entry)),
    /** Documents for this year's months that a later year issued. */
    issuedLater: documents.filter(({ issue, date }) => issue.month.startsWith(year) && !date.startsWith(year))
      .length,
  };
}
export type Year = ReturnType<typeof collectYear>;

/** Purchases and their VAT are positive, as in a VAT return. */
export const sumAmounts = (
  amounts: readonly Amount[],
  direction: Amount['direction'],
  key: 'netCents' | 'vatCents',
): number =>
  sumBy(
    amounts.filter((amount) => amount.direction === direction),
    (amount) => (direction === 'purchase' ? -amount[key] : amount[key]),
  );
