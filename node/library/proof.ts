/** Offline proof verification, with the checks of `wattmesh proof verify`. */

import { genesisRoot } from '../chain/consensus/genesis.ts';
import { genesisFromJson } from '../chain/protocol/genesis-file.ts';
import { jsonOf } from '../daemon/rpc/codec.ts';
import { proofTextOf } from '../daemon/rpc/proof-text.ts';
import { requireCertificate } from '../outputs/proofs/certificate-file.ts';
import { invalidProof, proofRules, requireFinal, requireProof } from '../outputs/proofs/verify.ts';
import { fromHex } from '../platform/util/bytes.ts';
import { WattmeshError } from '../platform/util/errors.ts';
import { usageError } from '../platform/util/usage-error.ts';
import type { RpcMethods } from './rpc-types.ts';

export interface VerifyOptions {
  /**
   * The community that you trust: the content of its genesis.json, or its genesis root in hex. Without it, a proof from
   * any community passes, and you must compare `genesisRoot` yourself.
   */
  genesis?: string | Uint8Array;
  /** Throw unless the proof shows every fact to be final. Default: false; then read `final` in the result. */
  requireFinal?: boolean;
  /** Block hashes, in hex, of the recovery checkpoints that you trust. */
  checkpoints?: readonly string[];
}

/** Accounts are numbers (3 is p-0003); amounts of money are decimal strings. */
interface FactValues {
  trade: {
    step: number;
    seller: number;
    buyer: number;
    energyWh: number;
    priceMicroEurPerKwh: number;
    feeNanoEur: string;
  };
  settlement: {
    step: number;
    member: number;
    importWh: number;
    exportWh: number;
    boughtWh: number;
    soldWh: number;
    /** Netting and rewards; absent in steps of protocol 5. */
    sharing?: {
      nettedBoughtWh: number;
      nettedSoldWh: number;
      sharedWh: number;
      poolMicroEurPerKwh: number;
      chargesNanoEur: string;
      bonusNanoEur: string;
      incentiveNanoEur: string;
      reliefNanoEur: string;
      reliefPaidNanoEur: string;
      refundNanoEur: string;
    };
    /** The announced levy and reward; absent unless a rate applied. */
    incentives?: {
      leviedImportWh: number;
      leviedExportWh: number;
      levyNanoEur: string;
      rewardNanoEur: string;
    };
  };
  balance: { creditNanoEur: string; debitNanoEur: string };
}

type ProofResponse = RpcMethods['chain_getProof']['result'];

/** A value in a block, or in the state after that block. */
export type ProvenFact = {
  [S in ProofResponse['subject']]: {
    subject: S;
    height: number;
    blockId: string;
    /** Position in its list; for a balance, the account number. */
    index: number;
    /** Merkle root of the value: the id of a trade or transaction. */
    root: string;
    /** The proof shows the block to be final. */
    final: boolean;
    /** The miner whose signature is the only evidence for the fact; absent if `final`. */
    vouchedBy?: number;
    /** Set if this lowered quorum confirmed the block, but the proof does not show that it applied. */
    unprovenQuorum?: { quorum: number; miners: number };
    value: S extends keyof FactValues ? FactValues[S] : unknown;
  };
}[ProofResponse['subject']];

/** Hashes are lower-case hex. */
export interface VerifiedProof {
  ok: true;
  /** Every fact is shown to be final. If false and without `unprovenQuorum`, one miner could have invented some fact. */
  final: boolean;
  /** Those miners; empty if `final`. */
  vouchedBy: number[];
  /** Recovery checkpoints that the proof cites and that are not in `checkpoints`. */
  untrustedCheckpoints: string[];
  /** Set if every fact that is not final has an `unprovenQuorum`: the smallest. Export again from an updated node. */
  unprovenQuorum?: { quorum: number; miners: number };
  genesisRoot: string;
  headers: {
    height: number;
    id: string;
    author: number;
    timestampMs: number;
    /** Set if the block is not proven final and its key is not in the genesis: the only founding miner that vouches. */
    vouchedBy?: number;
  }[];
  /** The last header, if the proof has an unbroken chain of headers above its block. */
  tip: string | null;
  facts: ProvenFact[];
}

/**
 * Reads the genesis root that the caller trusts; null if the options name no genesis. A misspelt or undefined option
 * must not silently disable the genesis check.
 */
function trustedRoot(options: VerifyOptions): Uint8Array | null {
  if (Object.keys(options).every((key) => key === 'requireFinal' || key === 'checkpoints')) return null;
  const { genesis } = options;
  const text = (genesis instanceof Uint8Array ? new TextDecoder().decode(genesis) : String(genesis)).trim();
  if (text.startsWith('{')) return genesisRoot(genesisFromJson(text).genesis);
  const root = fromHex(text.replace(/^0x/i, ''));
  if (root?.length === 32) return root;
  throw usageError(
    'invalid options: expected { genesis } with the content of genesis.json or 64 hex digits',
    "pass { genesis: readFileSync('genesis.json') }",
  );
}

function textOf(proof: string | Uint8Array | ProofResponse): string {
  if (typeof proof === 'string') return proof;
  if (proof instanceof Uint8Array) return new TextDecoder().decode(proof);
  try {
    // A file that the caller has already parsed.
    if ('format' in proof) return `${JSON.stringify(proof, null, 2)}\n`;
    return proofTextOf([proof]);
  } catch (cause) {
    if (cause instanceof WattmeshError) throw cause;
    throw invalidProof('format', 'proof', 'is neither a proof file nor a result of chain_getProof');
  }
}

/**
 * Verifies the content of a proof file, or a result of `chain_getProof`. Rely only on returned facts that are `final`.
 * Throws a WattmeshError with code `PROOF_INVALID` and `details.check` and `details.where`.
 *
 * @example
 * ```js
 * import { readFileSync } from 'node:fs';
 * import { verifyProof } from 'wattmesh';
 *
 * const { facts } = verifyProof(readFileSync('trade.json'), { genesis: readFileSync('genesis.json') });
 * for (const { subject, value, final } of facts) {
 *   if (subject === 'trade') console.log(`${value.energyWh} Wh, ${final ? 'final' : 'not shown to be final'}`);
 * }
 * ```
 */
export function verifyProof(
  proof: string | Uint8Array | ProofResponse,
  options: VerifyOptions = {},
): VerifiedProof {
  const trusted = trustedRoot(options);
  const { checkpoints = [] } = options;
  if (!Array.isArray(checkpoints)) {
    throw usageError('invalid options: checkpoints is not an array', 'pass { checkpoints: [blockHash] }');
  }
  const rules = proofRules(checkpoints);
  const text = textOf(proof);
  const proven = requireCertificate(text, trusted, rules)?.proven ?? requireProof(text, trusted, rules);
  if (options.requireFinal) requireFinal(proven);
  return jsonOf(proven) as unknown as VerifiedProof;
}
