/** Decides from the headers in a proof file which blocks are final (docs/adr/0040-proofs-of-finality.md). */

import { equalBytes } from '../../platform/util/bytes.ts';
import { toHex } from '../../platform/util/hex.ts';
import { accountName } from '../protocol/accounts.ts';
import { decode } from '../protocol/codec.ts';
import { decodeSignal } from '../protocol/miner-signal.ts';
import { FINALITY_DEPTH_GINDEX, MINERS_GINDEX, verifyBranch } from '../protocol/proof.ts';
import type { CheckedFinality, ProofRules, UnprovenQuorum } from '../protocol/proof-check.ts';
import { type FinalityProof, failure, type ProofFailure } from '../protocol/proof-file.ts';
import { headerMessage, type Verifier, verifySignature } from '../protocol/signing.ts';
import { Miners, Params, SignedHeader } from '../protocol/types.ts';
import { isKnownVersion, rulesOfVersion } from '../protocol/versions.ts';
import { createFinality, type Finality, quorumOf } from './finality.ts';
import { type HeaderNode, linkHeader } from './header-chain.ts';
import {
  authorsOf,
  checkSignal,
  initialSchedule,
  listChangesUpTo,
  type MinerSchedule,
  pendingSets,
} from './miner-set.ts';
import { FLOOR_TARGET, isBelowTarget } from './target.ts';

/** `checkpoints`: hex ids of the recovery checkpoints that the reader trusts. */
export function createProofRules(verifier: Verifier, checkpoints: readonly string[] = []): ProofRules {
  return {
    verifier,
    // A header is checked against its own target, which may never exceed the floor.
    hasWork: ({ body }, id) => body.target <= FLOOR_TARGET && isBelowTarget(id, body.target),
    checkFinality: (proof, genesisRoot, rules) => checkFinality(proof, { genesisRoot, rules, checkpoints }),
  };
}

interface Context {
  genesisRoot: Uint8Array;
  rules: ProofRules;
  checkpoints: readonly string[];
}

/** Consecutive headers. */
interface Run {
  finality: Finality;
  tip: HeaderNode;
  /** In ascending order. */
  notYetFinal: HeaderNode[];
}

const invalid = (where: string, message: string) => failure('finality', `finality.${where}`, message);

/**
 * Whether a gap after `tip` could hide a branch on which an earlier, larger quorum still applies. That is ruled out once
 * the set in force has finalised its own handover.
 */
export function mayHideLargerQuorum(finality: Finality, tip: HeaderNode): boolean {
  const { inForce, sinceHeight } = finality.minerSchedule(tip);
  if (finality.finalHeight(tip) >= sinceHeight) return false;

  const quorum = quorumOf(inForce.miners.length);
  return listChangesUpTo(inForce).some(({ previous }) => quorumOf(previous.miners.length) > quorum);
}

function checkFinality(proof: FinalityProof, context: Context): CheckedFinality | ProofFailure {
  const founding = proveFoundingMiners(proof, context.genesisRoot);
  if ('ok' in founding) return founding;
  if (proof.headers.length === 0) return invalid('headers', 'is empty');

  const finalIds = new Set<string>();
  const unprovenQuorums = new Map<string, UnprovenQuorum>();
  const untrustedCheckpoints: Uint8Array[] = [];
  let run: Run | undefined;
  let isQuorumUnknown = false;

  for (const [i, bytes] of proof.headers.entries()) {
    const signed = decode(SignedHeader, bytes);
    if (signed === null) return invalid(`headers[${i}]`, 'is not a signed header');

    const { body } = signed.header;
    const lastHeight = run?.tip.height ?? 0;
    if (body.height <= lastHeight) return invalid(`headers[${i}].height`, 'is out of order');

    // Runs may be separated by gaps, because votes for a block come only from blocks above it.
    if (run === undefined || body.height > lastHeight + 1) {
      const schedule = run?.finality.minerSchedule(run.tip) ?? founding;
      // A gap would hide where a pending change came into force, and so which set votes.
      if (pendingSets(schedule).length > 0) {
        return invalid(`headers[${i}]`, 'follows a gap while a miner change is not in force');
      }
      isQuorumUnknown ||= run !== undefined && mayHideLargerQuorum(run.finality, run.tip);
      run = startRun(signed, schedule, proof.depth);
    }

    const miners = run.finality.minerSchedule(run.tip).inForce.miners.length;
    const fault = extendRun(run, signed, context);
    if (fault !== null) return invalid(`headers[${i}]`, fault);

    const signal = decodeSignal(body);
    if (signal?.kind === 'recovery' && !context.checkpoints.includes(toHex(signal.checkpoint))) {
      untrustedCheckpoints.push(signal.checkpoint);
    }

    // One miner can write a recovery header, so nothing counts after one that the reader does not trust.
    if (untrustedCheckpoints.length > 0) continue;

    const finalHeight = run.finality.finalHeight(run.tip);
    const { notYetFinal } = run;
    while (notYetFinal.length > 0 && notYetFinal[0]!.height <= finalHeight) {
      const { idHex } = notYetFinal.shift()!;
      if (isQuorumUnknown) unprovenQuorums.set(idHex, { quorum: quorumOf(miners), miners });
      else finalIds.add(idHex);
    }
  }

  return { finalIds, unprovenQuorums, untrustedCheckpoints };
}

/** Checks the founding miners and the finality depth against the genesis root. */
function proveFoundingMiners(proof: FinalityProof, root: Uint8Array): MinerSchedule | ProofFailure {
  const miners = decode(Miners, proof.miners);
  if (miners === null) return invalid('miners', 'is not a list of miners');

  const leaf = Miners.hashTreeRoot(miners);
  if (!verifyBranch({ leaf, gindex: MINERS_GINDEX, branch: proof.minersBranch, root })) {
    return invalid('miners', 'does not match the genesis root');
  }

  const isDepth =
    proof.depth < 2 ** 32 &&
    verifyBranch({
      leaf: Params.fields.finalityDepth.hashTreeRoot(proof.depth),
      gindex: FINALITY_DEPTH_GINDEX,
      branch: proof.depthBranch,
      root,
    });
  return isDepth ? initialSchedule(miners) : invalid('depth', 'does not match the genesis root');
}

/**
 * Starts from a stand-in for the parent of `first`. Votes for a block come only from blocks above it, so from `first` on
 * the run reaches the same result as a node that has the whole chain.
 */
function startRun(first: SignedHeader, schedule: MinerSchedule, depth: number): Run {
  const { body } = first.header;
  const { miners } = schedule.inForce;
  const height = body.height - 1;
  const header = { ...first.header, body: { ...body, height, minersRoot: Miners.hashTreeRoot([...miners]) } };

  const tip = linkHeader(null, { ...first, header }, body.parent);
  const finality = createFinality({ depth, miners });
  finality.restore(tip, { justified: height, settled: height, schedule });
  return { finality, tip, notYetFinal: [] };
}

/** Appends a header to the run, or returns the reason why it is invalid. */
function extendRun(run: Run, signed: SignedHeader, { genesisRoot, rules }: Context): string | null {
  const { header, signature } = signed;
  const { body } = header;
  if (!isKnownVersion(body.version)) return `has the unknown version ${body.version}`;
  if (!equalBytes(body.parent, run.tip.id)) return 'is not a child of the previous header';

  const node = linkHeader(run.tip, signed);
  if (!rules.hasWork(header, node.id)) return 'does not meet its target';

  const schedule = run.finality.minerSchedule(run.tip);
  const parent = run.tip.signed.header.body;
  // Honest headers name the decreed miners, so their votes cannot be counted against an outdated set.
  const hasOtherMiners = rulesOfVersion(body.version).changesAuthorities
    ? checkSignal(schedule, parent, body) !== null
    : !equalBytes(body.minersRoot, parent.minersRoot);
  if (hasOtherMiners) return 'does not follow from the miner changes before it';

  const name = accountName(body.author);
  const miner = authorsOf(schedule, body).find(({ member }) => member === body.author);
  if (miner === undefined) return `is by ${name}, who is not a miner at that height`;
  const message = headerMessage(genesisRoot, header);
  if (!verifySignature(rules.verifier, { publicKey: miner.key, message, signature })) {
    return `is not signed by ${name}`;
  }

  run.tip = node;
  run.notYetFinal.push(node);
  return null;
}
