import { pureJsCrypto } from '@chainsafe/libp2p-noise';
import { expect, test } from 'vitest';
import { decodePrivateKey, identityFromSeed } from '../identity.ts';
import { loadIdentityKey, noiseCrypto } from './handshake.ts';

test("a key exchange gives the same secret as Noise's own implementation", () => {
  const theirs = pureJsCrypto.generateX25519KeyPair();
  const seeded = noiseCrypto.generateX25519KeyPairFromSeed(new Uint8Array(32).fill(7));

  for (const ours of [noiseCrypto.generateX25519KeyPair(), seeded]) {
    expect(noiseCrypto.generateX25519SharedKey(ours.privateKey, theirs.publicKey).toHex()).toBe(
      pureJsCrypto.generateX25519SharedKey(theirs.privateKey, ours.publicKey).toHex(),
    );
  }
});

test.each([
  ['of low order', new Uint8Array(32)],
  ['that is too short', new Uint8Array(31).fill(9)],
])('a remote key %s is refused', (_kind, remote) => {
  const { privateKey } = noiseCrypto.generateX25519KeyPair();

  expect(() => noiseCrypto.generateX25519SharedKey(privateKey, remote)).toThrow();
});

test("the identity key signs as libp2p's own does", async () => {
  const { privateKey } = identityFromSeed(new Uint8Array(32).fill(3));
  const message = new TextEncoder().encode('noise-libp2p-static-key:');

  expect((await loadIdentityKey(privateKey).sign(message)).toHex()).toBe(
    (await decodePrivateKey(privateKey).sign(message)).toHex(),
  );
});
