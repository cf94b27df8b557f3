/** Lets `gossip-forwarding.ts` choose who gets a message, for which gossipsub has no public hook. */
import type { GossipSub } from '@chainsafe/libp2p-gossipsub';
import type { RPC } from '@chainsafe/libp2p-gossipsub/message';
import type { Connection, PeerId } from '@libp2p/interface';

/** The router with the members that its exported type lacks. They are only called or read. */
export interface GossipRouter extends GossipSub {
  reportMessageValidationResult(messageId: string, from: string, verdict: string): void;
  getMeshPeers(topic: string): string[];
  getScore(peerId: string): number;
  /** Opens the gossip stream to a peer that has none. */
  onPeerConnected(peerId: PeerId, connection: Connection): void;
  onPeerDisconnected(peerId: PeerId): void;
  sendRpc(peerId: string, rpc: RPC): boolean;
  readonly mesh: ReadonlyMap<string, ReadonlySet<string>>;
  readonly streamsOutbound: ReadonlyMap<string, { readonly rawStream: { readonly status: string } }>;
  readonly idontwants: ReadonlyMap<string, ReadonlyMap<string, number>>;
}

interface ReplacedMethods {
  forwardMessage(id: string, message: RPC.Message, source: string, senders?: Set<string>): void;
  sendRpcInBatch(peerIds: Set<string>, rpc: RPC): void;
  emitGossip(candidatesByTopic: Map<string, Set<string>>): void;
}

interface SendingHooks {
  /** Returns true if it takes over the forwarding of an accepted message. */
  takeOver(id: string, message: RPC.Message, senders: string[]): boolean;
  /** Returns the frame to send in place of one that goes to several peers. */
  extendFrame(rpc: RPC, peerIds: ReadonlySet<string>): RPC;
  /** The topics whose message ids the router must not offer. */
  unofferedTopics: ReadonlySet<string>;
}

export function hookSending(gossip: GossipRouter, hooks: SendingHooks): void {
  const router = gossip as GossipRouter & ReplacedMethods;

  // The router would send each message to its whole mesh, in a frame of its own.
  const forward = router.forwardMessage.bind(router);
  router.forwardMessage = (id, message, source, senders) => {
    if (!hooks.takeOver(id, message, [source, ...(senders ?? [])])) forward(id, message, source, senders);
  };

  // A published message and its recipient list must share a frame.
  const send = router.sendRpcInBatch.bind(router);
  router.sendRpcInBatch = (peerIds, rpc) => send(peerIds, hooks.extendFrame(rpc, peerIds));

  // The router would offer each id three times to every subscriber outside the mesh.
  const emitGossip = router.emitGossip.bind(router);
  router.emitGossip = (candidatesByTopic) => {
    for (const topic of hooks.unofferedTopics) candidatesByTopic.delete(topic);
    emitGossip(candidatesByTopic);
  };
}
