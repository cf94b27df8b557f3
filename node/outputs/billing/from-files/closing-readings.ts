/** The books keep where each register stood at a month's end, so that the next close can check what was billed on trust. */
import { accountKey, meterKey } from '../../../inputs/community/file/billing-schema.ts';
import { AGREEING_SHARE } from '../../../inputs/meter-exports/register-factor.ts';
import { computeCapacityWh } from '../../../inputs/meter-exports/register-steps.ts';
import { isReplaced } from '../../../inputs/meter-exports/registers.ts';
import { resample } from '../../../inputs/meter-exports/resample.ts';
import { measure, type Period } from '../../../inputs/meter-exports/series.ts';
import { MIN_DIFFERENCE_WH, type Witness } from '../../../inputs/meter-exports/witness.ts';
import { DAY_MS } from '../../../platform/util/time.ts';
import type { ClosingReading } from '../model/totals.ts';
import type { BilledMember } from './checks.ts';
import { type Flow, nameFlow } from './meters.ts';
import type { Estimate } from './readings.ts';

export interface BilledMonth {
  readonly period: Period;
  readonly stepMs: number;
  readonly estimate: Estimate | undefined;
  readonly members: readonly BilledMember[];
  /** The closing readings of the month before. */
  readonly previous: readonly ClosingReading[];
}

/** A register whose energy between two months is not what they bill. */
export interface Mismatch {
  /** Such as `"Flat": the register for the import`. */
  readonly subject: string;
  /** Negative if too much is billed. */
  readonly unbilledWh: number;
  /** Whether the files reach back far enough to show what a revision would change. */
  readonly isAtHand: boolean;
}

/** Files that hold the month before begin at least this long before its end. */
const SHORTEST_MONTH_MS = 27 * DAY_MS;

/** A meter passes from one member to the next. One without an id is known only by its member. */
function listWitnessed({ members }: BilledMonth) {
  return members.flatMap(({ entry, flows, meters }) =>
    flows.flatMap((flow) => {
      const { channel, witness } = flow;
      const meter = flow.meter || (meters?.length === 1 ? meters[0]!.meter : '');
      const owner = meter === '' ? `account ${accountKey(entry)}` : `meter ${meterKey(meter)}`;
      const subject = `"${entry.name}": the register for the ${nameFlow(flow)}`;
      return witness === undefined ? [] : { flow, witness, register: `${channel} of ${owner}`, subject };
    }),
  );
}

/** The energy between two instants, with what the month estimates for its own gaps among them. */
function sumBilledWh(
  { stepMs, estimate }: BilledMonth,
  { series, span }: Flow,
  fromMs: number,
  toMs: number,
) {
  const { wh } = measure(series!, fromMs, toMs);
  const first = Math.max(0, Math.floor((fromMs - span.startMs) / stepMs));
  const steps = Math.ceil((Math.min(toMs, span.endMs) - span.startMs) / stepMs) - first;
  if (estimate !== 'similar-days' || steps <= 0) return wh;

  return wh + resample(series!, { startMs: span.startMs + first * stepMs, stepMs, steps }).filledWh;
}

/** A register that repeats its reading may be out of date, so only a movement shows where it stands. */
function findLastMovement({ steps, readings }: Witness, untilMs: number) {
  const step = steps.findLast(({ endMs }) => endMs <= untilMs);
  return step === undefined ? readings[0]! : { atMs: step.endMs, wh: step.readingWh };
}

const isSame = (a: number, b: number): boolean => Math.abs(a - b) < 1;

/** A quiet month does not show the factor that an earlier one did. */
function chooseFactor(witness: Witness, closing: ClosingReading | undefined) {
  const isKnownBetter =
    closing !== undefined &&
    witness.isFactorAssumed &&
    (!closing.isFactorAssumed || closing.factor > witness.factor);
  const { factor, isFactorAssumed } = isKnownBetter ? closing : witness;
  return { factor, isFactorAssumed };
}

export function listClosingReadings(month: BilledMonth): ClosingReading[] {
  const { startMs, endMs } = month.period;

  return listWitnessed(month).flatMap(({ flow, witness, register }) => {
    const { atMs, wh } = findLastMovement(witness, endMs);
    if (flow.span.endMs < endMs || atMs > endMs) return [];

    // What earlier months billed since that reading is still unconfirmed.
    const previous = month.previous.find((own) => own.register === register);
    const earlier = previous !== undefined && isSame(previous.readingWh, wh) ? previous : undefined;
    const laterWh = earlier
      ? earlier.laterWh + sumBilledWh(month, flow, startMs, endMs)
      : sumBilledWh(month, flow, atMs, endMs);

    const isSameMeter = previous !== undefined && !isReplaced(previous.readingWh, wh);
    const factor = chooseFactor(witness, isSameMeter ? previous : undefined);
    const closing = { register, readingWh: Math.round(wh), atMs: earlier?.atMs ?? atMs, ...factor, laterWh };

    const gap = flow.counted?.find((own) => own.startMs < endMs && flow.span.startMs < own.endMs);
    if (gap === undefined) return closing;

    const fromMs = Math.max(gap.startMs, flow.span.startMs);
    return { ...closing, counted: { fromMs, wh: measure(flow.series!, fromMs, endMs).wh } };
  });
}

/** The energy that the register counted between a closing reading and this month, and that neither month bills. */
function findUnbilledWh(month: BilledMonth, flow: Flow, witness: Witness, closing: ClosingReading): number {
  const { startMs } = month.period;
  const step = witness.steps.find(({ endMs }) => endMs > startMs);
  const opening =
    step === undefined || step.isChange
      ? witness.readings.find(({ atMs }) => atMs >= startMs)
      : { atMs: step.endMs, wh: step.readingWh };

  // A register that has not moved yet confirms nothing.
  if (opening === undefined || isSame(opening.wh, closing.readingWh)) return 0;
  if (isReplaced(closing.readingWh, opening.wh)) return 0;

  const billedWh = closing.laterWh + sumBilledWh(month, flow, startMs, opening.atMs);
  const { factor, isFactorAssumed } = chooseFactor(witness, closing);
  const rise = opening.wh - closing.readingWh;
  const unbilledWh = factor * rise - billedWh;

  // A transformer's true factor may be larger than the assumed one. A register that is seldom read only seemed to have one.
  const digitWh = witness.digitWh / witness.factor;
  const isExplained = unbilledWh < 0 || Math.abs(rise - billedWh) <= digitWh + AGREEING_SHARE * billedWh;
  if (isFactorAssumed && factor > 1 && rise > 0 && isExplained) return 0;

  const roundingWh = factor * digitWh + 2 * (step?.roundingWh ?? 1);
  const isNewMeter = unbilledWh > computeCapacityWh(witness, opening.atMs - closing.atMs);
  return isNewMeter || Math.abs(unbilledWh) <= roundingWh ? 0 : Math.round(unbilledWh);
}

/** A register that ran ahead of its values may be put right in the next month. Negative: the energy that it took back. */
function findRetractedWh({ period }: BilledMonth, { series }: Flow, { counted }: ClosingReading): number {
  if (counted === undefined) return 0;

  const { wh, coveredMs } = measure(series!, counted.fromMs, period.startMs);
  const isRetracted = coveredMs === period.startMs - counted.fromMs && counted.wh - wh >= MIN_DIFFERENCE_WH;
  return isRetracted ? wh - counted.wh : 0;
}

/** Compares each register's opening reading with the closing one of the month before. */
export function listMismatches(month: BilledMonth): Mismatch[] {
  return listWitnessed(month).flatMap(({ flow, witness, register, subject }) => {
    const closing = month.previous.find((own) => own.register === register);
    if (closing === undefined || flow.span.startMs > month.period.startMs) return [];

    const unbilledWh = findUnbilledWh(month, flow, witness, closing) || findRetractedWh(month, flow, closing);
    const neededMs = Math.max(closing.atMs, month.period.startMs - SHORTEST_MONTH_MS);
    return unbilledWh === 0 ? [] : { subject, unbilledWh, isAtHand: witness.readings[0]!.atMs <= neededMs };
  });
}

interface EarlierGap extends Mismatch {
  /** Whether a lone register caught up in this month, which would lose that energy to the earlier one. */
  readonly isMoved: boolean;
}

/** Without a closing reading, only the files of both months show energy that the earlier one left unbilled. */
export function listEarlierGaps(month: BilledMonth): EarlierGap[] {
  const edgeMs = month.period.startMs;

  return listWitnessed(month).flatMap(({ flow, witness, subject }) => {
    const last = flow.counted?.findLast(({ startMs }) => startMs < edgeMs);
    if (last === undefined || last.endMs < edgeMs) return [];

    const unbilledWh = measure(flow.series!, last.startMs, edgeMs).wh;
    const isMoved = witness.steps.some((step) => step.isOwn && step.startMs < edgeMs && edgeMs < step.endMs);
    return { subject, unbilledWh, isAtHand: true, isMoved };
  });
}
