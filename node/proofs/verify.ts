/** Offline verification of proof files, for the command line and the library. */
import { FLOOR_TARGET, isBelowTarget } from '../consensus/target.ts';
import { loadVerifier } from '../crypto/ed25519.ts';
import { checkProofText, type ProofRules, type ProvenFile } from '../protocol/proof-check.ts';
import { toHex } from '../util/bytes.ts';
import { WattmeshError } from '../util/errors.ts';

/** What a light client holds a header to: work at its own target, which no rule lets rise above the floor. */
export function proofRules(): ProofRules {
  return {
    verifier: loadVerifier().verifier,
    hasWork: ({ body }, id) => body.target <= FLOOR_TARGET && isBelowTarget(id, body.target),
  };
}

export function invalidProof(check: string, where: string, message: string): WattmeshError {
  return new WattmeshError({
    code: 'PROOF_INVALID',
    message: `${where} ${message} (check: ${check})`,
    remedy: 'do not rely on this file; export the proof again from a node that you trust',
    details: { check, where },
  });
}

/**
 * Checks the text of a file of proofs with no node; `genesisRoot` is the one that the reader trusts. Whoever measures the
 * check loads the rules before. Throws PROOF_INVALID.
 */
export function requireProof(
  text: string,
  genesisRoot: Uint8Array | null = null,
  rules: ProofRules = proofRules(),
): ProvenFile {
  const checked = checkProofText(text, rules);
  if (!checked.ok) throw invalidProof(checked.check, checked.where, checked.message);
  if (genesisRoot !== null && toHex(genesisRoot) !== toHex(checked.genesisRoot)) {
    throw invalidProof(
      'genesis',
      'genesisRoot',
      `is ${toHex(checked.genesisRoot)}, which belongs to another community`,
    );
  }
  return checked;
}
