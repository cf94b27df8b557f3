/** The certificate file of a step's auction: the certificate and the proofs that it is verified against. */
import {
  checkStepCertificate,
  type StepCertificate,
  type StepEvidence,
} from '../../chain/market/certified-step.ts';
import { accountFromName } from '../../chain/protocol/accounts.ts';
import type { ProofRules, ProvenFact, ProvenFile } from '../../chain/protocol/proof-check.ts';
import type { ProofSubject } from '../../chain/protocol/proof-subjects.ts';
import { proofTextOf } from '../../daemon/rpc/proof-text.ts';
import type { Result } from '../../daemon/rpc/schema/methods.ts';
import { invalidProof, requireProof } from './verify.ts';

const FORMAT = 'wattmesh-certificate/1';

interface CertificateFile {
  format: typeof FORMAT;
  certificate: StepCertificate;
  /** In the format of `proofFileToText`. */
  proof: unknown;
}

const textOf = (file: unknown): string => `${JSON.stringify(file, null, 2)}\n`;

/** Keeps only the known fields, in canonical order. */
function canonical({ step, orders, zones, ...sums }: StepCertificate): StepCertificate {
  return {
    step,
    tradedWh: sums.tradedWh,
    hubPriceMicroEurPerKwh: sums.hubPriceMicroEurPerKwh,
    orders: orders.map(({ account, sequence, filledWh }) => ({ account, sequence, filledWh })),
    zones: zones.map((zone) => ({
      priceMicroEurPerKwh: zone.priceMicroEurPerKwh,
      netImportWh: zone.netImportWh,
      lowMicroEurPerKwh: zone.lowMicroEurPerKwh,
      highMicroEurPerKwh: zone.highMicroEurPerKwh,
    })),
  };
}

/** Serialises a `market_getCertificate` response as a certificate file. */
export function certificateText(answer: Result<'market_getCertificate'>): string {
  const orders = answer.orders.map(({ member, ...order }) => ({
    account: accountFromName(member)!,
    ...order,
  }));
  const file: CertificateFile = {
    format: FORMAT,
    certificate: canonical({ ...answer, orders }),
    proof: JSON.parse(proofTextOf(answer.proofs)),
  };
  return textOf(file);
}

/** Parses a certificate file without validating it; null for any other format. */
function readFile(text: string): CertificateFile | null {
  try {
    const value = JSON.parse(text) as CertificateFile | null;
    return value?.format === FORMAT ? value : null;
  } catch {
    return null;
  }
}

/** Extracts the evidence for one step from a verified proof file. */
export function evidenceOf({ facts }: ProvenFile): StepEvidence {
  const only = <S extends ProofSubject>(subject: S) => {
    const found = facts.filter((fact) => fact.subject === subject);
    if (found.length !== 1)
      throw invalidProof(
        'subject',
        'proof.proofs',
        `contain ${found.length} proofs of "${subject}", expected 1`,
      );
    return found[0]!.value as Extract<ProvenFact, { subject: S }>['value'];
  };
  return {
    clearing: only('clearing'),
    trades: only('trades'),
    book: only('step-book'),
    members: only('members'),
    policy: only('policy'),
    market: only('market'),
  };
}

export interface CheckedCertificate {
  proven: ProvenFile;
  certificate: StepCertificate;
}

/**
 * Verifies a certificate file and, with `requireProof`, its proofs. Null for any other format. Throws PROOF_INVALID.
 */
export function requireCertificate(
  text: string,
  genesisRoot: Uint8Array | null = null,
  rules?: ProofRules,
): CheckedCertificate | null {
  const file = readFile(text);
  if (file === null) return null;
  const { certificate, proof } = file;
  const proven = requireProof(textOf(proof), genesisRoot, rules);
  const evidence = evidenceOf(proven);
  const isComplete = Array.isArray(certificate?.orders) && Array.isArray(certificate.zones);
  if (!isComplete) throw invalidProof('format', 'certificate', 'has no orders or zones');
  const fault = checkStepCertificate(evidence, certificate);
  if (fault !== null) throw invalidProof('clearing', `certificate.${fault.where}`, fault.message);
  if (text !== textOf({ format: FORMAT, certificate: canonical(certificate), proof })) {
    throw invalidProof('text', 'file', 'differs from the canonical text');
  }
  return { proven, certificate };
}
