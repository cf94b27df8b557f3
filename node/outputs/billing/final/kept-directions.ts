/**
 * Checks the booked energy that new files leave in place. They replace values only in a direction for which they have
 * some, because another meter may measure the other.
 */
import { DIRECTIONS } from '../../../chain/accounting/official-readings.ts';
import { findDigitWh } from '../../../inputs/meter-exports/repetitions.ts';
import { joinPeriods, overlaps } from '../../../inputs/meter-exports/series.ts';
import { sum, sumBy } from '../../../platform/util/sums.ts';
import { DAY_MS, HOUR_MS } from '../../../platform/util/time.ts';
import { withKwh } from '../../reports/format.ts';
import type { Official } from '../official-meters.ts';
import { startOfStep } from './chain-month.ts';
import { bookedRecord } from './settle-month.ts';
import type { MonthSettlement } from './settlement.ts';

/** A later download of the same meter may have corrected this much of its energy. */
const MAX_CORRECTED_PERCENT = 5;
/** In fewer hours, two flows may be equal by chance, such as import and export at dusk. */
const MIN_MOVED_HOURS = 6;
const MIN_MOVED_SHARE = 0.2;
/** So may values of fewer units of the last digit, such as the noise of a battery's control. */
const MIN_MOVED_DIGITS = 4;

const isCorrection = (differenceWh: number, wholeWh: number): boolean =>
  100 * differenceWh <= MAX_CORRECTED_PERCENT * wholeWh;

/** The only way to take back booked values that no file replaces. */
export const adviseFreshStart = (month: string): string =>
  `move billing/final/${month} away, then give all of that month's files, including any --prices, with --month ${month} --recalculate --supersede`;

/** The difference from `other`, in the groups of `size` steps in which `kept` has energy. */
function sumDifferences(kept: readonly number[], other: readonly number[], size: number): number {
  const groups = Map.groupBy(kept.keys(), (i) => Math.floor(i / size));

  return sumBy([...groups.values()], (steps) => {
    const keptWh = sumBy(steps, (i) => kept[i]!);
    return keptWh === 0 ? 0 : Math.abs(keptWh - sumBy(steps, (i) => other[i]!));
  });
}

/** Whether `other` holds the energy of `kept` again. A long interval is divided differently in each direction. */
export function isRepeatedIn(kept: readonly number[], other: readonly number[], stepMs: number): boolean {
  const keptWh = sum(kept);
  if (keptWh === sum(other)) return true;

  return [stepMs, HOUR_MS, DAY_MS].some((groupMs) =>
    isCorrection(sumDifferences(kept, other, Math.ceil(groupMs / stepMs)), keptWh),
  );
}

/** Sums `kept` and the other direction's increase by hour. */
function listHours(kept: readonly number[], increase: readonly number[], stepMs: number) {
  const hours = Map.groupBy(kept.keys(), (i) => Math.floor((i * stepMs) / HOUR_MS));
  return [...hours.values()].map((steps) => ({
    keptWh: sumBy(steps, (i) => kept[i]!),
    grownWh: sumBy(steps, (i) => increase[i]!),
  }));
}

/** Whether `other` grew by more than a correction, and in each hour by no more than `kept` holds. */
export function hasGrownByPartOf(
  kept: readonly number[],
  other: readonly number[],
  increase: readonly number[],
  stepMs: number,
): boolean {
  const grownWh = sum(increase);
  const excessWh = sumBy(listHours(kept, increase, stepMs), (hour) =>
    Math.max(0, hour.grownWh - hour.keptWh),
  );
  return !isCorrection(grownWh, sum(other)) && isCorrection(excessWh, grownWh);
}

/** Whether the increase equals `kept` in many hours. However small a turned phase is, it does so at night. */
export function hasMovedInManyHours(
  kept: readonly number[],
  increase: readonly number[],
  stepMs: number,
): boolean {
  const active = listHours(kept, increase, stepMs).filter(({ keptWh }) => keptWh > 0);
  const leastWh = MIN_MOVED_DIGITS * findDigitWh(active.map(({ keptWh }) => keptWh));

  const moved = active.filter(
    ({ keptWh, grownWh }) => keptWh >= leastWh && isCorrection(Math.abs(keptWh - grownWh), keptWh),
  );
  return moved.length >= Math.max(MIN_MOVED_HOURS, MIN_MOVED_SHARE * active.length);
}

/** The energy that stays in the times that the files cover. */
function listKeptFlows(meters: ReadonlyMap<string, Official>, { settled, records }: MonthSettlement) {
  const { month, members } = settled;
  const booked = bookedRecord(month, records)?.official.members;

  return members.flatMap(({ id, member, official }) => {
    const given = meters.get(id) ?? {};
    const rows = joinPeriods(Object.values(given.rows ?? {}).flat());
    const hasRows = (i: number) =>
      rows.some((own) => overlaps(own, { startMs: startOfStep(month, i), endMs: startOfStep(month, i + 1) }));

    return DIRECTIONS.filter((direction) => given[direction] === undefined).flatMap((direction) => {
      const kept = (official[direction] ?? []).map((wh, i) => (wh && hasRows(i) ? wh : 0));
      const keptWh = sum(kept);
      if (keptWh === 0) return [];

      const opposite = direction === 'import' ? 'export' : 'import';
      const other = kept.map((_, i) => (hasRows(i) ? (official[opposite]?.[i] ?? 0) : 0));

      // If only some phases were turned, the other direction already held the rest.
      const before = booked?.get(member)?.[opposite];
      const increase = other.map((wh, i) => (hasRows(i) ? wh - (before?.[i] ?? 0) : 0));
      const { stepMs } = month.period;
      const isTurned = [other, increase].some((flow) => isRepeatedIn(kept, flow, stepMs));

      // The kept direction may hold true energy beside the turned phase. Filling a gap turns nothing.
      const regrown = increase.map((wh, i) => (typeof before?.[i] === 'number' ? wh : 0));
      const isPartlyTurned =
        !isTurned &&
        (hasGrownByPartOf(kept, other, regrown, stepMs) || hasMovedInManyHours(kept, increase, stepMs));
      return { id, direction, opposite, keptWh, isTurned: isTurned || isPartlyTurned, isPartlyTurned };
    });
  });
}

/** A meter whose direction was corrected would be billed in both. */
export function describeTurnedMeters(
  meters: ReadonlyMap<string, Official>,
  settlement: MonthSettlement,
): string[] {
  const { month } = settlement.settled.month.period;

  return listKeptFlows(meters, settlement)
    .filter(({ isTurned }) => isTurned)
    .map(
      ({ id, direction, opposite, keptWh, isPartlyTurned }) =>
        `the ${opposite} of ${id} repeats ${isPartlyTurned ? 'some of ' : ''}the ${withKwh(keptWh)} that are booked as its ${direction} in ${month}, so they would count twice. If both directions are right, give their files together. If only the ${opposite} is, each signer must ${adviseFreshStart(month)}`,
    );
}

/** Warns of the booked energy that a recalculation does not take back. */
export function listKeptDirections(
  meters: ReadonlyMap<string, Official>,
  settlement: MonthSettlement,
): string[] {
  const { month } = settlement.settled.month.period;

  return listKeptFlows(meters, settlement)
    .filter(({ isTurned }) => !isTurned)
    .map(
      ({ id, direction, keptWh }) =>
        `the files have no ${direction} of ${id}, so the ${withKwh(keptWh)} that were booked for their days of ${month} stay; if those are wrong, write the true values or 0 into the empty cells. If there are no such cells, each signer must ${adviseFreshStart(month)}`,
    );
}
