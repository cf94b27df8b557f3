/** A connection to one node, with libp2p's default settings: section 15 of the protocol. */
import { createHash } from 'node:crypto';
import { on } from 'node:events';
import { gossipsub } from '@libp2p/gossipsub';
import { identify } from '@libp2p/identify';
import { noise } from '@libp2p/noise';
import { ping } from '@libp2p/ping';
import { tcp } from '@libp2p/tcp';
import { yamux } from '@libp2p/yamux';
import { multiaddr } from '@multiformats/multiaddr';
import { createLibp2p } from 'libp2p';

const EMPTY = new Uint8Array();

function createPeer() {
  const msgIdFn = ({ topic, data }) => createHash('sha256').update(topic).update('\0').update(data).digest();

  return createLibp2p({
    transports: [tcp()],
    connectionEncrypters: [noise()],
    streamMuxers: [yamux()],
    services: {
      identify: identify(),
      ping: ping(),
      pubsub: gossipsub({ globalSignaturePolicy: 'StrictNoSign', msgIdFn }),
    },
  });
}

/** A frame is the payload's length in four bytes, and then the payload. */
function sendFrame(stream, payload) {
  const length = Buffer.alloc(4);
  length.writeUInt32BE(payload.length);
  stream.send(Buffer.concat([length, payload]));
}

async function readFrame(stream) {
  let bytes = Buffer.alloc(0);
  for await (const part of stream) {
    bytes = Buffer.concat([bytes, part.subarray()]);
    if (bytes.length >= 4 && bytes.length >= 4 + bytes.readUInt32BE())
      return new Uint8Array(bytes.subarray(4));
  }

  throw new Error(`the node closed ${stream.protocol} without an answer`);
}

async function request(connection, protocol, payload) {
  const stream = await connection.newStream(protocol);
  sendFrame(stream, payload);

  const answer = await readFrame(stream);
  await stream.close();
  return answer;
}

/** Asks as a guest for the genesis, and reads the chain's name from the protocols that the node lists. */
export async function fetchGenesis(address) {
  const guest = await createPeer();
  await guest.handle('/wattmesh/guest/1', (stream) => stream.close());

  const protocols = new Promise((resolve) => {
    guest.addEventListener('peer:identify', ({ detail }) => resolve(detail.protocols));
  });

  try {
    const connection = await guest.dial(multiaddr(address));
    const answer = await request(connection, '/wattmesh/genesis/1', EMPTY);
    const { genesis } = JSON.parse(new TextDecoder().decode(answer));
    if (genesis === undefined) throw new Error('the chain is members-only');

    const [, , chainName] = (await protocols).find((protocol) => protocol.endsWith('/peers/2')).split('/');
    return { json: genesis, chainName };
  } catch (cause) {
    throw new Error(
      `no genesis from ${address} (${cause.message}); give the address of a running testnet's node`,
    );
  } finally {
    await guest.stop();
  }
}

/** Connects as a peer of the chain. Topics and protocols go by their short names. */
export async function joinNetwork(address, chainName, onDisconnect) {
  const qualify = (name) => `/wattmesh/${chainName}/${name}/2`;
  const peer = await createPeer();
  const { pubsub } = peer.services;

  // Every peer must serve `peers`. This one knows no addresses, and an empty list has no bytes.
  await peer.handle(qualify('peers'), async (stream) => {
    await readFrame(stream);
    sendFrame(stream, EMPTY);
    await stream.close();
  });

  const messages = on(pubsub, 'message');
  for (const topic of ['block', 'tx']) pubsub.subscribe(qualify(topic));

  peer.addEventListener('peer:disconnect', onDisconnect);
  const connection = await peer.dial(multiaddr(address));

  return {
    request: (name, payload) => request(connection, qualify(name), payload),
    publish: (topic, payload) => pubsub.publish(qualify(topic), payload),

    /** Yields each gossip message, until `stopListening`. */
    async *listen() {
      for await (const [{ detail }] of messages)
        yield { topic: detail.topic.split('/')[3], data: detail.data };
    },
    stopListening: () => messages.return(),

    close() {
      peer.removeEventListener('peer:disconnect', onDisconnect);
      return peer.stop();
    },
  };
}
