/** Who is billed in a month, for which days and with which meters. */

import { isDeepStrictEqual } from 'node:util';
import {
  accountKey,
  bareMeterKey,
  findMeterDates,
  type MeterDates,
  metersIn,
} from '../../../inputs/community/file/billing-schema.ts';
import type { Warn } from '../../../inputs/community/file/measurements.ts';
import type { MemberSection } from '../../../inputs/community/file/member-schema.ts';
import type { Period } from '../../../inputs/meter-exports/series.ts';
import { localDayStartUtcMs, nextDate } from '../../../platform/time/local-time.ts';
import { addMonths } from '../../../platform/util/time.ts';
import { assignMemberIds } from '../books/identity.ts';
import { listInvoices, listIssues } from '../books/journal.ts';
import { formatUpdateOption } from '../books/references.ts';
import { findLatestInvoices, findUpdatedMembers, type IssueRequest } from '../invoices/issue.ts';
import type { Invoice } from '../model/invoice.ts';
import { isEmpty } from '../spans.ts';

export interface MonthMember {
  /** Position in the community file. */
  readonly index: number;
  readonly id: string;
  readonly entry: MemberSection;
  /** The membership within the month. */
  readonly span: Period;
  /** With the dates that lie in the month. Null: the member names none, and its name finds its download. */
  readonly meters: readonly MeterDates[] | null;
  /** In a revision: the document whose meters the member keeps. */
  readonly kept: Invoice | undefined;
  /** The directions that count as missing data if no download has them. */
  readonly expects: { readonly import: boolean; readonly export: boolean };
  /** The option that makes a revision take this member from the file. */
  formatUpdate(): string;
}

/** The part of a period from one local day to another, inclusive. It may be empty. */
export function clipToDays(
  { startMs, endMs }: Period,
  { from, to }: Omit<MeterDates, 'meter'>,
  timeZone: string,
): Period {
  return {
    startMs: from === undefined ? startMs : Math.max(startMs, localDayStartUtcMs(from, timeZone)),
    endMs: to === undefined ? endMs : Math.min(endMs, localDayStartUtcMs(nextDate(to), timeZone)),
  };
}

function listMeters(entry: Pick<MemberSection, 'meter' | 'meterDates'>, month: string): MeterDates[] | null {
  if (entry.meter === undefined) return null;
  return metersIn(entry, month).map((meter) => {
    const { from, to } = findMeterDates(entry, meter) ?? {};
    return {
      meter,
      ...(from !== undefined && from > `${month}-01` && { from }),
      ...(to !== undefined && nextDate(to).startsWith(month) && { to }),
    };
  });
}

function billedMeters({ meters, meterDates }: Invoice, month: string): MeterDates[] | null {
  if (meters.length === 0 && meterDates === undefined) return null;
  return listMeters({ meter: [...meters], meterDates: [...(meterDates ?? [])] }, month);
}

const meterSet = (meters: readonly MeterDates[] | null) =>
  new Set(meters?.map(({ meter, from, to }) => `${bareMeterKey(meter)} ${from} ${to}`));

function expectedFlows(
  entry: MemberSection,
  month: string,
  last: Invoice | undefined,
): MonthMember['expects'] {
  const held = metersIn(entry, month);
  const others = [entry.meter ?? []]
    .flat()
    .filter((id) => !held.includes(id))
    .map(bareMeterKey);

  // A direction may belong to a meter that has ended or not yet started.
  const holdsAll = others.length === 0;
  const hasExported =
    last !== undefined && last.exportWh > 0 && !last.meters.some((id) => others.includes(bareMeterKey(id)));
  return {
    import: holdsAll && Boolean(entry.import ?? entry.load),
    export: hasExported || (holdsAll && Boolean(entry.export ?? entry.pv?.file)),
  };
}

/** The order decides who gets an odd Wh, so sorting a spreadsheet must not change that of a closed month. */
function orderMembers({ source, books }: IssueRequest, month: string): [number, MemberSection][] {
  const members = [...source.file.members.entries()];
  if (source.membersPath === undefined) return members;

  const billed = listInvoices(books, month).map(({ account }) => account);
  const ranks = new Map([...new Set(billed)].map((account, rank) => [account, rank]));
  const findRank = (member: MemberSection) => ranks.get(accountKey(member)) ?? ranks.size;
  return members.sort(([, a], [, b]) => findRank(a) - findRank(b));
}

/** A closed month keeps its members and their meters, unless `joined`, `left` or `--update` says otherwise. */
export function selectMembers(
  request: IssueRequest,
  { month, period, timeZone }: { month: string; period: Period; timeZone: string },
  warn: Warn,
): MonthMember[] {
  const { books } = request;
  const closed = findLatestInvoices(books, month);
  const before = findLatestInvoices(books, addMonths(month, -1));
  const ids = assignMemberIds(request);
  const updated = findUpdatedMembers(request);
  const earlierIssues = listIssues(books).filter((issue) => issue.month < month);
  const earlier = new Set(earlierIssues.flatMap(({ invoices }) => invoices.map(({ account }) => account)));

  return orderMembers(request, month).flatMap(([index, entry]): MonthMember[] => {
    const { name, joined, left } = entry;
    const span = clipToDays(period, { from: joined, to: left }, timeZone);
    if (isEmpty(span)) return [];

    const key = accountKey(entry);
    const isFrozen = closed.size > 0 && !updated.includes(entry);
    const kept = isFrozen ? closed.get(key) : undefined;
    const formatUpdate = () => formatUpdateOption(request, entry);
    const isMember = joined !== undefined || left?.startsWith(month) || earlier.has(key);
    if (isFrozen && !kept && !isMember) {
      warn(
        `"${name}" has no invoice for ${month} and is left out; set "joined", or bill it with ${formatUpdate()}`,
      );
      return [];
    }

    const member = { index, id: ids.get(key)!, entry, span, kept, formatUpdate };
    const listed = listMeters(entry, month);
    if (!kept) {
      const last = closed.size > 0 ? closed.get(key) : before.get(key);
      const isReplaced =
        closed.size > 0 &&
        listed &&
        last?.meters.some((id) => !listed.some(({ meter }) => bareMeterKey(meter) === bareMeterKey(id)));
      const expects = expectedFlows(entry, month, isReplaced ? undefined : last);
      return [{ ...member, meters: listed, expects }];
    }

    const meters = billedMeters(kept, month);
    if (listed !== null && !isDeepStrictEqual(meterSet(listed), meterSet(meters)))
      warn(`"${name}" keeps its meters of ${month}; ${formatUpdate()} applies the file's`);
    return [{ ...member, meters, expects: { import: kept.importWh > 0, export: kept.exportWh > 0 } }];
  });
}
