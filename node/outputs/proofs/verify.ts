/** Offline verification of proof files, for the command line and the library. */
import { createProofRules } from '../../chain/consensus/finality-proof.ts';
import {
  checkProofText,
  listWitnesses,
  type ProofRules,
  type ProvenFile,
} from '../../chain/protocol/proof-check.ts';
import { loadVerifier } from '../../platform/crypto/ed25519.ts';
import { WattmeshError } from '../../platform/util/errors.ts';
import { usageError } from '../../platform/util/usage-error.ts';
import { describeUnprovenQuorum, finalityLines } from './finality-notes.ts';

/** `checkpoints`: block hashes of the recovery checkpoints that the reader trusts. Throws USAGE. */
export function proofRules(checkpoints: readonly string[] = []): ProofRules {
  const ids = checkpoints.map((given) => {
    const id = /^(?:0x)?([0-9a-f]{64})$/i.exec(given)?.[1];
    if (id !== undefined) return id.toLowerCase();
    throw usageError(
      `"${given}" is not the hash of a recovery checkpoint`,
      'pass the 64 hex digits of blockHash in the checkpoint file that the regulators signed',
    );
  });
  return createProofRules(loadVerifier().verifier, ids);
}

/** Throws PROOF_INVALID unless every fact is shown to be final. */
export function requireFinal(proven: ProvenFile): void {
  if (proven.final) return;
  const index = proven.facts.findIndex(({ final }) => !final);
  const where = `proofs[${index}]`;
  const { unprovenQuorum, height } = proven.facts[index]!;
  const witnesses = listWitnesses(proven.headers, height).length;
  const support = witnesses === 1 ? 'one miner vouches for it' : `${witnesses} miners vouch for it`;
  const reason = unprovenQuorum ? describeUnprovenQuorum(unprovenQuorum) : support;
  throw new WattmeshError({
    code: 'PROOF_INVALID',
    message: `${where} is not shown to be final: ${reason} (check: finality)`,
    remedy: finalityLines(proven).slice(1).join('; '),
    details: { check: 'finality', where, ...(unprovenQuorum && { unprovenQuorum }) },
  });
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
 * Verifies a proof file offline against the trusted `genesisRoot`. To time the check, load `rules` beforehand. Throws
 * PROOF_INVALID.
 */
export function requireProof(
  text: string,
  genesisRoot: Uint8Array | null = null,
  rules: ProofRules = proofRules(),
): ProvenFile {
  const checked = checkProofText(text, rules);
  if (!checked.ok) throw invalidProof(checked.check, checked.where, checked.message);
  if (genesisRoot !== null && genesisRoot.toHex() !== checked.genesisRoot.toHex()) {
    throw invalidProof(
      'genesis',
      'genesisRoot',
      `is ${checked.genesisRoot.toHex()}, which belongs to another community`,
    );
  }
  return checked;
}
