/**
 * Forwards the messages of `batchedTopics` with few copies (docs/protocol/transport.md). A sender names the peers
 * that a message has been sent to; receivers forward it only to the rest of their mesh. That claim is not trusted:
 * the skipped peers are offered the message's id a little later.
 */
import type { RPC } from '@chainsafe/libp2p-gossipsub/message';
import { chainClock } from '../time/clock.ts';
import { fromHex, toHex } from '../util/bytes.ts';
import { getOrInsert } from '../util/maps.ts';
import { GOSSIP_THRESHOLD, hashMessage } from './gossip.ts';
import { type GossipRouter, hookSending } from './internals/gossip-router.ts';

/** Mean delays in chain time. Each varies by half, so that the first node to act spares the others. */
const FORWARD_MS = 100;
const OFFER_MS = 1_400;
/** Keeps a frame within the receiver's limits. */
const MAX_BATCH = 128;
const MAX_OFFERED = 1_024;

/** A recipient list travels as a message of this topic, which routers drop because nobody subscribes to it. */
const RECIPIENTS_TOPIC = 'sent-to';
/** A list names a peer by the end of its id. */
const TAG_CHARS = 4;
const MAX_TAGS = 64;

interface Entry {
  readonly id: string;
  readonly message: RPC.Message;
  /** Peers that have sent or offered the message to this node, or got it from this node. */
  readonly holders: Set<string>;
  /** Tags of the peers that somebody claims to have sent it to. */
  readonly recipients: Set<string>;
}

interface Forwarding {
  readonly router: GossipRouter;
  readonly maxBatchBytes: number;
  readonly extraOfferPeers: number;
  /** Messages whose id has not been offered yet. */
  readonly entries: Map<string, Entry>;
  /** Those of them that have not been forwarded yet. */
  readonly batch: Entry[];
  /** The recipient list that came with a message. */
  readonly lists: WeakMap<RPC.Message, Uint8Array | undefined>;
  batchBytes: number;
  cancelForward: (() => void) | undefined;
  cancelOffer: (() => void) | undefined;
}

const toTag = (peerId: string): string => peerId.slice(-TAG_CHARS);

function encodeRecipients({ holders, recipients }: Entry): RPC.Message {
  const tags = [...new Set([...Array.from(holders, toTag), ...recipients])].slice(0, MAX_TAGS);
  return { topic: RECIPIENTS_TOPIC, data: Buffer.from(tags.join(''), 'latin1') };
}

function addRecipients({ recipients }: Entry, list: Uint8Array | undefined): void {
  if (list === undefined) return;

  const text = Buffer.from(list.subarray(0, MAX_TAGS * TAG_CHARS)).toString('latin1');
  for (let at = 0; at < text.length && recipients.size < 2 * MAX_TAGS; at += TAG_CHARS) {
    recipients.add(text.slice(at, at + TAG_CHARS));
  }
}

/** Returns the function that cancels it. */
function schedule(meanMs: number, run: () => void): () => void {
  return chainClock.delayMessage(meanMs * (0.5 + Math.random()), run);
}

const holds = (router: GossipRouter, peerId: string, { id, holders }: Entry): boolean =>
  holders.has(peerId) || router.idontwants.get(peerId)?.has(id) === true;

/** Sends each mesh peer one frame with the messages that it probably lacks. */
function forwardBatch(state: Forwarding): void {
  const { router } = state;
  state.cancelForward?.();
  state.cancelForward = undefined;
  state.batchBytes = 0;

  const frames = new Map<string, RPC.Message[]>();
  for (const entry of state.batch.splice(0)) {
    const targets = router
      .getMeshPeers(entry.message.topic)
      .filter((peerId) => !entry.recipients.has(toTag(peerId)) && !holds(router, peerId, entry));
    if (targets.length === 0) continue;

    for (const peerId of targets) entry.holders.add(peerId);
    const list = encodeRecipients(entry);
    for (const peerId of targets) getOrInsert(frames, peerId, () => []).push(entry.message, list);
  }

  for (const [peerId, messages] of frames) router.sendRpc(peerId, { subscriptions: [], messages });
}

/** The mesh, and subscribers outside it, which may have no other peer. */
function pickOfferPeers({ router, extraOfferPeers }: Forwarding, topic: string): string[] {
  const isTrusted = (peerId: string): boolean => router.getScore(peerId) >= GOSSIP_THRESHOLD;
  const mesh = router.getMeshPeers(topic).filter(isTrusted);
  const others = router
    .getSubscribers(topic)
    .map(String)
    .filter((peerId) => !mesh.includes(peerId) && isTrusted(peerId));

  while (others.length > extraOfferPeers) others.splice(Math.floor(Math.random() * others.length), 1);
  return [...mesh, ...others];
}

/** Offers ids (IHAVE) to the peers that are not known to hold the messages; the router serves their IWANT. */
function offerIds(state: Forwarding): void {
  const { router } = state;
  forwardBatch(state);
  state.cancelOffer?.();
  state.cancelOffer = undefined;

  const byTopic = new Map<string, { entry: Entry; idBytes: Uint8Array }[]>();
  for (const entry of state.entries.values()) {
    getOrInsert(byTopic, entry.message.topic, () => []).push({ entry, idBytes: fromHex(entry.id)! });
  }
  state.entries.clear();

  const offers = new Map<string, RPC.ControlIHave[]>();
  for (const [topicID, held] of byTopic) {
    for (const peerId of pickOfferPeers(state, topicID)) {
      const messageIDs = held
        .filter(({ entry }) => !holds(router, peerId, entry))
        .map(({ idBytes }) => idBytes);
      if (messageIDs.length > 0) getOrInsert(offers, peerId, () => []).push({ topicID, messageIDs });
    }
  }

  for (const [peerId, ihave] of offers) {
    const control = { ihave, iwant: [], graft: [], prune: [], idontwant: [] };
    router.sendRpc(peerId, { subscriptions: [], messages: [], control });
  }
}

function track(state: Forwarding, id: string, message: RPC.Message, holders: Iterable<string>): Entry {
  if (state.entries.size >= MAX_OFFERED) offerIds(state);

  const entry: Entry = { id, message, holders: new Set(holders), recipients: new Set() };
  state.entries.set(id, entry);
  state.cancelOffer ??= schedule(OFFER_MS, () => offerIds(state));
  return entry;
}

function addToBatch(state: Forwarding, entry: Entry): void {
  state.batch.push(entry);
  state.batchBytes += entry.message.data?.length ?? 0;

  if (state.batch.length >= MAX_BATCH || state.batchBytes >= state.maxBatchBytes) forwardBatch(state);
  else state.cancelForward ??= schedule(FORWARD_MS, () => forwardBatch(state));
}

/** Keeps a frame's recipient lists, and learns from its offers and duplicates who holds a message. */
function noteFrame({ entries, lists }: Forwarding, from: string, { messages, control }: RPC): void {
  for (const [i, message] of messages.entries()) {
    const { topic, data } = message;
    if (topic === RECIPIENTS_TOPIC || data === undefined) continue;

    const next = messages[i + 1];
    if (next?.topic === RECIPIENTS_TOPIC) lists.set(message, next.data);

    const known = entries.get(toHex(hashMessage({ topic, data })));
    if (known === undefined) continue;
    known.holders.add(from);
    addRecipients(known, lists.get(message));
  }

  for (const { messageIDs } of control?.ihave ?? []) {
    for (const id of messageIDs.slice(0, MAX_OFFERED)) entries.get(toHex(id))?.holders.add(from);
  }
}

interface ForwardingOptions {
  /** The batched topics, by wire id. */
  topics: ReadonlySet<string>;
  maxBatchBytes: number;
  extraOfferPeers: number;
  /** While true, messages of the other topics are not forwarded; only their ids are offered. */
  offersOnly(): boolean;
}

/** Takes over the forwarding of some topics. `onFrame` must see each frame before the router does. */
export function batchForwarding(
  router: GossipRouter,
  { topics, maxBatchBytes, extraOfferPeers, offersOnly }: ForwardingOptions,
): { onFrame(from: string, rpc: RPC): void; stop(): void } {
  const state: Forwarding = {
    router,
    maxBatchBytes,
    extraOfferPeers,
    entries: new Map(),
    batch: [],
    lists: new WeakMap(),
    batchBytes: 0,
    cancelForward: undefined,
    cancelOffer: undefined,
  };
  let isStopped = false;

  hookSending(router, {
    unofferedTopics: topics,
    takeOver(id, message, senders) {
      const isBatched = topics.has(message.topic);
      if (isStopped || !(isBatched || offersOnly())) return false;

      const entry = track(state, id, message, senders);
      addRecipients(entry, state.lists.get(message));
      if (isBatched) addToBatch(state, entry);
      return true;
    },
    extendFrame(rpc, peerIds) {
      const [message] = rpc.messages;
      if (isStopped || message?.data === undefined || !topics.has(message.topic)) return rpc;

      const id = toHex(hashMessage({ topic: message.topic, data: message.data }));
      const reachable = [...peerIds].filter((peerId) => router.streamsOutbound.has(peerId));
      return { ...rpc, messages: [message, encodeRecipients(track(state, id, message, reachable))] };
    },
  });

  return {
    onFrame: (from, rpc) => noteFrame(state, from, rpc),
    stop() {
      isStopped = true;
      state.cancelForward?.();
      state.cancelOffer?.();
    },
  };
}
