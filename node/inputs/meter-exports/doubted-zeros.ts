/** A register whose factor or direction is unknown gives no total, but it can still show that zeros are an outage. */
import { partitionPoint } from '../../platform/util/binary-search.ts';
import { DAY_MS } from '../../platform/util/time.ts';
import { findDigit } from './register-factor.ts';
import { FINE_DIGIT_WH, type MatchedRegister } from './register-match.ts';
import {
  type Interval,
  intervalsOf,
  joinPeriods,
  measure,
  overlaps,
  type Period,
  type Series,
} from './series.ts';

/** Whether a register moved during a run of zeros, or jumped at its end, by more than the values explain. */
function contradicts({ readings, factor, digitWh }: MatchedRegister, series: Series, run: Period): boolean {
  const findFrom = (atMs: number) => partitionPoint(0, readings.length, (i) => readings[i]!.atMs < atMs);
  const read = (i: number) => readings[Math.min(i, readings.length - 1)]!;

  // A register may be read only once a day, and at either end of its row.
  const [first, end] = [findFrom(run.startMs + DAY_MS), findFrom(run.endMs)];
  if (first > end || first === readings.length) return false;

  // Values with a coarse digit round a standby to zero.
  const valueDigitWh = series.wh.some(Boolean) ? findDigit(series.wh) : 1;
  if (valueDigitWh <= FINE_DIGIT_WH && first < end && read(end - 1).wh > read(first).wh) return true;

  const roundingWh = digitWh + (end - first) * valueDigitWh;
  const { wh } = measure(series, run.endMs, read(end + 2).atMs);
  return factor * (read(end + 1).wh - read(first).wh) > wh + roundingWh;
}

/**
 * Runs of zeros of at least a day, in which the register moved or after which it jumped. Times with energy in one of
 * `opposite` do not count, because the register may have counted that.
 */
export function listDoubtedZeros(
  series: Series,
  register: MatchedRegister,
  opposite: readonly Series[] = [],
): Interval[] {
  const zeros = intervalsOf(series).filter(
    ({ startMs, endMs, wh }) => wh === 0 && opposite.every((own) => measure(own, startMs, endMs).wh === 0),
  );
  const runs = joinPeriods(zeros).filter(
    (run) => run.endMs - run.startMs >= DAY_MS && contradicts(register, series, run),
  );
  return zeros.filter((zero) => runs.some((run) => overlaps(zero, run)));
}
