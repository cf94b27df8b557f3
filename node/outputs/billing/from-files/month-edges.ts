/** Checks a month against the closed months beside it, so that a register's energy is billed once. */
import { addMonths } from '../../../platform/util/time.ts';
import { withKwh } from '../../reports/format.ts';
import { listIssues } from '../books/journal.ts';
import { type IssueRequest, prepareIssue } from '../invoices/issue.ts';
import type { ClosingReading, MonthData } from '../model/totals.ts';
import { isOfEarlierCalculation } from './calculation.ts';
import type { BilledMonth } from './checks.ts';
import { listClosingReadings, listEarlierGaps, listMismatches, type Mismatch } from './closing-readings.ts';
import { tryReading } from './earlier-months.ts';
import type { Estimate } from './readings.ts';

export interface MonthEdges {
  readonly errors: readonly string[];
  readonly warnings: readonly string[];
}

/** Calculates a closed month again, from the files that are at hand now. */
type Recalculate = (
  request: IssueRequest,
  month: string,
  estimate: Estimate,
) => MonthData & { edges: MonthEdges };

const formatRevision = (month: string, flag: string): string =>
  `billing close --month ${month} --revise${flag} --estimate similar-days`;

function describeMismatch({ subject, meter, unbilledWh }: Mismatch, previous: string, flag: string): string {
  const entry = JSON.stringify({ meter, replacedOn: 'YYYY-MM-DD' });
  const difference = `${withKwh(Math.abs(unbilledWh))} ${unbilledWh > 0 ? 'more' : 'less'}`;
  return `${subject} counted ${difference} than was billed up to the end of ${previous}; with the downloads of both months in one folder (--readings), run "${formatRevision(previous, flag)}" first. Only if the meter was replaced, append ${entry} to "meterChoices", with that day`;
}

/** A revision that changes no amount is not recorded, so it cannot be demanded. */
function demandRevision(
  { source, books, nowMs }: IssueRequest,
  previous: string,
  mismatches: readonly Mismatch[],
  flag: string,
  recalculate: Recalculate,
): readonly string[] {
  const request = { source, books, nowMs };
  const demands = mismatches.map((mismatch) => describeMismatch(mismatch, previous, flag));

  // Without its files a month counts as zero, which is no change for a meter that was billed as idle.
  if (!mismatches.every(({ isAtHand }) => isAtHand)) return demands;

  for (const estimate of ['similar-days', 'zero'] as const) {
    // The revision itself will say what is wrong with that month's files.
    const data = tryReading(() => recalculate(request, previous, estimate));
    if (data === undefined) break;

    // A long outage began in a month before that one, which must be revised first.
    if (data.edges.errors.length > 0) return data.edges.errors;
    if (data.errors.length === 0 && prepareIssue(request, data.totals).issue.invoices.length === 0) return [];
  }
  return demands;
}

function warnOfNextMonth(request: IssueRequest, month: string, closing: readonly ClosingReading[]): string[] {
  const next = addMonths(month, 1);
  const recorded = listIssues(request.books, month).at(-1)?.closingReadings;
  if (recorded === undefined || listIssues(request.books, next).length === 0) return [];

  const differs = (a: ClosingReading, b: ClosingReading) =>
    a.register === b.register && (a.readingWh !== b.readingWh || a.laterWh !== b.laterWh);
  if (!closing.some((own) => recorded.some((other) => differs(own, other)))) return [];

  return [
    `a register now ends ${month} at another reading, from which ${next} was billed; revise ${next} too`,
  ];
}

export function checkEdges(
  request: IssueRequest,
  billed: BilledMonth,
  recalculate: Recalculate,
): MonthEdges & { closingReadings: ClosingReading[] } {
  const { month } = billed;
  const previous = addMonths(month, -1);
  const closed = listIssues(request.books, previous).at(-1);
  const recorded = closed?.closingReadings ?? [];
  const closingReadings = listClosingReadings(billed, recorded);

  // Earlier releases kept no readings. Their months need a recalculation only for energy that this month hands to them.
  const isUnrecorded = closed !== undefined && closed.closingReadings === undefined;
  const gaps = isUnrecorded ? listEarlierGaps(billed) : [];
  const unbilled = gaps.filter(({ isMoved }) => !isMoved);
  const mismatches = isUnrecorded ? gaps.filter(({ isMoved }) => isMoved) : listMismatches(billed, recorded);
  const flag = isOfEarlierCalculation(request, previous) ? ' --recalculate' : '';

  return {
    closingReadings,
    errors: mismatches.length === 0 ? [] : demandRevision(request, previous, mismatches, flag, recalculate),
    warnings: [
      ...unbilled.map(
        ({ subject, unbilledWh }) =>
          `${subject} counted ${withKwh(unbilledWh)} in a gap at the end of ${previous}, which an earlier release closed; "${formatRevision(previous, flag)}" bills that total`,
      ),
      ...warnOfNextMonth(request, month, closingReadings),
    ],
  };
}
