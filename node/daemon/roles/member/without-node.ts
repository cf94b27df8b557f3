/** Members without a node. Their keys have no holder, so they neither trade nor report; final settlement bills them. */
import { createHash, randomBytes } from 'node:crypto';
import type { Signer } from '../../../chain/protocol/signing.ts';
import { signerFromSeed } from '../../../platform/crypto/ed25519.ts';

/** A hash has no known secret key, and every founder can check that it is one. */
const unusableKey = (label: string): Uint8Array =>
  new Uint8Array(createHash('sha256').update(`wattmesh/without-node/${label}`).digest());

export const NO_METER_KEY: Uint8Array = unusableKey('meter');

/** The account key of a founding member. */
export const unusableAccountKey = (member: number): Uint8Array => unusableKey(`account/${member}`);

/** A registration must be signed by its account key. This one is used once and never stored. */
export const singleUseSigner = (): Signer => signerFromSeed(randomBytes(32));
