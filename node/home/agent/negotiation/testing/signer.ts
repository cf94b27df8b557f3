import type { ContractSigner } from '../interface.ts';
import type { ContractTerms } from '../messages.ts';

/** A stand-in for ed25519 in tests: every field and the signing account in 64 bytes. */
export function fakeSignature(terms: ContractTerms, account: number): Uint8Array {
  const words = [
    account,
    terms.step,
    terms.seller,
    terms.sellerSequence,
    terms.buyer,
    terms.buyerSequence,
    terms.energyWh,
    terms.priceMicroEurPerKwh,
    terms.expiryHeight,
  ];
  const bytes = new Uint8Array(64);
  const view = new DataView(bytes.buffer);
  for (const [i, word] of words.entries()) view.setInt32(4 * i, word | 0);
  return bytes;
}

export function fakeSigner(account: number): ContractSigner {
  return {
    sign: (terms) => fakeSignature(terms, account),
    verify: (terms, by, signature) => fakeSignature(terms, by).every((byte, i) => byte === signature[i]),
  };
}
