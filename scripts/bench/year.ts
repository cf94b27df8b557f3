/** CPU time and peak memory of one year of a 100-member market. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { loadVerifier, signerFromSeed } from '../../node/platform/crypto/ed25519.ts';
import { type Benchmark, cpuTimeMs, round } from './interface.ts';
import { usageOf } from './usage.ts';

const STEPS = 8760;
const CHECKS = 20_000;
const RUN = [
  'simulate',
  'run',
  '--market-only',
  '--preset',
  'turin-100',
  '--protect-members',
  '--seed',
  '42',
];

/** CPU seconds for a million signature verifications. */
function millionChecks(): number {
  const { verifier } = loadVerifier();
  const signer = signerFromSeed(new Uint8Array(32).fill(7));
  const message = new Uint8Array(96);
  const signature = signer.sign(message);
  const fromMs = cpuTimeMs();
  for (let i = 0; i < CHECKS; i++) verifier.verify(signer.publicKey, message, signature);
  return ((cpuTimeMs() - fromMs) * 1000) / CHECKS;
}

function study(wattmesh: string, steps: number): { seconds: number; peakMb: number } {
  const out = mkdtempSync(join(tmpdir(), 'wattmesh-bench-year-'));
  try {
    return usageOf(wattmesh, [...RUN, '--steps', String(steps), '--out', out]);
  } finally {
    rmSync(out, { recursive: true, force: true });
  }
}

export function benchYear(wattmesh: string): Benchmark[] {
  const tenth = study(wattmesh, STEPS / 10);
  const before = millionChecks();
  const { seconds, peakMb } = study(wattmesh, STEPS);
  // The machine may be shared, so average its speed before and after the run.
  const checks = (before + millionChecks()) / 2;
  return [
    {
      name: 'market-year',
      value: round(seconds),
      unit: `CPU s for ${STEPS} steps of 100 members, without networking or proof of work`,
      yardstick: { name: 'a million signatures checked on one core', value: round(checks), unit: 'CPU s' },
      ratio: round(seconds / checks),
    },
    {
      name: 'study-memory',
      value: round(peakMb),
      unit: 'MB peak RSS of that year',
      yardstick: { name: `${STEPS / 10} steps`, value: round(tenth.peakMb), unit: 'MB' },
      ratio: round(peakMb / tenth.peakMb),
    },
  ];
}
