import { createHash } from 'node:crypto';
import { loadVerifier, signerFromSeed } from '../../crypto/ed25519.ts';
import { equalBytes } from '../../util/bytes.ts';
import type { KeyStatus, Membership } from '../interface.ts';
import { bytesOf } from './nodes.ts';

const signerOf = (name: string) => signerFromSeed(createHash('sha256').update(name).digest());

/** A node that holds the key of `name`; tests may change `roster` while it runs. */
export function testMembership(name: string, roster: Record<string, KeyStatus>, work = 1n): Membership {
  return {
    genesisRoot: bytesOf('root', 32),
    genesisBytes: bytesOf('genesis'),
    signers: [signerOf(name)],
    verifier: loadVerifier('node').verifier,
    statusOf: (keys) =>
      Object.entries(roster).find(([known]) =>
        keys.some((key) => equalBytes(key, signerOf(known).publicKey)),
      )?.[1] ?? 'unknown',
    work: () => work,
    downloadProtocols: ['echo'],
    answerApplicant: async () => bytesOf('terms'),
  };
}
