/** ed25519 of the daemon: libsodium where it is installed, Node's own otherwise, with identical results. */
import { createPrivateKey, createPublicKey, type KeyObject, sign, verify } from 'node:crypto';
import { createRequire } from 'node:module';
import type { Signer, Verifier } from '../../chain/protocol/signing.ts';
import vectors from '../../chain/protocol/vectors/mixed-order.json' with { type: 'json' };
import { WattmeshError } from '../util/errors.ts';

const PKCS8_PREFIX = Buffer.from('302e020100300506032b657004220420', 'hex');
const SPKI_PREFIX = Buffer.from('302a300506032b6570032100', 'hex');
/** Size of the parsed public key cache: parsing costs as much as a third of a verification. */
const KEY_CACHE_MAX = 4096;

let signingLibrary: 'sodium' | 'node' | undefined;

/** A signer from a 32-byte seed. RFC 8032 signatures are deterministic, so both libraries give the same bytes. */
export function signerFromSeed(seed: Uint8Array): Signer {
  signingLibrary ??= loadVerifier().name;
  return SIGNERS[signingLibrary](seed);
}

export const SIGNERS = { sodium: createSodiumSigner, node: createNodeSigner };

function createSodiumSigner(seed: Uint8Array): Signer {
  const sodium = loadSodium();
  const publicKey = new Uint8Array(32);
  const secretKey = new Uint8Array(64);
  const signature = new Uint8Array(64);
  sodium.crypto_sign_seed_keypair(publicKey, secretKey, seed);
  return {
    publicKey,
    sign(message) {
      sodium.crypto_sign_detached(signature, message, secretKey);
      return signature.slice();
    },
  };
}

function createNodeSigner(seed: Uint8Array): Signer {
  const key = createPrivateKey({ key: Buffer.concat([PKCS8_PREFIX, seed]), format: 'der', type: 'pkcs8' });
  const spki = createPublicKey(key).export({ format: 'der', type: 'spki' });
  return {
    publicKey: new Uint8Array(spki.subarray(spki.length - 32)),
    sign: (message) => new Uint8Array(sign(null, message, key)),
  };
}

function createNodeVerifier(): Verifier {
  const keys = new Map<string, KeyObject>();
  const parse = (publicKey: Uint8Array): KeyObject => {
    const id = Buffer.from(publicKey).toString('latin1');
    let key = keys.get(id);
    if (key === undefined) {
      key = createPublicKey({ key: Buffer.concat([SPKI_PREFIX, publicKey]), format: 'der', type: 'spki' });
      keys.set(id, key);
      if (keys.size > KEY_CACHE_MAX) keys.delete(keys.keys().next().value!);
    }
    return key;
  };
  return { verify: (publicKey, message, signature) => verify(null, message, parse(publicKey), signature) };
}

interface Sodium {
  crypto_sign_seed_keypair(publicKey: Uint8Array, secretKey: Uint8Array, seed: Uint8Array): void;
  crypto_sign_detached(signature: Uint8Array, message: Uint8Array, secretKey: Uint8Array): void;
  crypto_sign_verify_detached(signature: Uint8Array, message: Uint8Array, publicKey: Uint8Array): boolean;
}

const loadSodium = () => createRequire(import.meta.url)('sodium-native') as Sodium;

function createSodiumVerifier(): Verifier {
  const sodium = loadSodium();
  return {
    verify: (publicKey, message, signature) =>
      sodium.crypto_sign_verify_detached(signature, message, publicKey),
  };
}

/** Libraries differ on mixed-order points; one that deviates from the protocol could fork the chain. */
function selfTested(library: string, verifier: Verifier): Verifier {
  const bytes = (hex: string) => Buffer.from(hex, 'hex');
  const failed = vectors.find(
    ({ publicKey, message, signature, valid }) =>
      verifier.verify(bytes(publicKey), bytes(message), bytes(signature)) !== valid,
  );
  if (failed === undefined) return verifier;
  throw new WattmeshError({
    code: 'SIGNATURE_SELF_TEST',
    message: `${library} disagrees with the protocol on the Ed25519 test vector "${failed.name}"`,
    remedy: 'use an official Node.js build and the version of sodium-native that Wattmesh pins',
  });
}

/** The fastest installed verifier that passes the self-test; `only` selects one. Throws SIGNATURE_SELF_TEST. */
export function loadVerifier(
  only?: 'sodium' | 'node',
  create = { sodium: createSodiumVerifier, node: createNodeVerifier },
): { name: 'sodium' | 'node'; verifier: Verifier } {
  if (only !== 'node') {
    try {
      return { name: 'sodium', verifier: selfTested('sodium-native', create.sodium()) };
    } catch (cause) {
      if (only === 'sodium') throw cause;
      // The package is optional, so only a failed self-test deserves a warning.
      if (cause instanceof WattmeshError) {
        process.emitWarning(`${cause.message}; using node:crypto instead`, { code: cause.code });
      }
    }
  }
  return { name: 'node', verifier: selfTested('node:crypto', create.node()) };
}
