/** The chain's history as of one tip. The number of blocks an operation reads does not grow with the chain. */
import type { HeaderNode } from '../../../chain/consensus/header-chain.ts';
import type { StateStore } from '../../../chain/protocol/state-store.ts';
import { concernsBilling, hasResults, TERMS } from '../../store/chain/index/terms.ts';
import type { Queries } from '../queries.ts';
import { requireKept } from '../retention.ts';
import { type Base, baseOf, requireStep } from './base.ts';
import { blockAt, blocksFrom, findBlocks, firstHeightOfStep } from './branch.ts';
import {
  type Accumulator,
  createAccumulator,
  policiesAt,
  type RunningTotals,
  sumsIn,
  TOTALS_INTERVAL,
  totalsAt,
} from './running-totals.ts';
import type { PolicyHistory } from './statement-policies.ts';
import { combine, type Sums } from './sums.ts';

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
  /** Default: at the tip. */
  totals(height?: number, onRecord?: (height: number) => void): Promise<RunningTotals>;
  policies(node: HeaderNode): Promise<PolicyHistory>;
  /** Throws HISTORY_NOT_KEPT. */
  boundary(step: number): Promise<Boundary>;
  /** The blocks with a term between two heights, inclusive. Throws INDEX_DAMAGED at the end if one was missing. */
  blocks(term: keyof RunningTotals['indexed'], from: number, to: number): AsyncIterable<HeaderNode>;
}

const accumulators = new WeakMap<Base, Accumulator>();

/** Subtracts from later totals: adding to earlier ones would need blocks that may be pruned. */
async function boundaryOf(accumulator: Accumulator, view: View, step: number): Promise<Boundary> {
  const { access } = accumulator.queries;
  const { chain } = access.core;
  const { tip } = view;
  requireStep(view.base, step);
  const startHeight = await firstHeightOfStep(access, step, tip);
  let endHeight = startHeight - 1;
  let totals: RunningTotals;
  do {
    endHeight = Math.min(tip.height, endHeight - (endHeight % TOTALS_INTERVAL) + TOTALS_INTERVAL);
    totals = await view.totals(endHeight);
  } while (totals.nextToSettle < step && endHeight < tip.height);
  let { sums } = totals;
  for (const node of blocksFrom(chain, startHeight, blockAt(chain, tip, endHeight))) {
    for (const [partStep, part] of await sumsIn(accumulator, node, totals.policyHeights)) {
      if (partStep >= step) sums = combine(sums, part, -1);
    }
  }
  return { sums, startHeight, endHeight };
}

export async function viewOf(queries: Queries): Promise<View> {
  const { access, walk } = queries;
  const { chain } = access.core;
  const base = await baseOf(access);
  const accumulator = accumulators.get(base) ?? createAccumulator(queries, base);
  accumulators.set(base, accumulator);
  const tip = chain.tip();
  const view: View = {
    tip,
    base,
    state: chain.execution(tip).state,
    asOf: { height: tip.height, hash: tip.idHex },
    totals: (height = tip.height, onRecord) => totalsAt(accumulator, blockAt(chain, tip, height), onRecord),
    policies: async (node) => policiesAt(accumulator, node, (await view.totals()).policyHeights),
    boundary: (step) => (step === 0 ? beginning(view) : boundaryOf(accumulator, view, step)),
    async *blocks(term, from, to) {
      if (from > to) return;
      let missing = (await view.totals(to)).indexed[term] - (await view.totals(from - 1)).indexed[term];
      for await (const node of findBlocks(access, TERMS[term], { from, to }, tip)) {
        const { receipts } = await walk.receipts(node);
        if (!(term === 'results' ? hasResults(receipts) : receipts.actions.some(concernsBilling))) continue;
        missing--;
        yield node;
      }
      if (missing === 0) return;
      // The blocks may have been pruned during the query.
      requireKept(chain, from);
      await access.store.index.reportDamage(`it lacks blocks between heights ${from} and ${to}`);
    },
  };
  return view;
}

async function beginning(view: View): Promise<Boundary> {
  requireStep(view.base, 0);
  return { sums: (await view.totals(0)).sums, startHeight: 1, endHeight: 0 };
}

/**
 * Clamps a step range (default end: the last cleared step) to the stored steps. Throws HISTORY_NOT_KEPT if it is
 * entirely pruned.
 */
export function storedRange(
  { base, state }: View,
  asked: { fromStep?: number | undefined; toStep?: number | undefined },
): { fromStep: number; toStep: number } {
  const fromStep = Math.max(asked.fromStep ?? 0, base.firstStep);
  if (asked.toStep !== undefined) requireStep(base, asked.toStep);
  return { fromStep, toStep: Math.max(fromStep, asked.toStep ?? state.market().nextToClear - 1) };
}
