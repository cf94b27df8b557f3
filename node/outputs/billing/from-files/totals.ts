/** Settles each rate period of a month, and adds up each member's metering points. */
import { createHash } from 'node:crypto';
import type { CommunitySource } from '../../../inputs/community/file/read.ts';
import { localTimeAt } from '../../../platform/time/local-time.ts';
import { sumBigints, sumBy } from '../../../platform/util/sums.ts';
import { type BillingTerms, listRatePeriods } from '../model/terms.ts';
import type { Energy, MemberTotals } from '../model/totals.ts';
import { isEmpty } from '../spans.ts';
import type { BilledMember, BilledMonth } from './checks.ts';
import { clipToDays } from './members.ts';
import { settleDays } from './settle.ts';

/** One metering point in the rate period that starts on `from`. All parts have the same kinds of items. */
type Part = ReturnType<typeof settleDays>['parts'][number] & { readonly from: string };

/** SHA-256 of the terms, the prices and every point's readings. */
function hashInputs(
  members: readonly BilledMember[],
  terms: BillingTerms,
  prices: readonly (number[] | null)[],
): string {
  const hash = createHash('sha256').update(JSON.stringify([terms, ...prices]));
  for (const { span, readings } of members) {
    for (const { importWh, exportWh, allocation } of readings.points) {
      const columns = [importWh, exportWh, ...Object.values(allocation ?? {})];
      hash.update(JSON.stringify([span.startMs, ...columns.map((column) => column.join())]));
    }
  }
  return hash.digest('hex');
}

const sumEnergy = (rows: readonly Energy[]): Energy => ({
  importWh: sumBy(rows, (row) => row.importWh),
  exportWh: sumBy(rows, (row) => row.exportWh),
  receivedWh: sumBy(rows, (row) => row.receivedWh),
  suppliedWh: sumBy(rows, (row) => row.suppliedWh),
});

function sumParts(
  { id, entry, span, meters, flows, readings }: BilledMember,
  parts: readonly Part[],
  timeZone: string,
): MemberTotals {
  const settled = parts.map((part) => part.settled);
  const days = settled.at(-1)!.days.map((_, day) => sumEnergy(settled.flatMap((row) => row.days[day] ?? [])));
  const isPriced = parts.every((part) => part.standAloneNanoEur !== null);
  return {
    name: entry.name,
    member: id,
    fromMs: span.startMs,
    untilMs: span.endMs,
    meters: [...new Set((meters ?? flows).map(({ meter }) => meter))].filter((meter) => meter !== ''),
    ...(meters && { meterDates: meters.filter(({ from, to }) => from ?? to) }),
    ...sumEnergy(settled),
    days: days.slice(localTimeAt(span.startMs, timeZone).day - 1),
    items: parts[0]!.items.flatMap((_, i) => parts.map(({ items, from }) => ({ ...items[i]!, from }))),
    standAloneNanoEur: isPriced ? sumBigints(parts, (part) => part.standAloneNanoEur!) : null,
    incentiveNanoEur: sumBigints(parts, (part) => part.incentiveNanoEur),
    estimate: readings.estimate,
    isAllocated: readings.points[0]!.allocation !== null,
  };
}

/** Every member must have at least one step. Throws as `wholesalePrices`. */
export function settleMonth(source: CommunitySource, terms: BillingTerms, billed: BilledMonth) {
  const { month, period, members } = billed;
  const results = listRatePeriods(terms, month).flatMap(({ from, to, ...rates }) => {
    const days = clipToDays(period, { from, to }, terms.timeZone);
    return isEmpty(days) ? [] : { from, ...settleDays(source, { ...terms, ...rates }, days, billed) };
  });

  const byMember = members.map((): Part[] => []);
  for (const { from, parts } of results)
    for (const part of parts) byMember[part.owner]!.push({ ...part, from });

  const prices = results.map(({ wholesale }) => wholesale);
  return {
    root: hashInputs(members, terms, prices),
    totals: members.map((member, i) => sumParts(member, byMember[i]!, terms.timeZone)),
    settled: byMember.map((parts) => parts.map(({ settled }) => settled)),
    notices: [...new Set(results.flatMap(({ notices }) => notices))],
  };
}
