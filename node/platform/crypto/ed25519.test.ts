import { ed25519 } from '@noble/curves/ed25519.js';
import * as fc from 'fast-check';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { isAcceptableKey, type Verifier, verifySignature } from '../../chain/protocol/signing.ts';
import vectors from '../../chain/protocol/vectors/mixed-order.json' with { type: 'json' };
import { browserVerifier } from '../../outputs/dashboard/pages/ledger/signature.ts';
import { fromHex } from '../util/bytes.ts';
import { loadVerifier, SIGNERS, signerFromSeed } from './ed25519.ts';

const cofactored: Verifier = {
  verify: (publicKey, message, signature) => ed25519.verify(signature, message, publicKey, { zip215: false }),
};
const hasSodium = await import('sodium-native' as string).then(
  () => true,
  () => false,
);
const verifiers = {
  node: loadVerifier('node').verifier,
  browser: browserVerifier,
  ...(hasSodium ? { sodium: loadVerifier('sodium').verifier } : {}),
};

describe.each(Object.entries(verifiers))('the %s verifier', (_name, verifier) => {
  it.each(vectors)('$name: $valid', ({ publicKey, message, signature, valid }) => {
    const signed = {
      publicKey: fromHex(publicKey)!,
      message: fromHex(message)!,
      signature: fromHex(signature)!,
    };
    expect(isAcceptableKey(signed.publicKey)).toBe(true);
    expect(verifySignature(cofactored, signed)).toBe(true);
    expect(verifySignature(verifier, signed)).toBe(valid);
  });

  it('accepts an ordinary signature, but not with a flipped bit or an arbitrary key', async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ minLength: 32, maxLength: 32 }), fc.nat(511), (bytes, bit) => {
        const { publicKey, sign } = signerFromSeed(bytes);
        const signature = sign(bytes);
        expect(verifier.verify(publicKey, bytes, signature)).toBe(true);
        expect(verifier.verify(bytes, bytes, signature)).toBe(false);
        signature[bit >> 3]! ^= 1 << (bit & 7);
        expect(verifier.verify(publicKey, bytes, signature)).toBe(false);
      }),
      { seed: 11, numRuns: 30 },
    );
  });
});

it.each(hasSodium ? (['node', 'sodium'] as const) : (['node'] as const))(
  '%s signs as noble does',
  async (name) => {
    await fc.assert(
      fc.property(fc.uint8Array({ minLength: 32, maxLength: 32 }), fc.uint8Array(), (seed, message) => {
        const { publicKey, sign } = SIGNERS[name](seed);
        expect(publicKey).toEqual(ed25519.getPublicKey(seed));
        expect([sign(message), sign(seed)]).toEqual([ed25519.sign(message, seed), ed25519.sign(seed, seed)]);
      }),
      { seed: 12, numRuns: 30 },
    );
  },
);

describe('a library that verifies with the cofactor', () => {
  it('is replaced by node:crypto, with a warning', () => {
    const warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => {});
    onTestFinished(() => warn.mockRestore());
    expect(loadVerifier(undefined, { sodium: () => cofactored, node: () => verifiers.node }).name).toBe(
      'node',
    );
    expect(warn).toHaveBeenCalledWith(expect.stringContaining('sodium-native'), {
      code: 'SIGNATURE_SELF_TEST',
    });
  });

  it.each(['sodium', 'node'] as const)('is an error when %s is the only choice', (only) => {
    expect(() => loadVerifier(only, { sodium: () => cofactored, node: () => cofactored })).toThrow(
      expect.objectContaining({ code: 'SIGNATURE_SELF_TEST' }),
    );
  });
});
