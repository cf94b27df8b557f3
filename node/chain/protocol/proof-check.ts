/** Verifies a proof file from its headers alone: signatures, proof of work and every Merkle branch. */
import { concatBytes, equalBytes } from '../../platform/util/bytes.ts';
import { toHex } from '../../platform/util/hex.ts';
import { accountName, SYSTEM_ACCOUNT_BASE } from './accounts.ts';
import { blockId, decode } from './codec.ts';
import { decodeSignal } from './miner-signal.ts';
import { minerGindex, placeAt, verifyBranch } from './proof.ts';
import {
  type FinalityProof,
  failure,
  type ProofEntry,
  type ProofFailure,
  type ProofFile,
  proofFileFromText,
  proofFileToText,
} from './proof-file.ts';
import type { ProofSubject } from './proof-subjects.ts';
import {
  ClearingReceipt,
  Prediction,
  PredictionInputs,
  Receipts,
  RegulatorAction,
  SettlementLine,
  Trade,
} from './receipts.ts';
import { headerMessage, isAcceptableKey, type Verifier, verifySignature } from './signing.ts';
import { Account, Balance, MarketScalars, State, StepBook } from './state.ts';
import {
  type Header,
  Miner,
  type Miner as MinerValue,
  Policy,
  SignedHeader,
  type SignedHeader as SignedHeaderValue,
  Transaction,
} from './types.ts';
import { isKnownVersion, rulesOfVersion } from './versions.ts';

export interface ProofRules {
  verifier: Verifier;
  /** Whether a header's id meets its own target, and that target is within the floor. */
  hasWork(header: Header, id: Uint8Array): boolean;
  /** Supplied by `consensus`, which owns the rules of finality. */
  checkFinality(
    proof: FinalityProof,
    genesisRoot: Uint8Array,
    rules: ProofRules,
  ): CheckedFinality | ProofFailure;
}

/** A quorum that miner changes lowered. The file does not show that the change was final, so a larger one may apply. */
export interface UnprovenQuorum {
  quorum: number;
  miners: number;
}

export interface CheckedFinality {
  /** Hex ids of the blocks that are shown to be final. */
  finalIds: ReadonlySet<string>;
  /** By hex id, the blocks that would be final if the quorum that confirmed them were proven. */
  unprovenQuorums: ReadonlyMap<string, UnprovenQuorum>;
  untrustedCheckpoints: Uint8Array[];
}

export interface ProofFinality {
  /** Every fact is in a block that the file shows to be final. */
  final: boolean;
  /** Miners whose signature is the only support for some fact; empty if `final`. */
  vouchedBy: number[];
  /** Recovery checkpoints that the file cites and the reader does not trust. No later header counts. */
  untrustedCheckpoints: Uint8Array[];
  /** Set if every fact that is not final has an unproven quorum: the smallest of them. */
  unprovenQuorum?: UnprovenQuorum | undefined;
}

const TYPES = {
  trade: Trade,
  transaction: Transaction,
  settlement: SettlementLine,
  action: RegulatorAction,
  prediction: Prediction,
  'prediction-inputs': PredictionInputs,
  balance: Account,
  'system-balance': Balance,
  policy: Policy,
  trades: Receipts.fields.trades,
  clearing: ClearingReceipt,
  members: State.fields.members,
  'step-book': StepBook,
  market: MarketScalars,
} as const satisfies Record<ProofSubject, unknown>;

type ValueBySubject = { [S in ProofSubject]: ReturnType<(typeof TYPES)[S]['defaultValue']> };

/** A proven value, located in the block or in the state after it. */
export type ProvenFact = {
  [S in ProofSubject]: {
    subject: S;
    height: number;
    blockId: Uint8Array;
    /** Index in its list; the account for a balance, the ring slot for a step book. */
    index: number;
    value: ValueBySubject[S];
    /** Root of the value: the id of a trade or a transaction. */
    root: Uint8Array;
    /** The file shows the block to be final. */
    final: boolean;
    /** Unless `final`: the founding miner on whose signature alone the fact rests. */
    vouchedBy?: number;
    /** Set if this quorum confirmed the block, and the file lacks only the proof that it applied. */
    unprovenQuorum?: UnprovenQuorum;
  };
}[ProofSubject];

export interface ProvenHeader {
  height: number;
  id: Uint8Array;
  author: number;
  timestampMs: number;
  /** Present if the block is not shown final and its key is not in the genesis: the founding miner on whose signature alone it rests. */
  vouchedBy?: number;
}

interface ProvenKey {
  publicKey: Uint8Array;
  /** Set if the key was introduced by a header at `height`. */
  later?: { height: number; vouchedBy: number };
}

export interface ProvenFile extends ProofFinality {
  ok: true;
  genesisRoot: Uint8Array;
  headers: ProvenHeader[];
  tip: Uint8Array | null;
  facts: ProvenFact[];
}

interface CheckedHeader extends ProvenHeader {
  parent: Uint8Array;
}

const NO_FINALITY: CheckedFinality = {
  finalIds: new Set(),
  unprovenQuorums: new Map(),
  untrustedCheckpoints: [],
};

/**
 * Verifies a proof file; never throws on untrusted input. The result applies to the chain with the file's genesis root,
 * which the caller must compare with a trusted one. One miner can sign any header, so only a fact marked `final` is
 * known to be on the chain.
 */
export function checkProofText(text: string, rules: ProofRules): ProvenFile | ProofFailure {
  const file = proofFileFromText(text);
  if ('ok' in file) return file;
  if (file.proofs.length === 0) return failure('format', 'proofs', 'is empty');

  const keys = checkMiners(file);
  if ('ok' in keys) return keys;
  const unproven = addLaterKeys(file, keys, rules);
  if (unproven !== null) return unproven;

  const headers = checkHeaders(file, keys, rules);
  if ('ok' in headers) return headers;
  const broken = checkLinks(file, headers);
  if (broken !== null) return broken;

  // A signed header is only the word of one miner; the headers that finalise it show that it is on the chain.
  const finality = file.finality ? rules.checkFinality(file.finality, file.genesisRoot, rules) : NO_FINALITY;
  if ('ok' in finality) return finality;

  const isFinal = ({ id }: ProvenHeader) => finality.finalIds.has(toHex(id));
  const byHeight = new Map(headers.map((header) => [header.height, header]));
  const facts: ProvenFact[] = [];
  for (const [i, proof] of file.proofs.entries()) {
    const header = byHeight.get(proof.height);
    if (header === undefined) {
      return failure('header', `proofs[${i}].height`, `the file has no header of height ${proof.height}`);
    }
    const fact = checkProof(proof, `proofs[${i}]`, { header, final: isFinal(header) });
    if ('ok' in fact) return fact;
    const unprovenQuorum = finality.unprovenQuorums.get(toHex(header.id));
    facts.push(unprovenQuorum === undefined ? fact : { ...fact, unprovenQuorum });
  }

  // Only the canonical text is accepted, so that any changed byte is detected.
  const canonical = proofFileToText(file);
  if (text !== canonical) {
    let at = 0;
    while (at < text.length && text[at] === canonical[at]) at++;
    return failure('text', `character ${at}`, 'differs from the canonical text');
  }

  const vouchedBy = [...new Set(facts.flatMap((fact) => fact.vouchedBy ?? []))];
  return {
    ok: true,
    genesisRoot: file.genesisRoot,
    headers: headers.map(({ parent, vouchedBy, ...header }) =>
      vouchedBy === undefined || isFinal(header) ? header : { ...header, vouchedBy },
    ),
    tip: file.tip,
    facts,
    final: vouchedBy.length === 0,
    vouchedBy,
    untrustedCheckpoints: finality.untrustedCheckpoints,
    ...findUnprovenQuorum(facts),
  };
}

/** The miners on whose signatures a block rests while it is not final: its author, and those who built on it. */
export function listWitnesses(headers: readonly ProvenHeader[], height: number): number[] {
  // Only headers at consecutive heights are known to be linked.
  const run = headers
    .filter((header) => header.height >= height)
    .filter((header, i) => header.height === height + i);
  return [...new Set(run.map(({ author, vouchedBy }) => vouchedBy ?? author))];
}

function findUnprovenQuorum(facts: readonly ProvenFact[]): Pick<ProofFinality, 'unprovenQuorum'> {
  const open = facts.filter(({ final }) => !final);
  const quorums = open.flatMap(({ unprovenQuorum }) => unprovenQuorum ?? []);
  // A fact that rests on one miner alone decides the verdict.
  if (open.length === 0 || quorums.length < open.length) return {};
  return { unprovenQuorum: quorums.reduce((a, b) => (b.quorum < a.quorum ? b : a)) };
}

function checkMiners(file: ProofFile): Map<number, ProvenKey[]> | ProofFailure {
  const keys = new Map<number, ProvenKey[]>();
  for (const [i, { index, encoded, branch }] of file.miners.entries()) {
    const where = `miners[${i}]`;
    const miner: MinerValue | null = decode(Miner, encoded);
    if (miner === null) return failure('key', `${where}.encoded`, 'is not a valid genesis miner');
    const gindex = minerGindex(index);
    if (gindex === null) return failure('key', `${where}.index`, 'is outside the miner list');

    const leaf = Miner.hashTreeRoot(miner);
    if (!verifyBranch({ leaf, gindex, branch, root: file.genesisRoot })) {
      return failure('genesis', where, 'the key proof does not match the genesis root');
    }

    if (keys.has(miner.member)) return failure('key', where, 'is given twice');
    keys.set(miner.member, [{ publicKey: miner.key }]);
  }
  return keys;
}

/** Returns the key that signed the header. */
function checkAuthor(
  { header, signature }: SignedHeaderValue,
  where: string,
  { file, keys, rules }: { file: ProofFile; keys: ReadonlyMap<number, ProvenKey[]>; rules: ProofRules },
): ProvenKey | ProofFailure {
  if (!rules.hasWork(header, blockId(header))) {
    return failure('work', where, 'the hash of the header does not meet its target');
  }

  const name = accountName(header.body.author);
  const known = keys.get(header.body.author);
  if (known === undefined) return failure('author', `${where}.author`, `the file has no key of ${name}`);

  const message = headerMessage(file.genesisRoot, header);
  const { changesAuthorities } = rulesOfVersion(header.body.version);
  const key = known
    .filter(({ later }) => later === undefined || (changesAuthorities && later.height < header.body.height))
    .find(({ publicKey }) => verifySignature(rules.verifier, { publicKey, message, signature }));
  return key ?? failure('signature', `${where}.signature`, `${name} did not sign this header`);
}

/** On this path, a key added after genesis is backed by only one miner's signature. */
function addLaterKeys(
  file: ProofFile,
  keys: Map<number, ProvenKey[]>,
  rules: ProofRules,
): ProofFailure | null {
  for (const [i, bytes] of (file.minerChanges ?? []).entries()) {
    const where = `minerChanges[${i}]`;
    const signed = decode(SignedHeader, bytes);
    const signal = signed && decodeSignal(signed.header.body);
    if (signed === null || signal?.kind !== 'change' || !isAcceptableKey(signal.newKey)) {
      return failure('key', where, 'is not a header that adds a miner key');
    }

    const key = checkAuthor(signed, where, { file, keys, rules });
    if ('ok' in key) return key;

    const { height, author } = signed.header.body;
    const later = { height, vouchedBy: key.later?.vouchedBy ?? author };
    keys.set(signal.member, [...(keys.get(signal.member) ?? []), { publicKey: signal.newKey, later }]);
  }
  return null;
}

function checkHeaders(
  file: ProofFile,
  keys: ReadonlyMap<number, ProvenKey[]>,
  rules: ProofRules,
): CheckedHeader[] | ProofFailure {
  const headers: CheckedHeader[] = [];
  for (const [i, bytes] of file.headers.entries()) {
    const where = `headers[${i}]`;
    const signed: SignedHeaderValue | null = decode(SignedHeader, bytes);
    if (signed === null) return failure('header', where, 'is not a signed header');

    const { version, height, author, timestampMs, parent } = signed.header.body;
    if (!isKnownVersion(version)) return failure('header', `${where}.version`, `is ${version}`);
    if (height === 0) return failure('header', `${where}.height`, 'is 0: the genesis block is unsigned');

    const last = headers.at(-1);
    if (last !== undefined && height <= last.height) {
      return failure('header', `${where}.height`, `is ${height} after ${last.height}`);
    }

    const key = checkAuthor(signed, where, { file, keys, rules });
    if ('ok' in key) return key;

    const id = blockId(signed.header);
    headers.push({
      height,
      id,
      author,
      timestampMs,
      parent,
      ...(key.later && { vouchedBy: key.later.vouchedBy }),
    });
  }
  return headers;
}

/** Checks that headers at consecutive heights are parent and child; with a tip, all must be consecutive. */
function checkLinks(file: ProofFile, headers: readonly CheckedHeader[]): ProofFailure | null {
  for (const [i, header] of headers.entries()) {
    const before = headers[i - 1];
    if (before === undefined) continue;
    if (header.height === before.height + 1) {
      if (equalBytes(header.parent, before.id)) continue;
      return failure('chain', `headers[${i}].parent`, 'does not match the previous header');
    }
    if (file.tip !== null) return failure('chain', `headers[${i}].height`, 'is out of order');
  }

  const last = headers.at(-1);
  if (file.tip === null || (last !== undefined && equalBytes(last.id, file.tip))) return null;
  return failure('chain', 'tip', 'is not the last header');
}

function checkProof(
  proof: ProofEntry,
  where: string,
  { header, final }: { header: CheckedHeader; final: boolean },
): ProvenFact | ProofFailure {
  const { subject, height, gindex, encoded, branch } = proof;

  // A branch proves only a hash: its index decides what kind of value that is.
  const place = placeAt(gindex);
  if (place === null || place.subject !== subject) {
    return failure('subject', `${where}.gindex`, `is not a valid index for a ${subject}`);
  }

  const type = TYPES[subject] as typeof Trade;
  const value = decode(type, encoded);
  if (value === null) return failure('subject', `${where}.encoded`, `is not a valid ${subject}`);

  const root = type.hashTreeRoot(value);
  if (!verifyBranch({ leaf: root, gindex, branch, root: header.id })) {
    return failure('branch', where, `does not match the hash of block ${height}`);
  }

  const index = subject === 'system-balance' ? SYSTEM_ACCOUNT_BASE + place.index : place.index;
  const witness = final ? {} : { vouchedBy: header.vouchedBy ?? header.author };
  return {
    subject,
    height,
    blockId: header.id,
    index,
    value,
    root,
    final,
    ...witness,
  } as unknown as ProvenFact;
}

/** Size of a proof in bytes, excluding headers and their authors' keys. */
export function proofBytes({ encoded, branch }: ProofEntry): number {
  return concatBytes(encoded, ...branch).length;
}
