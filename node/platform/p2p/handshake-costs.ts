/** Removes work that libp2p repeats for every connection and stream. Nothing changes on the wire. */
import { createPrivateKey, createPublicKey, diffieHellman } from 'node:crypto';
import { noise } from '@chainsafe/libp2p-noise';
import type { ComponentLogger, Libp2p, Logger } from '@libp2p/interface';

interface KeyPair {
  readonly publicKey: Uint8Array;
  readonly privateKey: Uint8Array;
}

const toBase64Url = (bytes: Uint8Array): string => Buffer.from(bytes).toString('base64url');

function deriveSharedKey(own: KeyPair, remote: { subarray(): Uint8Array }): Uint8Array {
  const curve = { kty: 'OKP', crv: 'X25519' };
  const ownKey = { ...curve, x: toBase64Url(own.publicKey), d: toBase64Url(own.privateKey) };

  return diffieHellman({
    privateKey: createPrivateKey({ format: 'jwk', key: ownKey }),
    publicKey: createPublicKey({ format: 'jwk', key: { ...curve, x: toBase64Url(remote.subarray()) } }),
  });
}

/** libp2p's Noise, importing its X25519 keys as JWK: OpenSSL takes far longer to parse DER than to exchange keys. */
export function createNoise(): ReturnType<typeof noise> {
  return (components) => {
    const encrypter = noise()(components);
    (encrypter as unknown as { crypto: { dh: typeof deriveSharedKey } }).crypto.dh = deriveSharedKey;
    return encrypter;
  };
}

const SILENT: Logger = Object.assign(() => {}, {
  error() {},
  trace() {},
  enabled: false,
  newScope: () => SILENT,
});

/** libp2p's own log is off without `DEBUG`, yet it builds several loggers for each stream. */
export function chooseLogger(): { logger?: ComponentLogger } {
  return process.env.DEBUG ? {} : { logger: { forComponent: () => SILENT } };
}

/** The private method that reads a peer's identify message. */
interface IdentifyReader {
  _identify(...request: unknown[]): Promise<object>;
}

/**
 * Stops libp2p from storing what nothing reads: the protocol of each stream and the agent name, which identify reports
 * directly, and the signed copy of a peer's addresses, which serves only to pass them on.
 */
export function skipUnusedPeerData({ peerStore, peerId, services }: Libp2p<{ identify: unknown }>): void {
  const merge = peerStore.merge.bind(peerStore);
  peerStore.merge = async (id, data, options) => {
    const isUnused = Object.keys(data).every((key) => key === 'protocols' || key === 'metadata');
    if (!isUnused || id.equals(peerId)) return merge(id, data, options);
    return { id, addresses: [], protocols: [], metadata: new Map(), tags: new Map() };
  };

  const reader = services.identify as IdentifyReader;
  const read = reader._identify.bind(reader);
  reader._identify = async (...request) => ({ ...(await read(...request)), signedPeerRecord: undefined });
}
