/** The chain's history as of one tip. The number of blocks an operation reads does not grow with the chain. */
import type { HeaderNode } from '../../../chain/consensus/header-chain.ts';
import type { StateStore } from '../../../chain/protocol/state-store.ts';
import { concernsBilling, TERMS } from '../../store/chain/index/terms.ts';
import { limitToRun, type Queries } from '../queries.ts';
import { requireKept } from '../retention.ts';
import { type Base, loadBase, requireStep } from './base.ts';
import { blockAt, blocksFrom, findBlocks, findFirstHeightOfStep } from './branch.ts';
import {
  type Accumulator,
  createAccumulator,
  hasNoReceipts,
  loadPolicyHistory,
  type RunningTotals,
  sumBlock,
  sumTotalsUpTo,
  TOTALS_INTERVAL,
} from './running-totals.ts';
import type { PolicyHistory } from './statement-policies.ts';
import { combineSums, type Sums } from './sums.ts';

/** The boundary between earlier steps and those from a given step on. Their block ranges overlap slightly. */
interface Boundary {
  /** Totals of the earlier steps. */
  readonly sums: Sums;
  /** No later block has receipts of earlier steps. */
  readonly endHeight: number;
  /** No earlier block has receipts of this step or later ones. */
  readonly startHeight: number;
}

export interface View {
  readonly tip: HeaderNode;
  readonly state: StateStore;
  readonly base: Base;
  readonly asOf: { height: number; hash: string };
  /** The last cleared step, or the last of a finished run. */
  readonly lastStep: number;
  /** Sums the totals up to a height, by default the tip's. */
  totals(height?: number, onRecord?: (height: number) => void): Promise<RunningTotals>;
  policies(node: HeaderNode): Promise<PolicyHistory>;
  /** Finds the boundary before a step. Throws HISTORY_NOT_KEPT. */
  boundary(step: number): Promise<Boundary>;
  /** The blocks with a term between two heights, inclusive. Throws INDEX_DAMAGED at the end if one was missing. */
  blocks(term: keyof RunningTotals['indexed'], from: number, to: number): AsyncIterable<HeaderNode>;
}

/** Views of one base share an accumulator, and thereby its caches. */
const accumulators = new WeakMap<Base, Accumulator>();

/**
 * Finds the boundary before a step. It subtracts from later totals, because adding to earlier ones would need blocks
 * that may be pruned.
 */
async function findBoundary(accumulator: Accumulator, view: View, step: number): Promise<Boundary> {
  const { access } = accumulator.queries;
  const { chain } = access.core;
  const { tip } = view;
  requireStep(view.base, step);
  if (step === 0) return { sums: (await view.totals(0)).sums, startHeight: 1, endHeight: 0 };

  // The search stops at the base. If pruning has moved it during the query, the step may have begun earlier.
  const startHeight = await findFirstHeightOfStep(access, step, tip);
  if (startHeight <= chain.baseHeight() + 1) requireKept(chain, view.base.node.height + 1);

  // Earlier steps can settle after this one began, so go from record to record until they all have.
  let endHeight = startHeight - 1;
  let totals: RunningTotals;
  do {
    const nextRecordHeight = endHeight - (endHeight % TOTALS_INTERVAL) + TOTALS_INTERVAL;
    endHeight = Math.min(tip.height, nextRecordHeight);
    totals = await view.totals(endHeight);
  } while (totals.nextToSettle < step && endHeight < tip.height);

  // Those totals also hold parts of this step and later ones, all from the blocks of the overlap.
  let { sums } = totals;
  for (const node of blocksFrom(chain, startHeight, blockAt(chain, tip, endHeight))) {
    for (const [partStep, part] of await sumBlock(accumulator, node, totals.policyHeights)) {
      if (partStep >= step) sums = combineSums(sums, part, -1);
    }
  }

  return { sums, startHeight, endHeight };
}

async function* readIndexedBlocks(
  accumulator: Accumulator,
  view: View,
  term: keyof RunningTotals['indexed'],
  from: number,
  to: number,
): AsyncIterable<HeaderNode> {
  if (from > to) return;
  const { access, walk } = accumulator.queries;

  // The totals count these blocks without the index, so they reveal an entry that it has lost.
  const expected = (await view.totals(to)).indexed[term] - (await view.totals(from - 1)).indexed[term];
  let found = 0;
  for await (const node of findBlocks(access, TERMS[term], { from, to }, view.tip)) {
    // An entry names no branch, so this branch's block at its height may lack the term.
    const hasTerm =
      term === 'results'
        ? !hasNoReceipts(accumulator, node)
        : (await walk.receipts(node)).receipts.actions.some(concernsBilling);
    if (!hasTerm) continue;

    found++;
    yield node;
  }

  if (found === expected) return;

  // The blocks may have been pruned during the query.
  requireKept(access.core.chain, from);
  await access.store.index.reportDamage(`it lacks blocks between heights ${from} and ${to}`);
}

export async function openView(queries: Queries): Promise<View> {
  const { chain } = queries.access.core;
  const base = await loadBase(queries.access);
  const accumulator = accumulators.get(base) ?? createAccumulator(queries, base);
  accumulators.set(base, accumulator);

  const tip = chain.tip();
  const { state } = chain.execution(tip);
  const view: View = {
    tip,
    base,
    state,
    lastStep: limitToRun(queries.access, state.market().nextToClear - 1),
    asOf: { height: tip.height, hash: tip.idHex },
    totals: (height = tip.height, onRecord) =>
      sumTotalsUpTo(accumulator, blockAt(chain, tip, height), onRecord),
    policies: async (node) => loadPolicyHistory(accumulator, node, (await view.totals()).policyHeights),
    boundary: (step) => findBoundary(accumulator, view, step),
    blocks: (term, from, to) => readIndexedBlocks(accumulator, view, term, from, to),
  };
  return view;
}

/**
 * Clamps a step range (default end: `lastStep`) to the stored steps. Throws HISTORY_NOT_KEPT if it is
 * entirely pruned.
 */
export function clampToStoredSteps(
  { base, lastStep }: View,
  asked: { fromStep?: number | undefined; toStep?: number | undefined },
): { fromStep: number; toStep: number } {
  const fromStep = Math.max(asked.fromStep ?? 0, base.firstStep);
  if (asked.toStep !== undefined) requireStep(base, asked.toStep);
  return { fromStep, toStep: Math.max(fromStep, asked.toStep ?? lastStep) };
}
