/** Ed25519 verification in the browser, with the same results as a node. */
import { ed25519 } from '@noble/curves/ed25519.js';
import { bytesToNumberLE } from '@noble/curves/utils.js';
import { sha512 } from '@noble/hashes/sha2.js';
import type { Verifier } from '../../../../chain/protocol/signing.ts';
import { concatBytes, equalBytes } from '../../../../platform/util/bytes.ts';

const { Point } = ed25519;

/**
 * Checks the cofactorless equation `[S]B = R + [k]A` (protocol, section 4). `ed25519.verify` multiplies by the
 * cofactor, so it accepts mixed-order signatures that nodes reject.
 */
export const browserVerifier: Verifier = {
  verify(publicKey, message, signature) {
    if (signature.length !== 64 || !ed25519.utils.isValidPublicKey(publicKey, false)) return false;
    const key = Point.fromBytes(publicKey);
    const r = signature.subarray(0, 32);
    const s = bytesToNumberLE(signature.subarray(32));
    if (s >= Point.Fn.ORDER || key.isSmallOrder()) return false;
    const k = bytesToNumberLE(sha512(concatBytes(r, publicKey, message))) % Point.Fn.ORDER;
    return equalBytes(Point.BASE.multiplyUnsafe(s).subtract(key.multiplyUnsafe(k)).toBytes(), r);
  },
};
