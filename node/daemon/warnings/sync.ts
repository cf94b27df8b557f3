/** The warnings of a node that cannot catch up. Missing peers, safe mode and a full disk are reported elsewhere. */
import type { NodeAccess } from '../access/node-access.ts';
import { reportSync } from '../access/sync-report.ts';
import type { SyncReport } from '../rpc/schema/node.ts';
import type { Warning } from '../rpc/schema/warnings.ts';

const CODES = new Map<SyncReport['cause'], Warning['code']>([
  ['pruned', 'SYNC_PRUNED'],
  ['no-progress', 'SYNC_STUCK'],
  ['silent-peers', 'SYNC_STUCK'],
  ['clock', 'SYNC_STUCK'],
  ['stranded', 'SYNC_STRANDED'],
]);

export function syncWarnings(access: NodeAccess): Warning[] {
  const { cause, detail, remedy } = reportSync(access);
  const code = CODES.get(cause);
  if (code === undefined) return [];

  // A stranded node cannot tell which of the two chains is the community's.
  const chain = cause === 'stranded' ? "its peers' chain" : "the community's chain";
  return [{ code, message: `this node does not follow ${chain}, and is ${detail}`, remedy: remedy! }];
}
