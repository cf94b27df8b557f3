/** Cheap signatures for simulations: real ed25519 with cached results, or a keyed hash instead. */
import { digest } from '@chainsafe/as-sha256';
import type { Signer, Verifier } from '../../../chain/protocol/signing.ts';
import { concatBytes, equalBytes } from '../../../platform/util/bytes.ts';
import { createLru } from '../../../platform/util/lru.ts';

const SECRET = new TextEncoder().encode('simulated signature');

/**
 * A signer whose signature is a hash that any node can compute: only for runs in which no adversary forges it.
 * Signatures are 64 bytes and pass the checks for points of small order.
 */
export function simulatedSigner(seed: Uint8Array): Signer {
  const publicKey = digest(concatBytes(SECRET, seed));
  publicKey[0] = 0x77;
  return { publicKey, sign: (message) => simulatedSignature(publicKey, message) };
}

function simulatedSignature(publicKey: Uint8Array, message: Uint8Array): Uint8Array {
  const half = digest(concatBytes(SECRET, publicKey, message));
  half[0] = 0x77;
  const signature = new Uint8Array(64);
  signature.set(half);
  signature.set(half.subarray(0, 31), 32);
  return signature;
}

/** Verified key and message, by signature array; nodes that received the same message share that array. */
const verified = new WeakMap<Uint8Array, { publicKey: Uint8Array; message: Uint8Array }>();

export const simulatedVerifier: Verifier = {
  verify(publicKey, message, signature) {
    const known = verified.get(signature);
    if (known !== undefined && equalBytes(known.message, message) && equalBytes(known.publicKey, publicKey)) {
      return true;
    }
    const isRight = equalBytes(signature, simulatedSignature(publicKey, message));
    if (isRight) verified.set(signature, { publicKey, message });
    return isRight;
  },
};

/** Maximum number of cached results. */
const REMEMBERED = 50_000;

interface MemoisedVerifier extends Verifier {
  /** The same signer, whose signatures are known to be valid for its key and the signed message. */
  trusting(signer: Signer): Signer;
}

/** Memoises a verifier across nodes: verification is a pure function. */
export function memoisedVerifier(verifier: Verifier): MemoisedVerifier {
  const verdicts = createLru<string, boolean>(REMEMBERED);
  const keyOf = (publicKey: Uint8Array, message: Uint8Array, signature: Uint8Array): string =>
    signature.toHex() + publicKey.toHex() + message.toHex();

  return {
    verify(publicKey, message, signature) {
      const key = keyOf(publicKey, message, signature);
      const known = verdicts.get(key);
      if (known !== undefined) return known;

      const verdict = verifier.verify(publicKey, message, signature);
      verdicts.set(key, verdict);
      return verdict;
    },
    trusting: (signer) => ({
      publicKey: signer.publicKey,
      sign(message) {
        const signature = signer.sign(message);
        verdicts.set(keyOf(signer.publicKey, message, signature), true);
        return signature;
      },
    }),
  };
}
