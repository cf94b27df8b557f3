/** The feeder's meter in the verdict on a run: where every home was heard, it mostly agrees with them. */

import { isMinerOnly, type Manifest } from '../../node/community/manifest.ts';
import type { ChainData } from '../../node/reports/chain/collect.ts';
import type { Check } from '../../node/reports/chain/verdict.ts';

/**
 * Only steps are judged in which every home of the testnet was read, and in the step before, so that nothing is caught up:
 * the simulated feeder serves those homes, and no household that joined since. Meters are read at moments a little apart,
 * on a busy computer further than the tolerance allows: a step may fail, most may not. A feeder that the chain never heard
 * of fails.
 */
export function feederCheck(
  { feederChecks, settlements }: Pick<ChainData, 'feederChecks' | 'settlements'>,
  { nodes }: Pick<Manifest, 'nodes'>,
): Check {
  const homes = nodes.filter((node) => node.member !== null && !isMinerOnly(node)).length;
  const isWhole = (step: number) =>
    settlements.filter((line) => line.step === step).length === homes &&
    !settlements.some((line) => line.substituted && (line.step === step || line.step === step - 1));
  const judged = feederChecks.filter(({ step }) => isWhole(step));
  const apart = judged.filter(({ outside }) => outside).map(({ step }) => step);
  return {
    name: "the feeder's meter agrees with the members' in most steps",
    ok: feederChecks.length > 0 && 2 * apart.length <= judged.length,
    detail:
      apart.length === 0
        ? `steps compared: ${judged.length}`
        : `outside tolerance in step ${apart.join(' ')}, of ${judged.length} compared`,
  };
}
