/** `wattmesh proof verify`. */

import { jsonOf } from '../../../daemon/rpc/codec.ts';
import { requireCertificate } from '../../../outputs/proofs/certificate-file.ts';
import { countWitnesses } from '../../../outputs/proofs/finality-notes.ts';
import { proofRules, requireFinal, requireProof } from '../../../outputs/proofs/verify.ts';
import { genesisRootFrom, readText } from '../../document-files.ts';
import { printResult } from '../../output.ts';
import { certificateLines, provenLines } from './verify.ts';

interface Options {
  file: string;
  genesis: string | undefined;
  checkpoint: string[] | undefined;
  requireFinal: boolean;
  currency: string;
  json: boolean;
}

export async function verifyFile(args: Options): Promise<void> {
  const trusted = args.genesis === undefined ? null : genesisRootFrom(args.genesis);
  const text = readText(args.file);
  // Load the signature library before the timer starts, like the hasher.
  const rules = proofRules(args.checkpoint);
  const startedMs = performance.now();
  const certified = requireCertificate(text, trusted, rules);
  const proven = certified?.proven ?? requireProof(text, trusted, rules);
  const tookMs = performance.now() - startedMs;
  if (args.requireFinal) requireFinal(proven);
  const witnesses = countWitnesses(proven);
  const whose = witnesses === 1 ? "one miner's" : `${witnesses} miners'`;
  const verdict = proven.final ? 'valid' : `valid only as ${whose} word`;
  printResult(args.json, jsonOf({ ...proven, ...certified }), () => [
    ...(certified === null ? provenLines(proven, args.currency) : certificateLines(certified, args.currency)),
    `checked in ${tookMs.toFixed(1)} ms`,
    trusted === null
      ? `${verdict} for the genesis root shown; compare it with yours, or pass --genesis`
      : verdict,
  ]);
}
