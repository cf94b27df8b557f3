import { createHash } from 'node:crypto';
import { type GossipSubComponents, gossipsub, StrictNoSign } from '@chainsafe/libp2p-gossipsub';
import type { GossipRouter } from '../internals/gossip-router.ts';
import type { Names } from '../names.ts';
import type { Penalties } from '../penalties.ts';

const LOOPBACK_IPS = new Set(['127.0.0.1', '::1']);
const MAX_IDS_PER_RPC = 2_048;
/** Peers with a lower score are offered no message ids. */
export const GOSSIP_THRESHOLD = -40;

/** Computes a message's id. It covers the topic, so that a block sent as a transaction does not mark the block as seen. */
export const hashMessage = ({ topic, data }: { topic: string; data: Uint8Array }): Uint8Array =>
  createHash('sha256').update(`${topic}\0`).update(data).digest();

/**
 * Configures gossipsub. Messages are unsigned, because payloads carry their own signatures, and are forwarded only
 * after a verdict. A peer's score is minus its penalty points, so it leaves the mesh at its first offence.
 */
export function createGossipService(options: {
  names: Names;
  topics: readonly string[];
  maxMessageBytes: number;
  heartbeatMs: number;
  maxConnections: number;
  penalties: Penalties;
  /** Homes behind routers have few peers, so none may be pruned from the mesh or scored by its relay's address. */
  hasRelays?: boolean;
}): (components: GossipSubComponents) => GossipRouter {
  const { names, topics, maxMessageBytes, heartbeatMs, penalties, hasRelays } = options;
  const service = gossipsub({
    globalSignaturePolicy: StrictNoSign,
    msgIdFn: hashMessage,
    msgIdToStrFn: (id: Uint8Array) => id.toHex(),
    asyncValidation: true,
    floodPublish: true,
    batchPublish: true,
    heartbeatInterval: heartbeatMs,
    // Tags rank connections for pruning, but libp2p prunes none that has a gossip stream.
    tagMeshPeers: false,
    // Declining a smaller message costs as much as receiving it.
    idontwantMinDataSize: 8_192,
    // In heartbeats; a message must outlast the offer of its id.
    mcacheLength: 10,
    // Ids are offered to every subscriber outside the mesh, which may have no other peer.
    gossipFactor: 1,
    ...(hasRelays ? { Dhi: Number.MAX_SAFE_INTEGER } : {}),
    fallbackToFloodsub: false,
    doPX: false,
    allowedTopics: topics.map(names.id),
    // A response to IWANT carries several messages in one frame.
    maxInboundDataLength: 4 * maxMessageBytes + 65_536,
    maxOutboundBufferSize: 16 * maxMessageBytes + 1_048_576,
    maxTopicBytesPerPeer: 65_536,
    decodeRpcLimits: {
      maxSubscriptions: 64,
      maxMessages: MAX_IDS_PER_RPC,
      maxIhaveMessageIDs: MAX_IDS_PER_RPC,
      maxIwantMessageIDs: MAX_IDS_PER_RPC,
      maxIdontwantMessageIDs: 512,
      maxControlMessages: 64,
      maxPeerInfos: 16,
    },
    // A busy machine responds late: one missed IWANT follow-up must not drop the link.
    gossipsubIWantFollowupMs: 10_000,
    scoreParams: {
      decayInterval: heartbeatMs,
      appSpecificScore: (peerId) => -penalties.points(peerId),
      appSpecificWeight: 1,
      IPColocationFactorWhitelist: LOOPBACK_IPS,
      // Many homes share the address of a pod.
      IPColocationFactorThreshold: Math.max(32, Math.ceil(options.maxConnections / 2)),
      ...(hasRelays ? { IPColocationFactorWeight: 0 } : {}),
      behaviourPenaltyWeight: -1,
      behaviourPenaltyThreshold: 6,
    },
    // Bad peers are dropped by the ban at 100 points, not by the graylist, because a ban logs its reason.
    scoreThresholds: { gossipThreshold: GOSSIP_THRESHOLD, publishThreshold: -60, graylistThreshold: -200 },
  });
  return (components) => service(components) as GossipRouter;
}
