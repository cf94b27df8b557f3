/** CLI messages about the finality of a proof. */
import { accountName } from '../../chain/protocol/accounts.ts';
import { listWitnesses, type ProvenFile, type UnprovenQuorum } from '../../chain/protocol/proof-check.ts';
import type { Result } from '../../daemon/rpc/schema/methods.ts';

type Row = Pick<Result<'chain_getProof'>, 'blockHeight' | 'finalityMissing'>;

export function describeUnprovenQuorum({ quorum, miners }: UnprovenQuorum): string {
  return `confirmed by ${quorum} of ${miners} miners, but the file does not show that the change to this lower quorum was final`;
}

/** The fewest miners on whose signatures a fact rests that is not final. */
export function countWitnesses({ headers, facts }: ProvenFile): number {
  const counts = facts.flatMap(({ final, height }) => (final ? [] : listWitnesses(headers, height).length));
  return counts.length === 0 ? 1 : counts.reduce((a, b) => Math.min(a, b));
}

export function finalityLines(verdict: ProvenFile): string[] {
  const { final, vouchedBy, untrustedCheckpoints, unprovenQuorum } = verdict;
  if (final) return ['final: confirmed twice by more than two thirds of the miners'];
  if (unprovenQuorum !== undefined) {
    return [
      `NOT SHOWN TO BE FINAL: ${describeUnprovenQuorum(unprovenQuorum)}`,
      'the block may be on an abandoned branch, or an earlier release left out that evidence; export the proof again from an updated node, or compare the block hash with a node that you trust',
    ];
  }

  const who = vouchedBy.map(accountName).join(', ');
  const witnesses = countWitnesses(verdict);
  const support =
    witnesses === 1
      ? `one miner vouches for ${vouchedBy.length === 1 ? 'it' : 'each block'} (${who})`
      : `${witnesses} miners signed its block or built on it`;
  return [
    `NOT SHOWN TO BE FINAL: ${support}, and could have invented it`,
    ...(untrustedCheckpoints.length === 0
      ? ['ask for a new proof of the final block, or compare the block hash with a node that you trust']
      : untrustedCheckpoints.map(
          (id) =>
            `the file cites recovery checkpoint ${id.toHex()}; only if your regulators signed that hash, verify again with --checkpoint`,
        )),
  ];
}

const REASONS = {
  'not-final': 'is not final yet; export the proof again once "wattmesh status" shows that height as final',
  'headers-not-kept':
    'needs older headers than this node can read; export the proof from a node that has the chain from its genesis',
  'too-long':
    'needs more headers than this node sends, after a long stall of finality; update the node and export the proof again',
} as const;

/** Explains why responses lack a finality proof: one line per reason, naming the highest block. */
export function missingFinalityLines(rows: readonly Row[]): string[] {
  return Object.entries(REASONS).flatMap(([reason, text]) => {
    const heights = rows.filter((row) => row.finalityMissing === reason).map((row) => row.blockHeight);
    return heights.length === 0 ? [] : [`block ${heights.reduce((a, b) => Math.max(a, b))} ${text}`];
  });
}
