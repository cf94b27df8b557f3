/** Saves writes to libp2p's peer store, which has no option for that. Each locks, decodes and encodes a whole record. */
import type { Libp2p } from '@libp2p/interface';

/**
 * Skips the writes that only add a stream's protocol, which identify stores anyway, or metadata such as the agent's
 * name, which the node takes from identify's result. They are four of the five writes for a new connection.
 */
export function skipUnreadPeerData({ peerStore, peerId }: Pick<Libp2p, 'peerStore' | 'peerId'>): void {
  const merge = peerStore.merge.bind(peerStore);

  peerStore.merge = async (id, data, options) => {
    const isUnread = Object.keys(data).every((field) => field === 'protocols' || field === 'metadata');
    if (!isUnread || id.equals(peerId)) return merge(id, data, options);

    // The callers of such writes ignore the result.
    return { id, addresses: [], protocols: [], metadata: new Map(), tags: new Map() };
  };
}
