/** Who may be a peer, as the configuration says. */
import type { NodeConfig } from '../config/node-config.ts';
import type { NetworkOptions } from '../p2p/interface.ts';
import { MINUTE_MS } from '../util/time.ts';

/** What is left out keeps the network's defaults. */
export function admissionOf({ p2p }: NodeConfig): Pick<NetworkOptions, 'admits' | 'banMs'> {
  const { allowedPeers, banMinutes } = p2p;
  const allowed = new Set(allowedPeers);
  return {
    ...(allowedPeers === undefined ? {} : { admits: (peerId) => allowed.has(peerId) }),
    ...(banMinutes === undefined ? {} : { banMs: banMinutes * MINUTE_MS }),
  };
}
