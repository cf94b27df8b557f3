import type { GossipsubMessage } from '@chainsafe/libp2p-gossipsub';
import { WattmeshError } from '../util/errors.ts';
import { watchGossipFrames } from './gossip-frames.ts';
import type { Network, NetworkHandlers } from './interface.ts';
import type { Links } from './links.ts';
import type { Names } from './names.ts';
import type { Node } from './node.ts';
import { POINTS } from './penalties.ts';
import type { Settings } from './settings.ts';

export interface Messages extends Pick<Network, 'publish' | 'report' | 'meshPeers'> {
  /** Subscribes; called once, after the node has started. */
  start(): void;
  /** Discards pending delayed relays. */
  stop(): void;
}

/** Relay delay for `delayedRelayTopics`. Peers that have the message by then have announced it and are skipped. */
const RELAY_DELAY_MS = 100;

export interface MessageParts {
  settings: Settings;
  names: Names;
  node: Node;
  links: Links;
  /** Never throws. */
  onMessage: NetworkHandlers['onMessage'];
}

/** Adapts the gossip router for the host: topic names, size limits and verdicts. */
export function createMessages(parts: MessageParts): Messages {
  const { settings, names, node, links } = parts;
  const { gossip } = node.services;
  watchGossipFrames(gossip, links);
  /** Ids of delayed-relay messages awaiting a verdict, and the relay timers of accepted ones. */
  const delayedRelay = new Set<string>();
  const relays = new Set<NodeJS.Timeout>();
  const report: Messages['report'] = (messageId, from, verdict) => {
    const reportVerdict = () => gossip.reportMessageValidationResult(messageId, from, verdict);
    if (delayedRelay.delete(messageId) && verdict === 'accept') {
      const timer = setTimeout(() => {
        relays.delete(timer);
        reportVerdict();
      }, RELAY_DELAY_MS);
      relays.add(timer);
    } else {
      reportVerdict();
    }
    if (verdict === 'reject') links.penalise(from, POINTS.rejectedMessage, 'rejected message');
  };
  return {
    report,
    start() {
      const delayedRelayIds = new Set(settings.delayedRelayTopics.map(names.id));
      gossip.addEventListener('gossipsub:message', ({ detail }) => {
        if (delayedRelayIds.has(detail.msg.topic)) delayedRelay.add(detail.msgId);
        receive(parts, report, detail);
      });
      for (const topic of settings.topics) gossip.subscribe(names.id(topic));
    },
    stop() {
      for (const timer of relays) clearTimeout(timer);
      relays.clear();
    },
    publish: (topic, bytes) => publish(parts, topic, bytes),
    meshPeers: (topic) => gossip.getMeshPeers(names.id(topic)),
  };
}

function receive(parts: MessageParts, report: Messages['report'], detail: GossipsubMessage): void {
  const { settings, names, links } = parts;
  const { msgId: messageId, msg } = detail;
  const from = detail.propagationSource.toString();
  const topic = names.name(msg.topic);
  if (topic === null || !links.admit(from)) report(messageId, from, 'ignore');
  else if (msg.data.length > settings.maxMessageBytes) report(messageId, from, 'reject');
  else parts.onMessage({ topic, messageId, from, bytes: msg.data });
}

async function publish(
  parts: MessageParts,
  topic: string,
  bytes: Uint8Array,
): Promise<{ recipients: number; duplicate: boolean }> {
  const { settings, names, node } = parts;
  if (node.status !== 'started') throw notRunning();
  if (!settings.topics.includes(topic) && !settings.publishTopics.includes(topic)) {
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
    return { recipients: recipients.length, duplicate: false };
  } catch (cause) {
    const reason = cause instanceof Error ? cause.message : '';
    if (reason === 'PublishError.NoPeersSubscribedToTopic') return { recipients: 0, duplicate: false };
    if (reason === 'PublishError.Duplicate') return { recipients: 0, duplicate: true };
    throw cause;
  }
}

function notRunning(): WattmeshError {
  return new WattmeshError({
    code: 'P2P_NOT_RUNNING',
    message: 'The network is not running.',
    remedy: 'Start the node.',
  });
}
