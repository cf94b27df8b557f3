/** Browser replacement for the protocol's SHA-256 package, whose WebAssembly the dashboard's CSP forbids. */
import {
  byteArrayIntoHashObject,
  byteArrayToHashObject,
  type HashObject,
  hashObjectToByteArray,
} from '@chainsafe/as-sha256/lib/hashObject.js';
import { sha256 } from '@noble/hashes/sha2.js';

export { byteArrayIntoHashObject, byteArrayToHashObject, hashObjectToByteArray };

export function allocUnsafe(size: number): Uint8Array {
  return new Uint8Array(size);
}

/** Hashes input of any length. */
export function digest(data: Uint8Array): Uint8Array {
  return sha256(data);
}

/** Hashes exactly 64 bytes. */
export function digest64(data: Uint8Array): Uint8Array {
  return sha256(data);
}

export function digest64HashObjects(left: HashObject, right: HashObject): HashObject {
  const bytes = new Uint8Array(64);
  hashObjectToByteArray(left, bytes, 0);
  hashObjectToByteArray(right, bytes, 32);
  return byteArrayToHashObject(sha256(bytes), 0);
}
