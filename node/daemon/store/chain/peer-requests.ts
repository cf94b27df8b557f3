/** Requests made outside the core's sync: for repair, and for a checkpoint start. */

import { MAX_ANSWER_BYTES } from '../../../chain/protocol/wire.ts';
import type { Logger } from '../../../platform/log/logger.ts';
import type { Network } from '../../../platform/p2p/interface.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';

/** Sends one request to one peer. Returns null if there is no response. */
export type PeerRequest = (protocol: string, bytes: Uint8Array) => Promise<Uint8Array | null>;

const LIMITS = { timeoutMs: 15_000, followsProgress: true, maxResponseBytes: MAX_ANSWER_BYTES };

export function connectedPeers(network: Pick<Network, 'peers' | 'request'>, log: Logger): PeerRequest[] {
  return network.peers().map(({ peerId }) => async (protocol, bytes) => {
    try {
      return await network.request(peerId, protocol, bytes, LIMITS);
    } catch (error) {
      if (!(error instanceof WattmeshError)) throw error;
      log.debug({ peer: peerId, protocol, err: error }, 'peer request failed');
      return null;
    }
  });
}
