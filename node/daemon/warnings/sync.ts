/** The warnings of a node that cannot catch up. Missing peers, safe mode and a full disk are reported elsewhere. */
import type { NodeAccess } from '../access/node-access.ts';
import { reportSync } from '../access/sync-report.ts';
import type { Warning } from '../rpc/schema/warnings.ts';

export function syncWarnings(access: NodeAccess): Warning[] {
  const { cause, detail, remedy } = reportSync(access);
  if (cause !== 'pruned' && cause !== 'no-progress') return [];

  const code = cause === 'pruned' ? 'SYNC_PRUNED' : 'SYNC_STUCK';
  return [
    { code, message: `this node does not follow the community's chain, and is ${detail}`, remedy: remedy! },
  ];
}
