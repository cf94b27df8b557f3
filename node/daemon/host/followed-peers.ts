/** The full nodes that a light node's core may ask. Silent ones are withheld from it while another answers. */
import type { CoreEvent } from '../../chain/core/events.ts';

export function createFollowedPeers(dispatch: (event: CoreEvent) => void) {
  const isSilentByPeer = new Map<string, boolean>();
  const followed = new Set<string>();

  function update(): void {
    const peers = [...isSilentByPeer.keys()];
    const answering = peers.filter((peer) => !isSilentByPeer.get(peer));
    // If all are silent, the node's own line is the likelier cause.
    const wanted = answering.length > 0 ? answering : peers;

    for (const peer of wanted.filter((peer) => !followed.has(peer))) {
      followed.add(peer);
      dispatch({ type: 'peerUp', peer });
      if (isSilentByPeer.get(peer)) dispatch({ type: 'peerSilence', peer, isSilent: true });
    }
    for (const peer of [...followed].filter((peer) => !wanted.includes(peer))) {
      followed.delete(peer);
      dispatch({ type: 'peerDown', peer });
    }
  }

  return {
    /** Adds a connected peer. Call it also for a known peer's new connection, on which the core starts anew. */
    add(peer: string): void {
      isSilentByPeer.set(peer, false);
      followed.delete(peer);
      update();
    },
    remove(peer: string): void {
      if (isSilentByPeer.delete(peer)) update();
    },
    setSilent(peer: string, isSilent: boolean): void {
      if (!isSilentByPeer.has(peer)) return;

      isSilentByPeer.set(peer, isSilent);
      if (followed.has(peer)) dispatch({ type: 'peerSilence', peer, isSilent });
      update();
    },
    isFollowed: (peer: string): boolean => followed.has(peer),
  };
}
