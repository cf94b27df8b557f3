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

export function calibrate(): Calibration {
  const { name: library, verifier } = loadVerifier();
  const signer = signerFromSeed(new Uint8Array(32).fill(1));
  const message = new Uint8Array(32);
  const signature = signer.sign(message);

  const rates = Array.from({ length: ROUNDS }, () => {
    const startMs = cpuTimeMs();
    for (let i = 0; i < CHECKS_PER_ROUND; i++) verifier.verify(signer.publicKey, message, signature);
    return (1000 * CHECKS_PER_ROUND) / (cpuTimeMs() - startMs);
  });
  return { signatureChecksPerSecond: Math.round(median(rates)), library };
}
