/** Tests whether an appliance's column, such as a heat pump's, can be a part of the consumption beside it. */
import { sumBy } from '../../platform/util/sums.ts';
import { isFeed } from './directions.ts';
import type { FilePart } from './file.ts';
import { isZero } from './relations.ts';
import { findDigitWh, readSums } from './repetitions.ts';
import { type Interval, intervalsOf, measure, type Series, totalWh } from './series.ts';

/** A part exceeds its whole often if that happens in this many intervals, which hold this share of its energy. */
const MIN_INTERVALS = 4;
const MIN_SHARE = 0.25;
/** Two meters of the same flow may differ by this factor. */
const TOLERANCE = 1.05;

function oftenExceeds(part: Series, whole: Series): boolean {
  // Allow for counters that move in steps. A column of zeros shows no step.
  const digitsWh = [part, whole].map((series) => (totalWh(series) > 0 ? findDigitWh(series.wh) : 0));
  const exceeds = (wh: number, wholeWh: number) => wh > TOLERANCE * wholeWh + Math.max(...digitsWh);

  const compared = intervalsOf(part).filter(
    ({ startMs, endMs }) => measure(whole, startMs, endMs).coveredMs === endMs - startMs,
  );
  const measureWhole = ({ startMs, endMs }: Interval, lag = 0) => {
    const lagMs = lag * (endMs - startMs);
    return measure(whole, startMs + lagMs, endMs + lagMs).wh;
  };

  // Compare each value with the neighbouring intervals too, because the meters' clocks may differ.
  const larger = compared.filter((own) => [-1, 0, 1].every((lag) => exceeds(own.wh, measureWhole(own, lag))));
  const partWh = sumBy(compared, ({ wh }) => wh);
  if (larger.length >= MIN_INTERVALS && sumBy(larger, ({ wh }) => wh) > MIN_SHARE * partWh) return true;

  // The steps of a coarse counter hide the excess in each interval, but not in the sum.
  const wholeWh = sumBy(compared, (own) => measureWhole(own));
  return compared.length >= MIN_INTERVALS && exceeds(partWh, wholeWh);
}

/** Names the appliances' columns that are taken for parts of the counted ones. */
export const listAppliances = ({ columns }: FilePart): string[] =>
  (columns[0]!.appliances ?? []).flat().map(({ name }) => name);

/** Names the appliances' columns that often exceed the counted ones. Generation in the same file would explain that. */
export function listLargerParts({ file, columns }: FilePart): string[] {
  const { appliances = [], meter } = columns[0]!;
  const generates = () => file.columns.some((own) => own.meter === meter && isFeed(own) && !isZero(own));
  if (appliances.length === 0 || generates()) return [];

  return appliances.flatMap((own) => {
    const sums = readSums(file, own, columns);
    return sums !== undefined && oftenExceeds(...sums) ? own.map(({ name }) => name) : [];
  });
}
