/** Plain sharing of net flows, under the chain's dynamic key. */
import { proRata } from '../../../chain/market/sharing/keys.ts';
import { sum } from '../../../platform/util/sums.ts';

/** The shared part of each net flow, as a magnitude. */
export function shareProRata(netsWh: readonly number[]): number[] {
  const shortWh = netsWh.map((wh) => Math.max(0, wh));
  const longWh = netsWh.map((wh) => Math.max(0, -wh));

  const soldWh = proRata(sum(shortWh), longWh);
  return proRata(sum(longWh), shortWh).map((boughtWh, i) => boughtWh + soldWh[i]!);
}
