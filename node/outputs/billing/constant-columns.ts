/** A column that repeats one value may be a register that stands still, or a portal's placeholder. */
import { type FileSeries, type Period, type Series, sliceSeries } from '../../inputs/meter-exports/series.ts';
import { nearestRankQuantile } from '../../platform/util/statistics.ts';
import { withKwh } from '../reports/format.ts';
import { ROUNDING_WH } from './unclear-columns.ts';

/** Street lights and routers draw less, and may well be constant. */
const MIN_CONSTANT_WH = 1000;
const MIN_ROWS = 12;
const NEARLY_ALL = 0.9;

function findConstantWh({ wh }: Series): number | undefined {
  const medianWh = nearestRankQuantile(wh, 0.5);
  const equal = wh.filter((value) => Math.abs(value - medianWh) <= ROUNDING_WH).length;
  const isConstant = wh.length >= MIN_ROWS && equal >= NEARLY_ALL * wh.length;
  return isConstant && medianWh >= MIN_CONSTANT_WH ? medianWh : undefined;
}

/** Undefined unless a file that covers the period has such a column. `name` is such as "import of meter 123". */
export function describeConstant(
  name: string,
  files: readonly FileSeries[],
  period: Period,
): string | undefined {
  const constantWh = files
    .flatMap(({ assumed = [] }) => assumed)
    .filter((series) => sliceSeries(series, period))
    .map(findConstantWh)
    .find(Boolean);
  if (constantWh === undefined) return undefined;

  return `the ${name} is ${withKwh(constantWh)} in nearly every row, so it may be a meter reading or the energy of each interval; if it is a meter reading, set "cumulative" to true for its file in "fileChoices"; if it is energy, set the member's "connectionKw"`;
}
