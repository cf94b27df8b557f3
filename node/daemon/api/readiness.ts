/** Readiness checks. Each returns the reasons why the node is not ready, or an empty list. */
import { isProven } from '../../chain/core/light/proven-state.ts';
import type { Core } from '../../chain/core/node.ts';
import type { Network } from '../../platform/p2p/interface.ts';
import { MAX_SYNC_LAG } from '../access/node-access.ts';

/** A light node is ready once a full node has sent it the state at the tip. */
export function lacksState({ chain, sync }: Core): string[] {
  if (sync.peerCount() === 0) return ['no full node among the peers'];
  return isProven(chain.execution(chain.tip()).state) ? [] : ['no state received from a full node yet'];
}

function refusedByPeers(network: Network): string[] {
  const isRefused = network.isRefused?.() === true && network.peers().length === 0;
  return isRefused ? ['peers refuse this node: it is not, or no longer, a member'] : [];
}

/** A node is ready when it has mesh peers and is in sync with the best known header. */
export function notReadyReasons(core: Core, network: Network): string[] {
  const reasons: string[] = [];
  if (network.peers().length === 0) reasons.push('no peers');
  else if (network.meshPeers('block').length === 0) reasons.push('no peers in the gossip mesh');
  reasons.push(...refusedByPeers(network));

  const behind = core.chain.bestHeader().height - core.chain.tip().height;
  if (behind > MAX_SYNC_LAG) reasons.push(`${behind} blocks behind the best known header`);

  const unsafe = core.chain.safeMode();
  if (unsafe !== null) reasons.push(`safe mode: ${unsafe}`);
  return reasons;
}
