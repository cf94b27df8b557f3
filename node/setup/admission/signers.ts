import type { NodeKeys } from '../../config/node-config.ts';
import { signerFromSeed } from '../../crypto/ed25519.ts';
import type { Signer } from '../../protocol/signing.ts';
import { fromHex } from '../../util/bytes.ts';

/** The keys that can prove membership. A meter key cannot: it may sit in a device that others handle. */
export function membershipSigners({ account, nextAccount, oracle, regulator, feeder }: NodeKeys): Signer[] {
  return [account, nextAccount, oracle, regulator, feeder].flatMap((seed) =>
    seed ? [signerFromSeed(fromHex(seed)!)] : [],
  );
}
