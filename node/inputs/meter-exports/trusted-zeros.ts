/** How calculation 4 reads empty cells. It takes some outages for zeros, and serves only the months that it closed. */
import { nearestRankQuantile } from '../../platform/util/statistics.ts';
import type { Column } from './file.ts';
import { numbersOf } from './relations.ts';

/** Returns a test of whether the register rose by clearly more than the value at a position. */
function createCatchUpTest(values: Float64Array, rises: Float64Array): (position: number) => boolean {
  const active = [...values.keys()].filter((i) => Math.abs(values[i]!) > 0 && rises[i]! > 0);
  const findMedian = (read: (i: number) => number) => nearestRankQuantile(active.map(read), 0.5);
  const factor = findMedian((i) => rises[i]! / Math.abs(values[i]!));
  const usualRise = findMedian((i) => rises[i]!);

  return (i) => rises[i]! - 1.1 * factor * Math.abs(values[i]!) > usualRise / 2;
}

export function fillTrustedZeros(column: Column, rises: Float64Array): Column {
  const values = numbersOf(column).slice();
  const isCatchingUp = createCatchUpTest(numbersOf(column), rises);
  const still = new Set(column.emptyCells.filter((i) => rises[i] === 0));

  for (const first of still) {
    if (still.has(first - 1)) continue;
    let end = first;
    while (still.has(end)) end++;

    const isOutage = rises[first - 1]! < 0 || isCatchingUp(end);
    if (!isOutage) values.fill(0, first, end);
  }
  return { ...column, values };
}
