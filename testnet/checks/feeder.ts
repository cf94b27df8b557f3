/** Run check: in steps with a reading from every home, the feeder meter must mostly agree with them. */

import { isMinerOnly, type Manifest } from '../../node/inputs/community/manifest.ts';
import type { ChainData } from '../../node/outputs/reports/chain/collect.ts';
import type { Check } from '../../node/outputs/reports/chain/verdict.ts';

/**
 * Checks only steps in which every testnet home has a reading, as in the previous step, so there is no catch-up. The
 * simulated feeder serves those homes, not households that joined later. Meters are read at slightly different times,
 * on a busy machine beyond the tolerance, so up to half of the steps may fail. The check fails if the chain has no
 * feeder reading.
 */
export function feederCheck(
  { feederChecks, settlements }: Pick<ChainData, 'feederChecks' | 'settlements'>,
  { nodes }: Pick<Manifest, 'nodes'>,
): Check {
  const homes = nodes.filter((node) => node.member !== null && !isMinerOnly(node)).length;
  const isWhole = (step: number) =>
    settlements.filter((line) => line.step === step).length === homes &&
    !settlements.some((line) => line.substituted && (line.step === step || line.step === step - 1));
  const compared = feederChecks.filter(({ step }) => isWhole(step));
  const apart = compared.filter(({ outside }) => outside).map(({ step }) => step);
  return {
    name: "the feeder's meter agrees with the members' in most steps",
    ok: feederChecks.length > 0 && 2 * apart.length <= compared.length,
    detail:
      apart.length === 0
        ? `steps compared: ${compared.length}`
        : `outside tolerance in step ${apart.join(' ')}, of ${compared.length} compared`,
  };
}
