/** Every key of a request signs all of it, which proves that the founder holds the key. */

import { isAcceptableKey, type Verifier, verifySignature } from '../../../chain/protocol/signing.ts';
import { loadVerifier, signerFromSeed } from '../../../platform/crypto/ed25519.ts';
import { fromHex } from '../../../platform/util/bytes.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';
import { digestOf, type FoundingRequest, KEY_NAMES } from './documents.ts';

type ByKey = FoundingRequest['keys'];
export type RequestContent = Pick<FoundingRequest, 'name' | 'terms' | 'home' | 'mines' | 'address'>;

const messageOf = (body: Omit<FoundingRequest, 'signatures'>): Uint8Array =>
  Buffer.concat([Buffer.from('wattmesh/founding-request/1'), digestOf(body)]);

/** `seeds` are the secret keys, in hex. */
export function signRequest(content: RequestContent, seeds: ByKey): FoundingRequest {
  const signer = (name: keyof ByKey) => signerFromSeed(fromHex(seeds[name])!);
  const byKey = (of: (name: keyof ByKey) => Uint8Array) =>
    Object.fromEntries(KEY_NAMES.map((name) => [name, of(name).toHex()])) as ByKey;

  const keys = byKey((name) => signer(name).publicKey);
  const body = { format: 'wattmesh-founding-request', version: 1, ...content, keys } as const;
  return { ...body, signatures: byKey((name) => signer(name).sign(messageOf(body))) };
}

let verifier: Verifier | undefined;

/** Throws FOUNDING_SIGNATURE. */
export function requireSignatures({ signatures, ...body }: FoundingRequest, label: string): void {
  verifier ??= loadVerifier().verifier;
  const message = messageOf(body);

  for (const name of KEY_NAMES) {
    const signed = { publicKey: fromHex(body.keys[name])!, message, signature: fromHex(signatures[name])! };
    if (isAcceptableKey(signed.publicKey) && verifySignature(verifier, signed)) continue;

    throw new WattmeshError({
      code: 'FOUNDING_SIGNATURE',
      message: `${label} was changed after signing: the signature of its ${name} key is invalid`,
      remedy: 'do not edit a request; ask its founder to run "wattmesh genesis request" again',
    });
  }
}
