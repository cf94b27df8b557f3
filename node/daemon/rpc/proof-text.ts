/** Builds a proof file from `chain_getProof` responses; shared by the CLI and the browser. */
import { accountFromName, NOBODY } from '../../chain/protocol/accounts.ts';
import { decode, encode } from '../../chain/protocol/codec.ts';
import { type FinalityProof, type ProofFile, proofFileToText } from '../../chain/protocol/proof-file.ts';
import { SignedHeader } from '../../chain/protocol/types.ts';
import { fromHex } from '../../platform/util/bytes.ts';
import { WattmeshError } from '../../platform/util/errors.ts';
import type { Result } from './schema/methods.ts';

type ProofRow = Result<'chain_getProof'>;

function bytesOf(hex: string): Uint8Array {
  return fromHex(hex) ?? new Uint8Array(0);
}

/** A malformed header sorts first; the check of the file refuses it. */
const heightOf = (bytes: Uint8Array): number => decode(SignedHeader, bytes)?.header.body.height ?? 0;

/** The distinct headers among these, lowest first. */
function ascendingHeaders(hex: readonly string[]): Uint8Array[] {
  return [...new Set(hex)]
    .map(bytesOf)
    .map((bytes) => ({ bytes, height: heightOf(bytes) }))
    .sort((a, b) => a.height - b.height)
    .map(({ bytes }) => bytes);
}

/** The headers of several proofs of finality on one chain together prove all their blocks. */
function mergedFinality(rows: readonly ProofRow[]): { finality?: FinalityProof } {
  const proofs = rows.flatMap((row) => row.finality ?? []);
  const [first] = proofs;
  if (first === undefined) return {};

  return {
    finality: {
      miners: bytesOf(first.miners),
      minersBranch: first.minersBranch.map(bytesOf),
      depth: first.depth,
      depthBranch: first.depthBranch.map(bytesOf),
      headers: ascendingHeaders(proofs.flatMap(({ headers }) => headers)),
    },
  };
}

function signedHeaderBytes(row: ProofRow['header']): Uint8Array {
  const { nonce, signature } = row;
  const body = {
    version: row.version,
    height: row.height,
    parent: bytesOf(row.parent),
    timestampMs: row.timestampMs,
    target: BigInt(`0x${row.targetHex}`),
    author: accountFromName(row.author) ?? NOBODY,
    transactionsRoot: bytesOf(row.transactionsRoot),
    receiptsRoot: bytesOf(row.receiptsRoot),
    stateRoot: bytesOf(row.stateRoot),
    minersRoot: bytesOf(row.minersRoot),
    conflicts: bytesOf(row.conflicts),
  };

  return encode(SignedHeader, { header: { body, nonce: bytesOf(nonce) }, signature: bytesOf(signature) });
}

/**
 * The text of a proof file built from a node's responses, with each header and key included once. If responses include
 * headers above their block, the file is a chain up to its last header. Throws PROOF_INVALID if the responses disagree.
 */
export function proofTextOf(rows: readonly ProofRow[]): string {
  const headers = new Map<number, ProofRow['header']>();
  const miners = new Map<number, ProofRow['miners'][number]>();
  for (const row of rows) {
    for (const header of [row.header, ...row.following]) {
      const known = headers.get(header.height);
      if (known !== undefined && known.hash !== header.hash) {
        throw new WattmeshError({
          code: 'PROOF_INVALID',
          message: `the chain changed at height ${header.height} while its proofs were gathered`,
          remedy: 'try again in a moment',
        });
      }
      headers.set(header.height, header);
    }
    for (const miner of row.miners) miners.set(miner.index, miner);
  }

  const ascending = [...headers.values()].sort((a, b) => a.height - b.height);
  const isChain = rows.some(({ following }) => following.length > 0);
  const file: ProofFile = {
    genesisRoot: bytesOf(rows[0]?.genesisRoot ?? ''),
    miners: [...miners.values()]
      .sort((a, b) => a.index - b.index)
      .map(({ index, encoded, branch }) => ({
        index,
        encoded: bytesOf(encoded),
        branch: branch.map(bytesOf),
      })),
    minerChanges: ascendingHeaders(rows.flatMap((row) => row.minerChanges ?? [])),
    headers: ascending.map(signedHeaderBytes),
    tip: isChain ? bytesOf(ascending.at(-1)!.hash) : null,
    proofs: rows.map(({ subject, blockHeight, gindex, encoded, branch }) => ({
      subject,
      height: blockHeight,
      gindex: BigInt(gindex),
      encoded: bytesOf(encoded),
      branch: branch.map(bytesOf),
    })),
    ...mergedFinality(rows),
  };

  return proofFileToText(file);
}
