/** Bounds libp2p's records of the peers that have left. It would keep one for every peer id that ever connected. */
import type { Libp2p, PeerId } from '@libp2p/interface';

/** The latest ones stay, because libp2p still reads a record to tell gossip and the relay that its peer has left. */
const MAX_DEPARTED = 32;

export function forgetDepartedPeers(node: Libp2p, onError: (peerId: string, error: unknown) => void): void {
  const departed = new Map<string, PeerId>();

  node.addEventListener('peer:connect', ({ detail }) => departed.delete(detail.toString()));
  node.addEventListener('peer:disconnect', ({ detail }) => {
    departed.set(detail.toString(), detail);
    if (departed.size <= MAX_DEPARTED) return;

    const [name, oldest] = departed.entries().next().value!;
    departed.delete(name);
    node.peerStore.delete(oldest).catch((error: unknown) => onError(name, error));
  });
}
