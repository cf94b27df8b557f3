/** States how many of a run's readings were estimated, and why. */
import type { Genesis } from '../../node/chain/protocol/types.ts';
import type { BlockSeen } from '../../node/outputs/reports/chain/collect.ts';
import { type Expired, lostCheck } from '../../node/outputs/reports/chain/lost.ts';

interface Settled {
  blocks: readonly BlockSeen[];
  settlements: readonly { step: number; substituted: boolean }[];
}

/** A statement, not a check: a user may stop a node or the meters during a run. */
export function readingsLine(
  genesis: Genesis,
  { blocks, settlements }: Settled,
  missing: readonly Expired[] = [],
): string {
  const estimated = settlements.filter(({ substituted }) => substituted);
  const total = `Readings: ${settlements.length} in ${new Set(settlements.map(({ step }) => step)).size} steps`;
  if (estimated.length === 0) return `${total}, none estimated`;
  const causes = [...new Set(estimated.map(({ step }) => step))].map((step) => {
    const count = estimated.filter((line) => line.step === step).length;
    const isGap = lostCheck(genesis, blocks, [{ id: '', kind: 'reading', step }]).ok;
    const wasSent = missing.some((expired) => expired.kind === 'reading' && expired.step === step);
    const fault = wasSent
      ? 'a reading was sent, but no miner included it'
      : 'a node or meter was down or late';
    const cause = isGap ? 'by chance, no block was mined in time' : fault;
    return `${count} in step ${step} (${cause})`;
  });
  return `${total}, ${estimated.length} estimated: ${causes.join(', ')}`;
}
