/** Deterministic testnet keys. Anyone who knows the seed can derive every key, so use them for testing only. */
import { createHash } from 'node:crypto';
import { signerFromSeed } from '../../platform/crypto/ed25519.ts';

/** Derives the 32-byte ed25519 seed for one purpose: SHA-256 over seed and label. */
export function deriveKeySeed(seed: string, label: string): Uint8Array {
  return new Uint8Array(createHash('sha256').update(`wattmesh/testnet/1\0${seed}\0${label}`).digest());
}

/** The ed25519 public key of a 32-byte seed. */
export function publicKeyOf(keySeed: Uint8Array): Uint8Array {
  return signerFromSeed(keySeed).publicKey;
}
