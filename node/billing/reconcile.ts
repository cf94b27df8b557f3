/** Compares a member's billed energy with the grid operator's, net of the corrections already booked. */
import { netFlowCostNanoEur } from '../market/sharing/savings.ts';
import { measure, type Series } from '../profiles/series.ts';
import { valueNanoEur } from '../protocol/units.ts';
import { partitionPoint } from '../util/binary-search.ts';
import type { Activity } from './activity.ts';
import { NANO_PER_CENT } from './cents.ts';
import { DIRECTIONS, type Official } from './official-meters.ts';
import { type Period, stepStartMs } from './period.ts';

type Range = Pick<Period, 'calendarStartMs' | 'stepMs' | 'fromStep' | 'untilStep'>;

interface Span {
  fromStep: number;
  untilStep: number;
}

type Account = Pick<
  Activity,
  'member' | 'metered' | 'postings' | 'joinedStep' | 'firstReadingStep' | 'departedStep'
>;
type Reading = Activity['metered'][number] & Span;

/** Official minus billed energy, and the credit to the member that follows. */
interface Difference extends Span {
  importWh: number;
  exportWh: number;
  amountNanoEur: bigint;
}

const sum = <T>(items: readonly T[], pick: (item: T) => number): number =>
  items.reduce((total, item) => total + pick(item), 0);
const overlaps = (a: Span, b: Span): boolean => a.fromStep < b.untilStep && b.fromStep < a.untilStep;
const contains = (a: Span, b: Span): boolean => a.fromStep <= b.fromStep && b.untilStep <= a.untilStep;
const spanOf = (parts: readonly Span[]): Span => ({
  fromStep: parts[0]!.fromStep,
  untilStep: parts.at(-1)!.untilStep,
});

/**
 * A catch-up covers the steps since the previous reading, or without one since the start of the membership. It is left
 * out after a reading of protocol 5, which `metered` lacks.
 */
function readingsOf({ metered, joinedStep, firstReadingStep }: Account): Reading[] {
  return metered.flatMap((reading, i) => {
    const beforeGap = reading.step === firstReadingStep ? (joinedStep ?? 0) - 1 : metered[i - 1]?.step;
    const previous = reading.isCatchUp ? beforeGap : reading.step - 1;
    return previous === undefined
      ? []
      : [{ ...reading, fromStep: previous + 1, untilStep: reading.step + 1 }];
  });
}

/** Whether the energy on either side of an instant could only be estimated. */
function splits({ startMs, endMs, interpolated }: Series, atMs: number): boolean {
  const next = partitionPoint(0, endMs.length, (i) => endMs[i]! <= atMs);
  return (startMs[next] ?? atMs) < atMs || interpolated.some((gap) => gap.startMs < atMs && atMs < gap.endMs);
}

/** Groups adjacent spans, except at the steps where `isCut`. */
function groupAdjacent<T extends Span>(spans: readonly T[], isCut = (_step: number) => false): T[][] {
  const groups: T[][] = [];
  for (const span of spans) {
    const last = groups.at(-1);
    if (last?.at(-1)?.untilStep === span.fromStep && !isCut(span.fromStep)) last.push(span);
    else groups.push([span]);
  }
  return groups;
}

/** Null unless the export measured exactly this time. A direction that it lacks counts as billed. */
function compare(range: Range, readings: readonly Reading[], official: Official) {
  const span = spanOf(readings);
  const [fromMs, untilMs] = [stepStartMs(range, span.fromStep), stepStartMs(range, span.untilStep)];
  const billed = { importWh: sum(readings, (r) => r.importWh), exportWh: sum(readings, (r) => r.exportWh) };
  const actual = { ...billed };
  for (const direction of DIRECTIONS) {
    const series = official[direction];
    if (series === undefined) continue;
    const { wh, coveredMs } = measure(series, fromMs, untilMs);
    if (coveredMs < untilMs - fromMs || splits(series, fromMs) || splits(series, untilMs)) return null;
    actual[`${direction}Wh`] = wh;
  }
  const [importWh, exportWh] = [actual.importWh - billed.importWh, actual.exportWh - billed.exportWh];
  const mean = (pick: (reading: Reading) => number) => Math.round(sum(readings, pick) / readings.length);
  // As in settlement, import and export cancel within one step only.
  const amountNanoEur =
    span.untilStep - span.fromStep === 1
      ? netFlowCostNanoEur(billed, readings[0]!) - netFlowCostNanoEur(actual, readings[0]!)
      : valueNanoEur(
          exportWh,
          mean((r) => r.sellMicroEurPerKwh),
        ) -
        valueNanoEur(
          importWh,
          mean((r) => r.buyMicroEurPerKwh),
        );
  return { ...span, billed, importWh, exportWh, amountNanoEur };
}

/** Unbroken runs of intervals. The steps of a booked correction are dropped unless all of it can be recomputed. */
function runsOf<T extends Span>(
  intervals: readonly T[],
  booked: readonly Difference[],
  official: Official,
): T[][] {
  const runs = groupAdjacent(intervals);
  const spans = runs.map(spanOf);
  const partial = booked.filter(
    (entry) =>
      !spans.some((span) => contains(span, entry)) ||
      DIRECTIONS.some((direction) => !official[direction] && entry[`${direction}Wh`] !== 0),
  );
  const kept = intervals.filter((interval) => !partial.some((entry) => overlaps(entry, interval)));
  return kept.length === intervals.length ? runs : runsOf(kept, booked, official);
}

const amountOf = (parts: readonly Difference[]): bigint =>
  parts.reduce((total, part) => total + part.amountNanoEur, 0n);

/** The posting that remains for a run; none below one cent. */
function correctionOf(member: string, run: readonly Difference[], booked: readonly Difference[]) {
  const span = spanOf(run);
  const earlier = booked.filter((entry) => contains(span, entry));
  const rest = (field: 'importWh' | 'exportWh') => sum(run, (d) => d[field]) - sum(earlier, (d) => d[field]);
  const energy = { importWh: rest('importWh'), exportWh: rest('exportWh') };
  const amount = amountOf(run) - amountOf(earlier);
  const size = amount < 0n ? -amount : amount;
  // The same energy at another resolution has a slightly different value.
  const isBooked = earlier.length > 0 && energy.importWh === 0 && energy.exportWh === 0;
  if (size < NANO_PER_CENT || isBooked) return [];
  return [
    {
      kind: amount > 0n ? ('correction-credit' as const) : ('correction-debit' as const),
      account: member,
      amountNanoEur: String(size),
      // Proposals made from the same state get the same reference, and the chain accepts only one.
      reference: `reconcile/${member}/${span.fromStep}/${earlier.length}`,
      ...span,
      ...energy,
    },
  ];
}

/** `account.metered` may begin before the range. */
export function reconcile(range: Range, account: Account, official: Official) {
  const { member, postings, joinedStep, departedStep } = account;
  const memberSteps =
    Math.min(range.untilStep, departedStep ?? Infinity) - Math.max(range.fromStep, joinedStep ?? 0);
  const booked = postings
    .filter(({ kind }) => kind === 'correction-credit' || kind === 'correction-debit')
    .map((line) => ({ ...line.posting!, amountNanoEur: BigInt(line.amountNanoEur) }));
  const isCut = (step: number) =>
    !Object.values(official).some((series) => splits(series, stepStartMs(range, step)));
  const readings = readingsOf(account).filter((reading) => contains(range, reading));
  const intervals = groupAdjacent(readings, isCut).flatMap((group) => compare(range, group, official) ?? []);
  const runs = runsOf(intervals, booked, official);
  const compared = runs.flat();
  const stepsIn = (spans: readonly Span[]) => sum(spans, (span) => span.untilStep - span.fromStep);
  const energy = (field: 'importWh' | 'exportWh') => ({
    billedWh: sum(compared, (interval) => interval.billed[field]),
    officialWh: sum(compared, (interval) => interval.billed[field] + interval[field]),
  });
  return {
    member,
    comparedSteps: stepsIn(compared),
    skippedSteps: {
      noReading: Math.max(0, memberSteps) - stepsIn(readings),
      notInExport: stepsIn(readings) - stepsIn(intervals),
      corrected: stepsIn(intervals) - stepsIn(compared),
    },
    import: official.import ? energy('importWh') : null,
    export: official.export ? energy('exportWh') : null,
    bookedNanoEur: String(
      amountOf(booked.filter((entry) => runs.some((run) => contains(spanOf(run), entry)))),
    ),
    differences: compared
      .filter(({ importWh, exportWh }) => importWh !== 0 || exportWh !== 0)
      .map((interval) => ({ ...interval, amountNanoEur: String(interval.amountNanoEur) })),
    corrections: runs.flatMap((run) => correctionOf(member, run, booked)),
  };
}
