import type { GossipsubMessage } from '@chainsafe/libp2p-gossipsub';
import { WattmeshError } from '../../util/errors.ts';
import { count } from '../counts.ts';
import type { Network, NetworkHandlers } from '../interface.ts';
import { watchGossipFrames } from '../internals/gossip-frames.ts';
import type { LinkParts, Links } from '../peers/links.ts';
import { POINTS } from '../penalties.ts';
import { flushWrites } from '../transport/muxer.ts';
import { takeOverForwarding } from './gossip-forwarding.ts';

export interface Messages extends Pick<Network, 'publish' | 'report' | 'meshPeers'> {
  /** Subscribes; called once, after the node has started. */
  start(): void;
  /** Discards the messages that wait to be forwarded. */
  stop(): void;
}

export interface MessageParts extends Pick<LinkParts, 'settings' | 'names' | 'node' | 'topics' | 'counts'> {
  links: Links;
  /** Passes a message to the host. Never throws. */
  onMessage: NetworkHandlers['onMessage'];
}

const DEFAULT_REASONS = { accept: 'new', ignore: 'unusable', reject: 'invalid' } as const;

/** Adapts the gossip router for the host: topic names, size limits and verdicts. */
export function createMessages(parts: MessageParts): Messages {
  const { settings, names, node, links } = parts;
  const { gossip } = node.services;
  const { onFrame, stop } = takeOverForwarding(gossip, {
    batchedTopics: new Set(settings.batchedTopics.map(names.id)),
    urgentTopics: new Set(settings.urgentTopics.map(names.id)),
    maxBatchBytes: settings.maxMessageBytes,
    extraOfferPeers: settings.extraOfferPeers,
    heartbeatMs: settings.heartbeatMs,
    offersOnly: () => isBehindRouter(parts),
  });
  watchGossipFrames(gossip, links, settings.log, onFrame);

  const report: Messages['report'] = (messageId, from, verdict, labels) => {
    const topic = labels?.topic ?? 'unknown';
    const reason = labels?.reason ?? DEFAULT_REASONS[verdict];
    count(parts.counts.verdicts, topic, verdict, reason);
    if (verdict !== 'accept')
      settings.log('debug', 'message not relayed', { topic, peer: from, verdict, reason });

    gossip.reportMessageValidationResult(messageId, from, verdict);
    // A block must leave before the host executes it.
    flushWrites();
    if (verdict === 'reject')
      links.penalise(from, POINTS.rejectedMessage, 'rejected message', 'rejected-message');
  };

  return {
    report,
    start() {
      gossip.addEventListener('gossipsub:message', ({ detail }) => receive(parts, report, detail));
      parts.topics.start();
    },
    stop,
    publish: (topic, bytes) => publish(parts, topic, bytes),
    meshPeers: (topic) => gossip.getMeshPeers(names.id(topic)),
  };
}

/**
 * Whether the node uses relays and has dialled all its direct connections, none on loopback. Its peers are then
 * reachable nodes and their other homes, which get each block without its help.
 */
function isBehindRouter({ settings, node, links }: MessageParts): boolean {
  if (!settings.usesRelays) return false;

  return node
    .getConnections()
    .filter(({ direct }) => direct)
    .every(
      ({ direction, remotePeer }) => direction === 'outbound' && !links.isLoopback(remotePeer.toString()),
    );
}

function receive(parts: MessageParts, report: Messages['report'], detail: GossipsubMessage): void {
  const { settings, names, links } = parts;
  const { msgId: messageId, msg } = detail;
  const from = detail.propagationSource.toString();
  const topic = names.name(msg.topic);

  // A topic becomes a label, so a peer must not choose it.
  if (topic === null || !parts.topics.has(topic)) report(messageId, from, 'ignore');
  else if (!links.admit(from)) report(messageId, from, 'ignore', { topic, reason: 'peer-denied' });
  else if (msg.data.length > settings.maxMessageBytes)
    report(messageId, from, 'reject', { topic, reason: 'oversized' });
  else parts.onMessage({ topic, messageId, from, bytes: msg.data });
}

async function publish(
  parts: MessageParts,
  topic: string,
  bytes: Uint8Array,
): Promise<{ recipients: number; duplicate: boolean }> {
  const { settings, names, node } = parts;
  if (node.status !== 'started') throw notRunning();
  if (!settings.topics.includes(topic) && !settings.optionalTopics.includes(topic)) {
    throw new WattmeshError({
      code: 'P2P_UNKNOWN_TOPIC',
      message: `The topic ${topic} is not configured.`,
      remedy: 'Add it to the network options.',
      details: { topic },
    });
  }
  if (bytes.length > settings.maxMessageBytes) {
    throw new WattmeshError({
      code: 'P2P_MESSAGE_TOO_LARGE',
      message: `A message of ${bytes.length} bytes is over the limit of ${settings.maxMessageBytes}.`,
      remedy: 'Split the message.',
      details: { topic, bytes: bytes.length },
    });
  }
  try {
    const { recipients } = await node.services.gossip.publish(names.id(topic), bytes);
    flushWrites();
    return { recipients: recipients.length, duplicate: false };
  } catch (cause) {
    const reason = cause instanceof Error ? cause.message : '';
    if (reason === 'PublishError.Duplicate') return { recipients: 0, duplicate: true };
    if (reason !== 'PublishError.NoPeersSubscribedToTopic') throw cause;

    sendWithoutSubscription(parts, topic, bytes);
    return { recipients: 0, duplicate: false };
  }
}

/**
 * Sends a message to all full peers, although none is known to subscribe. A peer tells its subscriptions to only one of
 * two nodes that share a peer key. The other's blocks must still reach it, or the first would never notice that its
 * miner key is shared.
 */
function sendWithoutSubscription(
  { names, node, links }: MessageParts,
  topic: string,
  data: Uint8Array,
): void {
  const rpc = { subscriptions: [], messages: [{ topic: names.id(topic), data }] };
  for (const peerId of links.upPeers()) if (links.isFull(peerId)) node.services.gossip.sendRpc(peerId, rpc);
  flushWrites();
}

function notRunning(): WattmeshError {
  return new WattmeshError({
    code: 'P2P_NOT_RUNNING',
    message: 'The network is not running.',
    remedy: 'Start the node.',
  });
}
