/** The finding of `wattmesh doctor` about a running node's sync status. */
import type { SyncReport } from '../../../daemon/rpc/schema/node.ts';
import type { Finding, State } from './checks.ts';

const STATES: Record<SyncReport['state'], State> = { 'in-sync': 'ok', 'catching-up': 'note', stuck: 'bad' };

export function checkSync(sync: SyncReport): Finding[] {
  // The check of the peers decides whether a node without them has failed.
  const state = sync.cause === 'no-peers' ? 'note' : STATES[sync.state];
  const wait = sync.state === 'catching-up' ? 'wait: wattmesh status shows its progress' : null;
  return [{ name: 'sync', state, detail: sync.detail, remedy: sync.remedy ?? wait }];
}
