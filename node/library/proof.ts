/** Offline proof verification, with the checks of `wattmesh proof verify`. */

import { genesisRoot } from '../consensus/genesis.ts';
import { requireCertificate } from '../proofs/certificate-file.ts';
import { invalidProof, requireProof } from '../proofs/verify.ts';
import { genesisFromJson } from '../protocol/genesis-file.ts';
import { jsonOf } from '../rpc/codec.ts';
import { proofTextOf } from '../rpc/proof-text.ts';
import { fromHex } from '../util/bytes.ts';
import { WattmeshError } from '../util/errors.ts';
import { usageError } from '../util/usage-error.ts';
import type { RpcMethods } from './rpc-types.ts';

export interface VerifyOptions {
  /**
   * The community that you trust: the content of its genesis.json, or its genesis root in hex. Without it, a proof from
   * any community passes, and you must compare `genesisRoot` yourself.
   */
  genesis?: string | Uint8Array;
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
    value: S extends keyof FactValues ? FactValues[S] : unknown;
  };
}[ProofResponse['subject']];

/** Hashes are lower-case hex. */
export interface VerifiedProof {
  ok: true;
  genesisRoot: string;
  headers: {
    height: number;
    id: string;
    author: number;
    timestampMs: number;
    /** Present if the signing key is not in the genesis: the founding miner on whose signature alone it rests. */
    vouchedBy?: number;
  }[];
  /** The last header, if the proof has an unbroken chain of headers above its block. */
  tip: string | null;
  facts: ProvenFact[];
}

/** A misspelt or undefined option must not silently disable the genesis check. */
function trustedRoot(options: VerifyOptions): Uint8Array | null {
  if (Object.keys(options).length === 0) return null;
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
 * Verifies the content of a proof file, or a result of `chain_getProof`. Rely only on the returned facts.
 * Throws a WattmeshError with code `PROOF_INVALID` and `details.check` and `details.where`.
 */
export function verifyProof(
  proof: string | Uint8Array | ProofResponse,
  options: VerifyOptions = {},
): VerifiedProof {
  const trusted = trustedRoot(options);
  const text = textOf(proof);
  const proven = requireCertificate(text, trusted)?.proven ?? requireProof(text, trusted);
  return jsonOf(proven) as unknown as VerifiedProof;
}
