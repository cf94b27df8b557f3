/** A register whose factor or direction is unknown gives no total, but it can still show that zeros are an outage. */
import { partitionPoint } from '../../platform/util/binary-search.ts';
import { sumBy } from '../../platform/util/sums.ts';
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
  totalWh,
} from './series.ts';

/** Allows for losses, and for readings that are missing at a file's ends. */
const LIKE_SHARE = 0.5;

/** Whether a register moved during a run of zeros, or jumped at its end, by more than the values explain. */
function contradicts(
  { readings, factor, digitWh }: MatchedRegister,
  series: Series,
  opposite: readonly Series[],
  run: Period,
): boolean {
  const findFrom = (atMs: number) => partitionPoint(0, readings.length, (i) => readings[i]!.atMs < atMs);
  const read = (i: number) => readings[Math.min(i, readings.length - 1)]!;

  // A register may be read only once a day, and at either end of its row.
  const [first, end] = [findFrom(run.startMs + DAY_MS), findFrom(run.endMs)];
  if (first > end || first === readings.length) return false;

  // Values with a coarse digit round a standby to zero.
  const valueDigitWh = series.wh.some(Boolean) ? findDigit(series.wh) : 1;
  if (valueDigitWh <= FINE_DIGIT_WH && first < end && read(end - 1).wh > read(first).wh) return true;

  const measureNextWh = (own: Series) => measure(own, run.endMs, read(end + 2).atMs).wh;
  const rise = read(end + 1).wh - read(first).wh;

  // The other direction explains the jump, whatever the factor, if it has a like share of its energy there.
  const digit = digitWh / factor;
  const riseShare = (rise - digit) / (readings.at(-1)!.wh - readings[0]!.wh + digit);
  const oppositeWh = sumBy(opposite, measureNextWh);
  if (oppositeWh > 0 && oppositeWh >= LIKE_SHARE * riseShare * sumBy(opposite, totalWh)) return false;

  return factor * rise > measureNextWh(series) + digitWh + (end - first) * valueDigitWh;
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
    (run) => run.endMs - run.startMs >= DAY_MS && contradicts(register, series, opposite, run),
  );
  return zeros.filter((zero) => runs.some((run) => overlaps(zero, run)));
}
