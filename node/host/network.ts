/** Creates the peer-to-peer network and routes its messages to the node. */
import type { Network } from '../p2p/interface.ts';
import { addressOptions } from '../p2p/listen-address.ts';
import { createNetwork } from '../p2p/network.ts';
import { MAX_ANSWER_BYTES, TOPICS, type Topic } from '../protocol/wire.ts';
import { encodeOffer } from '../services/chain/genesis-offer.ts';
import { NEGOTIATION, topicsOf } from '../services/member/live-member.ts';
import { addressesKey } from '../storage/layout.ts';
import { accessOf, admissionOf } from './admission.ts';
import { type LiveNode, VERSION } from './assembly.ts';

/** The genesis for who wants to join; a community that is too large for it is joined with a copy of the file. */
function offerOf({ assembly, chain }: LiveNode): Uint8Array | null {
  const offer = encodeOffer(chain.document);
  if (offer === null) assembly.log.warn('the genesis is too large to serve to peers');
  return offer;
}

export async function createPeerNetwork(
  node: LiveNode,
  identity: { privateKey: Uint8Array; peerId: string },
): Promise<Network> {
  const { config, log } = node.assembly;
  const { core, store, document } = node.chain;
  const addressKey = addressesKey();
  const saved = await store.raw.get(addressKey).catch((error: unknown) => {
    log.warn({ err: error }, 'the address book is corrupt and was reset');
    return null;
  });
  return createNetwork(
    {
      privateKey: identity.privateKey,
      ...(await addressOptions(config.p2p)),
      chain: core.chain.genesis.idHex.slice(0, 16),
      ...node.side.options,
      topics: [...node.side.options.topics, ...topicsOf(document.genesis, config)],
      delayedRelayTopics: ['tx'],
      protocols: [...node.side.options.protocols, NEGOTIATION],
      ...accessOf(node, identity.peerId, offerOf(node)),
      maxMessageBytes: Math.max(document.genesis.params.maxBlockBytes, MAX_ANSWER_BYTES / 4) + 4096,
      targetPeers: config.p2p.targetPeers,
      ...admissionOf(config),
      addressBook: {
        load: () => (saved === null ? [] : (JSON.parse(new TextDecoder().decode(saved)) as string[])),
        save: (addresses) => {
          const value = new TextEncoder().encode(JSON.stringify(addresses));
          store.raw
            .write([{ type: 'put', key: addressKey, value }], { sync: false })
            .catch((error: unknown) => log.warn({ err: error }, 'the address book cannot be saved'));
        },
      },
      log: (level, message, fields) => log[level](fields, message),
      now: Date.now,
      agent: `wattmesh/${VERSION} ${config.name}`,
      linkFaults: config.dev,
    },
    {
      ...node.side.handlers,
      onMessage(message) {
        const { topic, messageId, from, bytes } = message;
        if (!TOPICS.includes(topic as Topic)) node.member.onIntent(message);
        else node.runtime().dispatch({ type: 'gossip', topic: topic as Topic, messageId, from, bytes });
      },
      async onRequest(request) {
        const { protocol, from, bytes } = request;
        if (protocol === NEGOTIATION.name) return node.member.onFrame(from, bytes);
        return node.side.handlers.onRequest(request);
      },
    },
  );
}
