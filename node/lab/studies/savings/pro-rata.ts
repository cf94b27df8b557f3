/** Plain sharing under the dynamic key. The chain's `allocate` rounds otherwise, which would change seeded results. */
import { sumBy } from '../../../platform/util/sums.ts';

/** The shared part of each net flow, as a magnitude. Rounding the running sums makes both sides add up exactly. */
export function shareProRata(netsWh: readonly number[]): number[] {
  const sumSide = (sign: number) => sumBy(netsWh, (wh) => Math.max(0, sign * wh));
  const buyers = { totalWh: sumSide(1), seenWh: 0, givenWh: 0 };
  const sellers = { totalWh: sumSide(-1), seenWh: 0, givenWh: 0 };
  const sharedWh = Math.min(buyers.totalWh, sellers.totalWh);

  return netsWh.map((wh) => {
    if (wh === 0) return 0;

    const side = wh > 0 ? buyers : sellers;
    const beforeWh = side.givenWh;
    side.seenWh += Math.abs(wh);
    side.givenWh = Math.round((sharedWh * side.seenWh) / side.totalWh);
    return side.givenWh - beforeWh;
  });
}
