/** Cheaper keys for libp2p's handshake, through its public options. Nothing changes on the wire. */
import {
  createPrivateKey,
  createPublicKey,
  diffieHellman,
  generateKeyPairSync,
  type KeyObject,
  type webcrypto,
} from 'node:crypto';
import type { ICryptoInterface } from '@chainsafe/libp2p-noise';
import { defaultCrypto } from '@chainsafe/libp2p-noise/crypto';
import type { Ed25519PrivateKey } from '@libp2p/interface';
import { signerFromSeed } from '../../crypto/ed25519.ts';
import { decodePrivateKey } from '../identity.ts';

const JWK = { format: 'jwk' } as const;

/** Node's type declarations omit this encoding. */
const generateJwkPair = generateKeyPairSync as unknown as (
  type: 'x25519',
  options: { publicKeyEncoding: typeof JWK; privateKeyEncoding: typeof JWK },
) => { privateKey: webcrypto.JsonWebKey };

/** The imported form of each generated private key, for as long as Noise holds its bytes. */
const imported = new WeakMap<object, KeyObject>();

/** Noise's own cryptography, with X25519 keys as JWK: OpenSSL takes ten times as long to parse DER as to exchange keys. */
export const noiseCrypto: ICryptoInterface = {
  ...defaultCrypto,
  generateX25519KeyPair() {
    const key = generateJwkPair('x25519', { publicKeyEncoding: JWK, privateKeyEncoding: JWK }).privateKey;
    const privateKey = Buffer.from(key.d!, 'base64url');

    imported.set(privateKey, createPrivateKey({ ...JWK, key }));
    return { privateKey, publicKey: Buffer.from(key.x!, 'base64url') };
  },
  generateX25519SharedKey(own, remote) {
    const privateKey = imported.get(own);
    if (privateKey === undefined) return defaultCrypto.generateX25519SharedKey(own, remote);

    const key = { kty: 'OKP', crv: 'X25519', x: Buffer.from(remote.subarray()).toString('base64url') };
    return diffieHellman({ privateKey, publicKey: createPublicKey({ ...JWK, key }) });
  },
};

/** The node's identity key. libp2p's own would import the key anew for each of a connection's two signatures. */
export function loadIdentityKey(privateKey: Uint8Array): Ed25519PrivateKey {
  const key = decodePrivateKey(privateKey);
  const signer = signerFromSeed(key.raw.subarray(0, 32));

  key.sign = (message) => signer.sign(message.subarray());
  return key;
}
