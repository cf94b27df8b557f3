/** Merkle proofs from a block's contents, receipts or state to the block hash; a signed header alone verifies them. */
import { concatGindices, digest64, type Node, Tree } from '@chainsafe/persistent-merkle-tree';
import { equalBytes } from '../../platform/util/bytes.ts';
import { PROOF_SUBJECTS, type ProofSubject } from './proof-subjects.ts';
import { Receipts, type Receipts as ReceiptsValue } from './receipts.ts';
import { State, SYSTEM_ACCOUNT_COUNT } from './state.ts';
import {
  Genesis,
  type Genesis as GenesisValue,
  Header,
  type Header as HeaderValue,
  MAX_ACTIONS,
  MAX_MEMBERS,
  MAX_MINERS,
  MAX_STEP_ENTRIES,
  MAX_TRANSACTIONS,
  STEP_RING,
  type Transaction,
  Transactions,
} from './types.ts';

/** Subjects under `receiptsRoot`. */
export type ReceiptSubject =
  'trade' | 'trades' | 'clearing' | 'settlement' | 'action' | 'prediction' | 'prediction-inputs';
/** Subjects under `stateRoot`. */
export type StateSubject = 'balance' | 'system-balance' | 'policy' | 'members' | 'step-book' | 'market';

/** A leaf, its generalised index under the root, and the sibling hashes on its path, from the leaf up. */
export interface BranchProof {
  leaf: Uint8Array;
  gindex: bigint;
  branch: Uint8Array[];
}

const RECEIPTS_ROOT = Header.getPathInfo(['body', 'receiptsRoot']).gindex;
const STATE_ROOT = Header.getPathInfo(['body', 'stateRoot']).gindex;
const TRANSACTIONS_ROOT = Header.getPathInfo(['body', 'transactionsRoot']).gindex;

/** Location of a subject's entries: consecutive indices under one of the header's roots. */
interface Place {
  outer: bigint;
  /** Generalised index of entry 0 under the outer root. */
  inner: bigint;
  count: number;
}

const PLACES: Readonly<Record<ProofSubject, Place>> = {
  trade: {
    outer: RECEIPTS_ROOT,
    inner: Receipts.getPathInfo(['trades', 0]).gindex,
    count: MAX_STEP_ENTRIES,
  },
  transaction: {
    outer: TRANSACTIONS_ROOT,
    inner: Transactions.getPathInfo([0]).gindex,
    count: MAX_TRANSACTIONS,
  },
  settlement: {
    outer: RECEIPTS_ROOT,
    inner: Receipts.getPathInfo(['settlements', 0]).gindex,
    count: MAX_STEP_ENTRIES,
  },
  action: {
    outer: RECEIPTS_ROOT,
    inner: Receipts.getPathInfo(['actions', 0]).gindex,
    count: MAX_ACTIONS,
  },
  prediction: {
    outer: RECEIPTS_ROOT,
    inner: Receipts.getPathInfo(['predictions', 0]).gindex,
    count: MAX_STEP_ENTRIES,
  },
  'prediction-inputs': {
    outer: RECEIPTS_ROOT,
    inner: Receipts.getPathInfo(['predictionInputs', 0]).gindex,
    count: Receipts.fields.predictionInputs.limit,
  },
  balance: { outer: STATE_ROOT, inner: State.getPathInfo(['accounts', 0]).gindex, count: MAX_MEMBERS },
  'system-balance': {
    outer: STATE_ROOT,
    inner: State.getPathInfo(['systemBalances', 0]).gindex,
    count: SYSTEM_ACCOUNT_COUNT,
  },
  policy: { outer: STATE_ROOT, inner: State.getPathInfo(['policy']).gindex, count: 1 },
  trades: { outer: RECEIPTS_ROOT, inner: Receipts.getPathInfo(['trades']).gindex, count: 1 },
  clearing: {
    outer: RECEIPTS_ROOT,
    inner: Receipts.getPathInfo(['clearings', 0]).gindex,
    count: Receipts.fields.clearings.limit,
  },
  members: { outer: STATE_ROOT, inner: State.getPathInfo(['members']).gindex, count: 1 },
  'step-book': { outer: STATE_ROOT, inner: State.getPathInfo(['steps', 0]).gindex, count: STEP_RING },
  market: { outer: STATE_ROOT, inner: State.getPathInfo(['market']).gindex, count: 1 },
};

/** By subject, the generalised index of entry 0 under the block id, and the number of entries. */
const FIRST_ENTRIES = PROOF_SUBJECTS.map((subject) => {
  const { outer, inner, count } = PLACES[subject];
  return { subject, first: concatGindices([outer, inner]), count };
});

/** The subject and entry number at a generalised index; null if no provable subject is there. */
export function placeAt(gindex: bigint): { subject: ProofSubject; index: number } | null {
  for (const { subject, first, count } of FIRST_ENTRIES) {
    const offset = gindex - first;
    if (offset >= 0n && offset < BigInt(count)) return { subject, index: Number(offset) };
  }
  return null;
}

/** Proofs of several receipts of one block, whose tree is built once. */
export function proveReceipts(
  header: HeaderValue,
  receipts: ReceiptsValue,
  wanted: readonly { subject: ReceiptSubject; index: number }[],
): BranchProof[] {
  const node = Receipts.value_toTree(receipts);
  return wanted.map(({ subject, index }) => joinBranches(header, subject, { node, index }));
}

/** Proof of one receipt of the block with this header; `index` is its position in the block's receipts. */
export function proveReceipt(
  header: HeaderValue,
  receipts: ReceiptsValue,
  { subject, index }: { subject: ReceiptSubject; index: number },
): BranchProof {
  return joinBranches(header, subject, { node: Receipts.value_toTree(receipts), index });
}

/** Proof of the trade at `index` of the receipts of the block with this header. */
export function proveTrade(header: HeaderValue, receipts: ReceiptsValue, index: number): BranchProof {
  return proveReceipt(header, receipts, { subject: 'trade', index });
}

/** Proof of the transaction at `index` of the block with this header. */
export function proveTransaction(
  header: HeaderValue,
  transactions: readonly Transaction[],
  index: number,
): BranchProof {
  return joinBranches(header, 'transaction', { node: Transactions.value_toTree([...transactions]), index });
}

/**
 * Proof of a part of the state after the block with this header, built from the state tree. `index` is the member, the
 * system account's number, the step's ring slot, or 0 for a single-valued subject.
 */
export function proveState(
  header: HeaderValue,
  state: Node,
  { subject, index }: { subject: StateSubject; index: number },
): BranchProof {
  return joinBranches(header, subject, { node: state, index });
}

function joinBranches(
  header: HeaderValue,
  subject: ProofSubject,
  below: { node: Node; index: number },
): BranchProof {
  const { outer, inner } = PLACES[subject];
  const at = inner + BigInt(below.index);
  const lower = new Tree(below.node);
  const upper = new Tree(Header.value_toTree(header));

  return {
    leaf: lower.getRoot(at),
    gindex: concatGindices([outer, at]),
    branch: [...lower.getSingleProof(at), ...upper.getSingleProof(outer)],
  };
}

const FIRST_MINER = Genesis.getPathInfo(['miners', 0]).gindex;

/** Generalised index of a miner under the genesis root; null beyond the list's bound. */
export function minerGindex(index: number): bigint | null {
  return Number.isInteger(index) && index >= 0 && index < MAX_MINERS ? FIRST_MINER + BigInt(index) : null;
}

const genesisTrees = new WeakMap<GenesisValue, Tree>();

/** Proof under the genesis root of the genesis miner at `index`, whose key may sign headers. */
export function proveMiner(genesis: GenesisValue, index: number): BranchProof {
  return proveGenesis(genesis, minerGindex(index)!);
}

export const MINERS_GINDEX = Genesis.getPathInfo(['miners']).gindex;
export const FINALITY_DEPTH_GINDEX = Genesis.getPathInfo(['params', 'finalityDepth']).gindex;

/** Proof of a part of the genesis under the genesis root. */
export function proveGenesis(genesis: GenesisValue, gindex: bigint): BranchProof {
  const tree = genesisTrees.get(genesis) ?? new Tree(Genesis.value_toTree(genesis));
  genesisTrees.set(genesis, tree);
  return { leaf: tree.getRoot(gindex), gindex, branch: tree.getSingleProof(gindex) };
}

/**
 * Whether the branch leads from the leaf to the root. Never throws. Callers must also recompute the leaf from the
 * subject's bytes and check the index with `placeAt`.
 */
export function verifyBranch(proof: BranchProof & { root: Uint8Array }): boolean {
  const { leaf, branch, gindex, root } = proof;
  if (gindex < 1n || gindex.toString(2).length !== branch.length + 1) return false;
  if ([leaf, root, ...branch].some((node) => node.length !== 32)) return false;

  let node = leaf;
  let at = gindex;
  for (const sibling of branch) {
    node = (at & 1n) === 1n ? digest64(sibling, node) : digest64(node, sibling);
    at >>= 1n;
  }
  return equalBytes(node, root);
}
