/** Chooses a node's signature verifier. */
import type { NodeConfig } from '../../inputs/config/node-config.ts';
import { identityCachedVerifier } from '../../platform/crypto/cached-verifier.ts';
import { loadVerifier } from '../../platform/crypto/ed25519.ts';
import { isLight } from './assembly.ts';

let sharedVerifier: ReturnType<typeof loadVerifier> | undefined;

/** The light nodes of a process share decoded headers and intents, so each signature is checked once for all. */
export function chooseVerifier(config: NodeConfig): ReturnType<typeof loadVerifier> {
  if (!isLight(config)) return loadVerifier();

  if (sharedVerifier === undefined) {
    const { name, verifier } = loadVerifier();
    sharedVerifier = { name, verifier: identityCachedVerifier(verifier) };
  }
  return sharedVerifier;
}
