/** Fork choice among the stored branches at start-up. */
import type { Finality } from '../../../chain/consensus/finality.ts';
import { ancestorAt, findCommonAncestor, type HeaderNode } from '../../../chain/consensus/header-chain.ts';
import { listBranch } from '../../../chain/core/block-tree.ts';
import type { AbandonedBranch } from '../../../chain/core/events.ts';
import type { CommitRecord } from '../../../platform/storage/commit.ts';
import type { Records } from './stored-records.ts';

/**
 * Chooses the start-up tip as a running node would, because its miner may have signed on that branch. Among the
 * branches that contain the final block and the highest justified one, picks the one with the most work in stored
 * bodies; the committed branch wins ties. A batch torn by a crash may have left headers, or the commit, without bodies.
 * Also returns the final height (null if no known branch contains that block) and the top of the branch with the
 * highest justified block.
 */
function chooseTip(
  nodes: ReadonlyMap<string, HeaderNode>,
  records: Records,
  { commit, finality }: { commit: CommitRecord | null; finality: Finality },
): { tip: HeaderNode; finalHeight: number | null; justifier: HeaderNode } {
  const nodeOf = (id: Uint8Array | undefined) => (id === undefined ? undefined : nodes.get(id.toHex()));
  const committed = nodeOf(commit?.tipId);
  // Older commit records have no `finalId`: derive the final block from the committed tip.
  const final =
    nodeOf(commit?.finalId) ?? (committed === undefined ? null : ancestorAt(committed, commit!.finalHeight));

  const parents = new Set<HeaderNode | null>();
  for (const { parent } of nodes.values()) parents.add(parent);
  const leaves = [...nodes.values()].filter((node) => !parents.has(node) && node !== committed);
  const reached = reachedWithBodies(nodes, records, commit?.snapshotHeight ?? 0);

  // Only a switch to a deep fork leaves the snapshot's branch.
  const snapshot = committed === undefined ? null : ancestorAt(committed, commit!.snapshotHeight);
  const holds = (tip: HeaderNode, node: HeaderNode | null) =>
    node === null || ancestorAt(tip, node.height) === node;
  // The committed branch comes first, so it wins ties.
  const candidates = (committed === undefined ? leaves : [committed, ...leaves])
    .filter((tip) => holds(tip, final) && holds(tip, snapshot))
    .map((tip) => ({ tip, reached: reached.get(tip) ?? tip }));

  const { justifiedHeight } = finality;
  const justifier = candidates
    .map((candidate) => candidate.reached)
    .reduce((a, b) => (justifiedHeight(b) > justifiedHeight(a) ? b : a));
  const anchor = candidates.length === 1 ? justifier : ancestorAt(justifier, justifiedHeight(justifier))!;

  let best: Candidate | null = null;
  for (const candidate of candidates) {
    if (ancestorAt(candidate.reached, anchor.height) !== anchor) continue;
    if (best === null || isBetter(candidate, best, committed)) best = candidate;
  }

  return { tip: best!.tip, finalHeight: final?.height ?? null, justifier };
}

/**
 * Chooses the tip without the `ignored` blocks and their descendants. If the committed tip is among those, the returned
 * commit names the chosen one instead: its blocks are left on purpose, and are no damage.
 */
export function chooseValidTip(
  nodes: ReadonlyMap<string, HeaderNode>,
  records: Records,
  {
    commit,
    finality,
    ignored,
  }: { commit: CommitRecord | null; finality: Finality; ignored: readonly HeaderNode[] },
): ReturnType<typeof chooseTip> & { commit: CommitRecord | null } {
  const isValid = (node: HeaderNode) => ignored.every((bad) => ancestorAt(node, bad.height) !== bad);
  const valid = new Map(nodes.entries().filter(([, node]) => isValid(node)));

  let last = commit === null ? undefined : nodes.get(commit.tipId.toHex());
  if (last === undefined || isValid(last))
    return { ...chooseTip(valid, records, { commit, finality }), commit };

  // An older commit record gives its final block by height, so it must keep a tip on the same branch.
  while (!isValid(last)) last = last.parent!;
  const moveTo = ({ id, height }: HeaderNode): CommitRecord => ({ ...commit!, tipId: id, tipHeight: height });
  const choice = chooseTip(valid, records, { commit: moveTo(last), finality });
  return { ...choice, commit: moveTo(choice.tip) };
}

export type LeftBranch = Omit<AbandonedBranch, 'atMs' | 'pending'>;

/** The part of the committed branch that a start on `tip` leaves for another branch, if any. */
export function findLeftBranch(
  nodes: ReadonlyMap<string, HeaderNode>,
  commit: CommitRecord | null,
  tip: HeaderNode,
): LeftBranch | undefined {
  const committed = commit === null ? undefined : nodes.get(commit.tipId.toHex());
  if (committed === undefined) return undefined;

  const fork = findCommonAncestor(committed, tip);
  if (fork === committed || fork === tip) return undefined;

  const firstId = ancestorAt(committed, fork.height + 1)!.id;
  return { forkHeight: fork.height, tipHeight: committed.height, tipId: committed.id, firstId };
}

/**
 * Maps each block above the snapshot to the last block with contiguous bodies on the path to it. Older bodies can be
 * refetched from peers.
 */
function reachedWithBodies(
  nodes: ReadonlyMap<string, HeaderNode>,
  { bodies }: Records,
  snapshotHeight: number,
): Map<HeaderNode, HeaderNode> {
  const reached = new Map<HeaderNode, HeaderNode>();
  for (const node of nodes.values()) {
    if (node.height <= snapshotHeight || node.source !== null || node.parent === null) continue;
    const before = reached.get(node.parent) ?? node.parent;
    reached.set(node, before === node.parent && bodies.has(node.idHex) ? node : before);
  }

  return reached;
}

interface Candidate {
  tip: HeaderNode;
  /** The last block up to which all bodies needed at start-up are stored. */
  reached: HeaderNode;
}

function isBetter(a: Candidate, b: Candidate, committed: HeaderNode | undefined): boolean {
  if (a.reached.work !== b.reached.work) return a.reached.work > b.reached.work;
  return b.tip !== committed && a.tip.work > b.tip.work;
}

/**
 * The side branch that justifies more of the main chain than the main chain does; usually empty. A miner may have signed
 * on it, so the node must go on holding the justified block after a restart (ADR 14).
 */
export function witnessBranch(
  tip: HeaderNode,
  justifier: HeaderNode,
  { finality, snapshotHeight }: { finality: Finality; snapshotHeight: number },
): HeaderNode[] {
  if (justifier === tip || justifier.work > tip.work) return [];

  const justified = finality.justifiedHeight(justifier);
  if (justified <= finality.justifiedHeight(tip)) return [];

  const fork = findCommonAncestor(justifier, tip);
  return fork.height < Math.max(justified, snapshotHeight) ? [] : listBranch(justifier, fork).reverse();
}
