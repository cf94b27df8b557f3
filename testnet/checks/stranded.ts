/** Fails a testnet in which a node was stranded: either final blocks conflicted, or the node raised a false alarm. */
import { type Check, concludeCheck } from '../../node/outputs/reports/chain/check.ts';
import { blame } from './causes.ts';
import type { Evidence } from './evidence.ts';
import { listActivities } from './records.ts';

/** Empty unless it fails. An attack is no excuse, because faulty miners below a third must not be able to cause it. */
export function reportStranded(evidence: Pick<Evidence, 'nodes' | 'absent' | 'sinceMs'>): Check[] {
  const found = listActivities(evidence).flatMap(({ node: { name }, activity: { stranding } }) => {
    if (stranding === undefined || stranding.atMs < (evidence.sinceMs ?? 0)) return [];

    const { forkHeight, finalHeight } = stranding;
    const text = `the peers of ${name} extended a branch that forks after block ${forkHeight}, below its final block ${finalHeight}`;
    return { node: name, text };
  });
  if (found.length === 0) return [];

  return [concludeCheck('no node was stranded', blame(found))];
}
