/** The file that proves the auction of a step: its certificate beside the file of proofs that it is held against. */
import { checkStepCertificate, type StepCertificate, type StepEvidence } from '../market/certified-step.ts';
import { accountFromName } from '../protocol/accounts.ts';
import type { ProofSubject } from '../protocol/proof.ts';
import type { ProofRules, ProvenFact, ProvenFile } from '../protocol/proof-check.ts';
import { proofTextOf } from '../rpc/proof-text.ts';
import type { Result } from '../rpc/schema/methods.ts';
import { invalidProof, requireProof } from './verify.ts';

const FORMAT = 'wattmesh-certificate/1';

interface CertificateFile {
  format: typeof FORMAT;
  certificate: StepCertificate;
  /** As `proofFileToText` writes it. */
  proof: unknown;
}

const textOf = (file: unknown): string => `${JSON.stringify(file, null, 2)}\n`;

/** With the known fields alone, in their order. */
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

/** The text of the file out of a node's answer. */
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

/** The parts of a text that claims to be such a file; null: it is another. */
function readFile(text: string): CertificateFile | null {
  try {
    const value = JSON.parse(text) as CertificateFile | null;
    return value?.format === FORMAT ? value : null;
  } catch {
    return null;
  }
}

/** What a file of proofs says of the one step that it is about. */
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

/** Checks the text of such a file as `requireProof` does its proofs; null: it is another file. Throws PROOF_INVALID. */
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
