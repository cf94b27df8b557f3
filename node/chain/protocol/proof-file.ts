/**
 * A proof file, verifiable without a node: the genesis root, the authors' keys proven under it, signed headers, and a
 * Merkle branch per proven value. The text is canonical, so any changed byte is detected.
 */
import { concatBytes, fromHex } from '../../platform/util/bytes.ts';
import { toHex } from '../../platform/util/hex.ts';
import { PROOF_SUBJECTS, type ProofSubject } from './proof-subjects.ts';

export const PROOF_FORMAT = 'wattmesh-proof/1';

export interface ProofFile {
  genesisRoot: Uint8Array;
  /** Keys that sign the headers: entries of the genesis, each with its branch up to the genesis root. */
  miners: { index: number; encoded: Uint8Array; branch: Uint8Array[] }[];
  /** Signed headers that signal later keys, by ascending height, each signed by a key proven before it. */
  minerChanges?: Uint8Array[];
  /** SSZ bytes of signed headers, by ascending height. */
  headers: Uint8Array[];
  /** Id of the last header if the headers form an unbroken chain; null if they are independent. */
  tip: Uint8Array | null;
  proofs: ProofEntry[];
  /** Without it, each proof rests on the signature of one miner. */
  finality?: FinalityProof;
}

/** Evidence that blocks are final (docs/protocol/finality-proofs.md). Branches lead to the genesis root. */
export interface FinalityProof {
  /** SSZ bytes of all founding miners. */
  miners: Uint8Array;
  minersBranch: Uint8Array[];
  /** The genesis parameter `finalityDepth`. */
  depth: number;
  depthBranch: Uint8Array[];
  /** SSZ bytes of signed headers, by ascending height. */
  headers: Uint8Array[];
}

export interface ProofEntry {
  subject: ProofSubject;
  /** Height of the header that the proof leads to. */
  height: number;
  gindex: bigint;
  /** SSZ bytes of the subject. */
  encoded: Uint8Array;
  branch: Uint8Array[];
}

/** Checks in the order in which they are made. */
export const PROOF_CHECKS = [
  'format',
  'genesis',
  'key',
  'header',
  'work',
  'author',
  'signature',
  'chain',
  'subject',
  'branch',
  'finality',
  'text',
] as const;
export type ProofCheck = (typeof PROOF_CHECKS)[number];

/** The failed check, its location in the file and the reason. */
export interface ProofFailure {
  ok: false;
  check: ProofCheck;
  /** Such as `headers[0].signature`. */
  where: string;
  message: string;
}

export function failure(check: ProofCheck, where: string, message: string): ProofFailure {
  return { ok: false, check, where, message };
}

/** The canonical text: two spaces of indent, bytes as lower-case hex, the nodes of a branch in one row. */
export function proofFileToText(file: ProofFile): string {
  const branchText = (branch: readonly Uint8Array[]) => toHex(concatBytes(...branch));
  const json = {
    format: PROOF_FORMAT,
    genesisRoot: toHex(file.genesisRoot),
    miners: file.miners.map(({ index, encoded, branch }) => ({
      index,
      encoded: toHex(encoded),
      branch: branchText(branch),
    })),
    ...(file.minerChanges?.length ? { minerChanges: file.minerChanges.map(toHex) } : {}),
    headers: file.headers.map(toHex),
    tip: file.tip === null ? null : toHex(file.tip),
    proofs: file.proofs.map(({ subject, height, gindex, encoded, branch }) => ({
      subject,
      height,
      gindex: gindex.toString(),
      encoded: toHex(encoded),
      branch: branchText(branch),
    })),
    finality: file.finality && {
      miners: toHex(file.finality.miners),
      minersBranch: branchText(file.finality.minersBranch),
      depth: file.finality.depth,
      depthBranch: branchText(file.finality.depthBranch),
      headers: file.finality.headers.map(toHex),
    },
  };
  return `${JSON.stringify(json, null, 2)}\n`;
}

/** Internal parse error, caught by `proofFileFromText`. */
class ProofParseError extends Error {
  readonly where: string;

  constructor(where: string, message: string) {
    super(message);
    this.where = where;
  }
}

type Fields = Readonly<Record<string, unknown>>;

function parseObject(
  value: unknown,
  where: string,
  keys: readonly string[],
  optional: readonly string[] = [],
): Fields {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) {
    throw new ProofParseError(where, 'is not an object');
  }

  for (const key of keys)
    if (!Object.hasOwn(value, key)) throw new ProofParseError(`${where}.${key}`, 'is missing');
  for (const key of Object.keys(value)) {
    if (!keys.includes(key) && !optional.includes(key))
      throw new ProofParseError(where, `has an unknown field ${JSON.stringify(key)}`);
  }
  return value as Fields;
}

function parseList(value: unknown, where: string): readonly unknown[] {
  if (!Array.isArray(value)) throw new ProofParseError(where, 'is not an array');
  return value;
}

function parseBytes(value: unknown, where: string, length?: number): Uint8Array {
  const bytes = typeof value === 'string' && value === value.toLowerCase() ? fromHex(value) : null;
  if (bytes === null) throw new ProofParseError(where, 'is not lower-case hex');
  if (length !== undefined && bytes.length !== length) {
    throw new ProofParseError(where, `has ${bytes.length} bytes, not ${length}`);
  }
  return bytes;
}

function parseNumber(value: unknown, where: string): number {
  if (Number.isSafeInteger(value) && (value as number) >= 0) return value as number;
  throw new ProofParseError(where, 'is not a whole number');
}

function parseBranch(value: unknown, where: string): Uint8Array[] {
  const bytes = parseBytes(value, where);
  if (bytes.length % 32 !== 0) throw new ProofParseError(where, 'is not a sequence of 32-byte nodes');
  return Array.from({ length: bytes.length / 32 }, (_, i) => bytes.slice(32 * i, 32 * (i + 1)));
}

function parseGindex(value: unknown, where: string): bigint {
  if (typeof value === 'string' && /^[1-9][0-9]{0,39}$/.test(value)) return BigInt(value);
  throw new ProofParseError(where, 'is not a generalised index');
}

function parseSubject(value: unknown, where: string): ProofSubject {
  const subject = PROOF_SUBJECTS.find((known) => known === value);
  if (subject === undefined) throw new ProofParseError(where, 'is not a known proof subject');
  return subject;
}

function parseFinality(value: unknown, where: string): FinalityProof {
  const fields = parseObject(value, where, ['miners', 'minersBranch', 'depth', 'depthBranch', 'headers']);
  return {
    miners: parseBytes(fields.miners, `${where}.miners`),
    minersBranch: parseBranch(fields.minersBranch, `${where}.minersBranch`),
    depth: parseNumber(fields.depth, `${where}.depth`),
    depthBranch: parseBranch(fields.depthBranch, `${where}.depthBranch`),
    headers: parseList(fields.headers, `${where}.headers`).map((entry, i) =>
      parseBytes(entry, `${where}.headers[${i}]`),
    ),
  };
}

function parseFile(text: string): ProofFile {
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch (error) {
    throw new ProofParseError('file', `is not JSON: ${(error as Error).message}`);
  }

  const keys = ['format', 'genesisRoot', 'miners', 'headers', 'tip', 'proofs'];
  const fields = parseObject(value, 'file', keys, ['minerChanges', 'finality']);
  if (fields.format !== PROOF_FORMAT) throw new ProofParseError('format', `is not "${PROOF_FORMAT}"`);

  return {
    genesisRoot: parseBytes(fields.genesisRoot, 'genesisRoot', 32),
    miners: parseList(fields.miners, 'miners').map((entry, i) => {
      const where = `miners[${i}]`;
      const miner = parseObject(entry, where, ['index', 'encoded', 'branch']);
      return {
        index: parseNumber(miner.index, `${where}.index`),
        encoded: parseBytes(miner.encoded, `${where}.encoded`),
        branch: parseBranch(miner.branch, `${where}.branch`),
      };
    }),
    ...(fields.minerChanges === undefined
      ? {}
      : {
          minerChanges: parseList(fields.minerChanges, 'minerChanges').map((entry, i) =>
            parseBytes(entry, `minerChanges[${i}]`),
          ),
        }),
    headers: parseList(fields.headers, 'headers').map((entry, i) => parseBytes(entry, `headers[${i}]`)),
    tip: fields.tip === null ? null : parseBytes(fields.tip, 'tip', 32),
    proofs: parseList(fields.proofs, 'proofs').map((entry, i) => {
      const where = `proofs[${i}]`;
      const proof = parseObject(entry, where, ['subject', 'height', 'gindex', 'encoded', 'branch']);
      return {
        subject: parseSubject(proof.subject, `${where}.subject`),
        height: parseNumber(proof.height, `${where}.height`),
        gindex: parseGindex(proof.gindex, `${where}.gindex`),
        encoded: parseBytes(proof.encoded, `${where}.encoded`),
        branch: parseBranch(proof.branch, `${where}.branch`),
      };
    }),
    ...(fields.finality === undefined ? {} : { finality: parseFinality(fields.finality, 'finality') }),
  };
}

/** Parses a proof file; never throws on untrusted input. */
export function proofFileFromText(text: string): ProofFile | ProofFailure {
  try {
    return parseFile(text);
  } catch (error) {
    if (error instanceof ProofParseError) return failure('format', error.where, error.message);
    throw error;
  }
}
