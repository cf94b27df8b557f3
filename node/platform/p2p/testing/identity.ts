import { randomBytes } from 'node:crypto';
import { type Identity, identityFromSeed } from '../identity.ts';

export async function generateIdentity(): Promise<Identity> {
  return identityFromSeed(randomBytes(32));
}
