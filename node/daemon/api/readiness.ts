/** Readiness: the sync status, and what a node needs beside it in order to take part. */
import { isProven } from '../../chain/core/light/proven-state.ts';
import type { NodeAccess } from '../access/node-access.ts';
import { hasFellowMiners, reportSync } from '../access/sync-report.ts';

/** Lists why a light node is not ready. It needs the state at the tip from a full node. */
function listLightReasons({ core: { chain, sync } }: NodeAccess): string[] {
  if (sync.status().cause === 'no-peers') return ['no full node among the peers'];
  return isProven(chain.execution(chain.tip()).state) ? [] : ['no state received from a full node yet'];
}

/** Lists why a full node is not ready. It needs mesh peers, from which it hears of the other miners' blocks. */
function listFullReasons(access: NodeAccess): string[] {
  if (!hasFellowMiners(access)) return [];

  const { network } = access;
  if (network.peers().length > 0) {
    return network.meshPeers('block').length === 0 ? ['no peers in the gossip mesh'] : [];
  }

  const isRefused = network.isRefused?.() === true;
  return ['no peers', ...(isRefused ? ['peers refuse this node: it is not, or no longer, a member'] : [])];
}

/** The reasons why the node is not ready, or an empty list. */
export function listUnreadyReasons(access: NodeAccess): string[] {
  const reasons = access.store.isLight ? listLightReasons(access) : listFullReasons(access);
  const { state, cause, detail } = reportSync(access);

  const isSaid = cause === 'no-peers' && reasons.length > 0;
  return state === 'in-sync' || isSaid ? reasons : [...reasons, detail];
}
