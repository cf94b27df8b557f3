/** A register is billed before the power beside it, which may be only samples. So the two need agree only roughly. */
import { HOUR_MS } from '../../platform/util/time.ts';
import { isPart } from './directions.ts';
import type { Column, ProfileFile } from './file.ts';
import { isSameOwner } from './headings.ts';
import { readSum } from './repetitions.ts';
import {
  combine,
  type FileSeries,
  measure,
  mergeSeries,
  type Period,
  type Series,
  sliceSeries,
} from './series.ts';
import { MIN_TOLERANCE_WH } from './sum-check.ts';
import { isPower } from './units.ts';

const TOLERATED_SHARE = 0.25;
/** A meter may show less power than this without counting it. */
export const UNCOUNTED_W = 10;
/** The highest power of a time says nothing of its energy. In both headings, such a word names a tariff or a person. */
const NAMES_HIGHEST = /m[aá]x|massim|peak|piek|picco|pointe|h(?:ö|oe?)chst|spitze/i;

/** The column of power for a register's direction, or the sum of its phases. Undefined if the user chose the register. */
export function readPowerBeside(file: ProfileFile, register: Column): FileSeries['power'] {
  const { meter, role, name, owner } = file.columns[register.index]!;
  const all = file.columns.filter(
    (own) =>
      own.meter === meter &&
      own.role === role &&
      isPower(own.unit) &&
      !own.isMarked &&
      (isSameOwner(own, { owner }) || own.owner === '' || owner === '') &&
      (!NAMES_HIGHEST.test(own.name) || NAMES_HIGHEST.test(name)),
  );
  const columns = all.every(isPart) ? all : all.filter((own) => !isPart(own)).slice(0, 1);
  const series =
    columns.length > 0 && register.statedBy !== 'user' ? readSum(file, columns, undefined) : undefined;

  const names = columns.map((own) => own.name);
  return series && { series, columns: names.length === 1 ? names[0]! : names };
}

/** Compares the times of a period for which a meter's files have both. */
export function findPowerMismatch(series: Series, files: readonly FileSeries[], period: Period) {
  const own = files.filter(({ power }) => power && sliceSeries(power.series, period));
  if (own.length === 0) return undefined;

  const both = [series, mergeSeries(own.map(({ power }) => power!.series)).series];
  const [registerWh, powerWh] = [0, 1].map((side) => {
    const shared = combine(both, (whs) => (whs.includes(null) ? 0 : whs[side]!));
    return measure(shared, period.startMs, period.endMs).wh;
  }) as [number, number];

  const hours = measure(both[1]!, period.startMs, period.endMs).coveredMs / HOUR_MS;
  const toleranceWh = Math.max(TOLERATED_SHARE * registerWh, MIN_TOLERANCE_WH + UNCOUNTED_W * hours);
  return Math.abs(powerWh - registerWh) > toleranceWh
    ? { file: own.at(-1)!, registerWh, powerWh }
    : undefined;
}
