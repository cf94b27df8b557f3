/** Caches signature verification results by the identity of the signature array. */
import type { Verifier } from '../../chain/protocol/signing.ts';
import { equalBytes } from '../util/bytes.ts';

interface Known {
  publicKey: Uint8Array;
  message: Uint8Array;
  verdict: boolean;
}

/**
 * A caching verifier for nodes that share decoded objects, and hence one array per signature. A cached result applies
 * to the same key and message only; arrays passed in must not be mutated afterwards.
 */
export function identityCachedVerifier(verifier: Verifier): Verifier {
  const bySignature = new WeakMap<Uint8Array, Known>();
  return {
    verify(publicKey, message, signature) {
      const known = bySignature.get(signature);
      const isSame =
        known !== undefined && equalBytes(known.publicKey, publicKey) && equalBytes(known.message, message);
      if (isSame) return known.verdict;
      const verdict = verifier.verify(publicKey, message, signature);
      bySignature.set(signature, { publicKey, message, verdict });
      return verdict;
    },
  };
}
