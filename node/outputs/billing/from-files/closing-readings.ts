/** The books keep where each register stood at a month's end, so that the next close can check what was billed on trust. */
import { accountKey, meterKey } from '../../../inputs/community/file/billing-schema.ts';
import { computeCapacityWh } from '../../../inputs/meter-exports/register-steps.ts';
import { isReplaced } from '../../../inputs/meter-exports/registers.ts';
import { resample } from '../../../inputs/meter-exports/resample.ts';
import { measure, ROUNDING_WH } from '../../../inputs/meter-exports/series.ts';
import { computeToleranceWh, TOLERATED_SHARE } from '../../../inputs/meter-exports/sum-check.ts';
import { localDateAt } from '../../../platform/time/local-time.ts';
import { DAY_MS, HOUR_MS } from '../../../platform/util/time.ts';
import type { ClosingReading } from '../model/totals.ts';
import type { BilledMonth } from './checks.ts';
import { type Flow, nameFlow } from './meters.ts';

/** The closing readings of the month before. */
type Previous = readonly ClosingReading[];

/** A register whose energy between two months is not what they bill. */
export interface Mismatch {
  /** Such as `"Flat": the register for the import`. */
  readonly subject: string;
  /** The name by which an entry of `meterChoices` lists the meter. */
  readonly meter: string;
  /** Negative if too much is billed. */
  readonly unbilledWh: number;
  /** Whether the files reach back far enough to show what a revision would change. */
  readonly isAtHand: boolean;
}

/** Files that hold the month before begin at least this long before its end. */
const SHORTEST_MONTH_MS = 27 * DAY_MS;

/** A meter passes from one member to the next. One without an id is known only by its member. */
function listRegisters({ members }: BilledMonth) {
  return members.flatMap(({ entry, flows, meters }) =>
    flows.flatMap((flow) => {
      const { channel, register } = flow;
      const meter = flow.meter || (meters?.length === 1 ? meters[0]!.meter : '');
      const owner = meter === '' ? `account ${accountKey(entry)}` : `meter ${meterKey(meter)}`;
      const subject = `"${entry.name}": the register for the ${nameFlow(flow)}`;
      return register === undefined ? [] : { flow, register, key: `${channel} of ${owner}`, subject };
    }),
  );
}

/** The energy between two instants, with what the month estimates for its own gaps among them. */
function sumBilledWh(month: BilledMonth, { series, span }: Flow, fromMs: number, toMs: number): number {
  const { stepMs, estimate } = month;
  const { wh } = measure(series!, fromMs, toMs);
  const first = Math.max(0, Math.floor((fromMs - span.startMs) / stepMs));
  const steps = Math.ceil((Math.min(toMs, span.endMs) - span.startMs) / stepMs) - first;
  if (estimate !== 'similar-days' || steps <= 0) return wh;

  return wh + resample(series!, { startMs: span.startMs + first * stepMs, stepMs, steps }).filledWh;
}

const isSame = (a: number, b: number): boolean => Math.abs(a - b) < 1;

export function listClosingReadings(month: BilledMonth, previous: Previous): ClosingReading[] {
  const { startMs, endMs } = month.period;

  return listRegisters(month).flatMap(({ flow, register, key }) => {
    // A register that repeats its reading may be out of date, so only a movement shows where it stands.
    const last = register.moves.findLast((own) => own.atMs <= endMs);
    if (last === undefined || flow.span.endMs < endMs) return [];
    const { atMs, wh } = last;

    // What earlier months billed since that reading is still unconfirmed.
    const closing = previous.find((own) => own.register === key);
    const earlier = closing !== undefined && isSame(closing.readingWh, wh) ? closing : undefined;
    const laterWh = earlier
      ? earlier.laterWh + sumBilledWh(month, flow, startMs, endMs)
      : sumBilledWh(month, flow, atMs, endMs);

    return { register: key, readingWh: Math.round(wh), atMs: earlier?.atMs ?? atMs, laterWh };
  });
}

/** Whether an entry says that the meter was replaced between two readings. One at midnight touches both days. */
function isReplacedBetween({ saved }: Flow, fromMs: number, toMs: number, timeZone: string): boolean {
  const first = localDateAt(fromMs - 1, timeZone);
  const last = localDateAt(toMs, timeZone);
  return saved!.choices.some(({ replacedOn: day }) => day !== undefined && first <= day && day <= last);
}

/** The energy that the register counted between a closing reading and this month, and that neither month bills. */
function findUnbilledWh(month: BilledMonth, flow: Flow, closing: ClosingReading): number {
  const register = flow.register!;
  const { startMs } = month.period;
  const { steps, moves, factor, digitWh, values, limitW } = register;
  const step = steps.find(({ endMs }) => endMs > startMs);
  const opening =
    step === undefined || step.isChange
      ? moves.find(({ atMs }) => atMs >= startMs)
      : { atMs: step.endMs, wh: step.readingWh };

  // A register that has not moved yet confirms nothing.
  if (opening === undefined || isSame(opening.wh, closing.readingWh)) return 0;
  if (isReplaced(closing.readingWh, opening.wh)) return 0;
  if (isReplacedBetween(flow, closing.atMs, opening.atMs, month.timeZone)) return 0;

  const billedWh = closing.laterWh + sumBilledWh(month, flow, startMs, opening.atMs);
  const unbilledWh = factor * (opening.wh - closing.readingWh) - billedWh;

  // Beside values, the tolerance is that of the sum check.
  const nearWh = measure(values, opening.atMs - HOUR_MS, opening.atMs + HOUR_MS).wh;
  const isOwn = flow.byFile!.every((file) => file.register?.kind === 'own');
  const toleranceWh = isOwn
    ? digitWh + 2 * ROUNDING_WH
    : computeToleranceWh(register) + TOLERATED_SHARE * billedWh + nearWh;

  const isNewMeter = unbilledWh > computeCapacityWh(values, limitW, opening.atMs - closing.atMs);
  return isNewMeter || Math.abs(unbilledWh) <= toleranceWh ? 0 : Math.round(unbilledWh);
}

/** Compares each register's opening reading with the closing one of the month before. */
export function listMismatches(month: BilledMonth, previous: Previous): Mismatch[] {
  return listRegisters(month).flatMap(({ flow, register, key, subject }) => {
    const closing = previous.find((own) => own.register === key);
    if (closing === undefined || flow.span.startMs > month.period.startMs) return [];

    const unbilledWh = findUnbilledWh(month, flow, closing);
    const neededMs = Math.max(closing.atMs, month.period.startMs - SHORTEST_MONTH_MS);
    if (unbilledWh === 0) return [];

    return { subject, meter: flow.saved!.id, unbilledWh, isAtHand: register.moves[0]!.atMs <= neededMs };
  });
}

interface EarlierGap extends Mismatch {
  /** Whether a lone register caught up in this month, which would lose that energy to the earlier one. */
  readonly isMoved: boolean;
}

/** Without a closing reading, only the files of both months show energy that the earlier one left unbilled. */
export function listEarlierGaps(month: BilledMonth): EarlierGap[] {
  const edgeMs = month.period.startMs;

  return listRegisters(month).flatMap(({ flow, register, subject }) => {
    const last = flow.counted?.findLast(({ startMs }) => startMs < edgeMs);
    if (last === undefined || last.endMs < edgeMs) return [];

    const unbilledWh = measure(flow.series!, last.startMs, edgeMs).wh;
    const isMoved = register.steps.some((step) => step.isOwn && step.startMs < edgeMs && edgeMs < step.endMs);
    return { subject, meter: flow.saved!.id, unbilledWh, isAtHand: true, isMoved };
  });
}
