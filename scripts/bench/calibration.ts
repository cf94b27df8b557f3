/** The speed of this machine at this moment, by which the results of separate runs can be compared. */
import { loadVerifier, signerFromSeed } from '../../node/platform/crypto/ed25519.ts';
import { cpuTimeMs, median } from './interface.ts';

const ROUNDS = 5;
const CHECKS_PER_ROUND = 500;

export interface Calibration {
  /** Per second of CPU time; the median of several rounds. */
  signatureChecksPerSecond: number;
  library: string;
}

/** Times the verification of one valid signature, as the mean of `count` checks. */
export function timeSignatureCheck(count: number, messageBytes = 32): { wallMs: number; cpuMs: number } {
  const { verifier } = loadVerifier();
  const signer = signerFromSeed(new Uint8Array(32).fill(1));
  const message = new Uint8Array(messageBytes);
  const signature = signer.sign(message);

  const from = { wallMs: performance.now(), cpuMs: cpuTimeMs() };
  for (let i = 0; i < count; i++) verifier.verify(signer.publicKey, message, signature);
  return { wallMs: (performance.now() - from.wallMs) / count, cpuMs: (cpuTimeMs() - from.cpuMs) / count };
}

export function calibrate(): Calibration {
  const rates = Array.from({ length: ROUNDS }, () => 1000 / timeSignatureCheck(CHECKS_PER_ROUND).cpuMs);
  return { signatureChecksPerSecond: Math.round(median(rates)), library: loadVerifier().name };
}
