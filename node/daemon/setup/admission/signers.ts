import type { Signer } from '../../../chain/protocol/signing.ts';
import type { NodeKeys } from '../../../inputs/config/node-config.ts';
import { signerFromSeed } from '../../../platform/crypto/ed25519.ts';
import { fromHex } from '../../../platform/util/bytes.ts';

/** The keys that can prove membership. A meter key cannot: it may sit in a device that others handle. */
export function membershipSigners({ account, nextAccount, oracle, regulator, feeder }: NodeKeys): Signer[] {
  return [account, nextAccount, oracle, regulator, feeder].flatMap((seed) =>
    seed ? [signerFromSeed(fromHex(seed)!)] : [],
  );
}
