/** A column that repeats one value may be a register that stands still, or a portal's placeholder. */
import { findConstantWh } from '../../inputs/meter-exports/guesses.ts';
import { type FileSeries, type Period, sliceSeries } from '../../inputs/meter-exports/series.ts';
import { withKwh } from '../reports/format.ts';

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
