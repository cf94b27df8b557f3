/** What a document says about its month, and how a correction relates to earlier documents. */
import { isDeepStrictEqual } from 'node:util';
import { accountKey, metersIn } from '../../../inputs/community/file/billing-schema.ts';
import type { MemberSection } from '../../../inputs/community/file/member-schema.ts';
import { localDateAt } from '../../../platform/time/local-time.ts';
import type { IssuedDocument } from '../books/account.ts';
import { readRecipient } from '../books/parties.ts';
import {
  type Invoice,
  type InvoiceLine,
  type Issue,
  type Issuer,
  isCancellation,
  type Party,
} from '../model/invoice.ts';
import { type MemberTotals, pickEnergy } from '../model/totals.ts';
import { buildLines, computeSaving } from './lines.ts';

/** The part of an invoice that describes the month. */
export function buildContent(
  totals: MemberTotals,
  member: MemberSection,
  head: Issue,
  own: { supplyVatBps: number; incentiveCents: number; charges: readonly InvoiceLine[] },
) {
  const { terms, month } = head;
  const from = localDateAt(totals.fromMs, terms.timeZone);
  const to = localDateAt(totals.untilMs - 1, terms.timeZone);

  const lines = [
    ...buildLines(totals, terms, { ...own, account: accountKey(member), from, to }),
    ...own.charges,
  ];

  const { estimate, isAllocated = false } = totals;
  return {
    member: totals.member,
    meters: totals.meters ?? metersIn(member, month),
    ...(totals.meterDates && { meterDates: totals.meterDates }),
    from,
    to,
    ...pickEnergy(totals),
    lines,
    supplyVatBps: own.supplyVatBps,
    saving: computeSaving(totals, terms, lines),
    estimate,
    isAllocated,
    days: totals.days.map((day) => [day.importWh, day.receivedWh, day.exportWh, day.suppliedWh] as const),
  };
}
export type Content = Pick<Invoice, keyof ReturnType<typeof buildContent>>;

/** For a member who was invoiced but, by the revised dates, was not a member in that month. */
export function buildCancellation({ member, meters, from, to, supplyVatBps }: Invoice): Content {
  const energy = { importWh: 0, exportWh: 0, receivedWh: 0, suppliedWh: 0 };
  const unbilled = { lines: [], saving: null, estimate: null, isAllocated: false, days: [] };
  return { member, meters, from, to, supplyVatBps, ...energy, ...unbilled };
}

export function isAddressedTo({ recipient }: Invoice, member: MemberSection): boolean {
  const listPrinted = ({ name, company, address, vatId }: Party) => [name, company, address, vatId];
  return isDeepStrictEqual(listPrinted(recipient), listPrinted(readRecipient(member)));
}

/** Whether the amounts and the billed days are those of the earlier document. */
export function isUnchanged(earlier: Invoice, content: Content): boolean {
  const listStated = ({ lines, from, to }: Content) => [
    from,
    to,
    lines
      .filter(({ netCents }) => netCents !== 0)
      .map(({ kind, text, netCents, vatCents }) => [kind, text, netCents, vatCents]),
  ];

  return (
    isDeepStrictEqual(listStated(earlier), listStated(content)) &&
    isCancellation(earlier) === isCancellation(content)
  );
}

const ISSUER_DETAILS = ['name', 'address', 'vatId', 'iban', 'creditorId'] as const;

/** The details that the issuer has now, and that differ from those on an earlier document. */
export const listIssuerChanges = (earlier: Issuer, present: Issuer) =>
  ISSUER_DETAILS.filter((key) => present[key]?.length && !isDeepStrictEqual(earlier[key], present[key]));

/** The details that a document with VAT must state, that it lacked, and that the issuer has now. */
export function listIssuerAdditions({ issue, invoice }: IssuedDocument, present: Issuer) {
  if (invoice.lines.every(({ vatCents }) => vatCents === 0)) return [];
  return (['address', 'vatId'] as const).filter((key) => !issue.issuer[key]?.length && present[key]?.length);
}
