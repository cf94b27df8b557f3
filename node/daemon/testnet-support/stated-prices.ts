/** Makes the prices that a test has set the source of a testnet's oracle. */
import { calendarStepAt } from '../../chain/market/windows.ts';
import type { Genesis } from '../../chain/protocol/types.ts';
import { findStatedPrice, followStated } from '../../inputs/community/stated.ts';
import type { ObservationSource } from '../roles/oracle/oracle.ts';

/** The prices in the manifest of the testnet in `dir` replace those of `source`. */
export function withStatedPrices(
  source: ObservationSource,
  dir: string,
  genesis: Genesis,
): ObservationSource {
  const readStated = followStated(dir);
  return {
    ...source,
    wholesaleMicroEurPerKwhAt: (utcMs) =>
      findStatedPrice(readStated(), calendarStepAt(genesis, utcMs)) ??
      source.wholesaleMicroEurPerKwhAt(utcMs),
  };
}
