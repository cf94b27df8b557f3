/** A chain of any length as consecutive ranges of settled steps, read by RPC in bounded memory. */

import type { RpcCall } from '../../../daemon/rpc/client-pool.ts';
import type { Result } from '../../../daemon/rpc/schema/methods.ts';
import { lastsBeyond } from '../../../home/analytics/kpi/sanctions.ts';
import { type ChainData, type ChainSource, filterSteps, startData, withBlocks } from './collect.ts';

/** A row waits `heldSteps` for its rewards and penalties. A later one is booked like any other posting. */
const LIMITS = { pageBlocks: 256, heldSteps: 96 };

interface Range {
  /** Heights, inclusive. */
  from: number;
  to: number;
  /** 0, or at least `firstWholeStep`. */
  fromStep: number;
  untilStep: number;
}

/** The first step for which a node with blocks from `firstHeight` on has all orders, receipts and opening balances. */
export async function firstWholeStep(call: RpcCall, firstHeight: number): Promise<number> {
  const { marketClockMs } = await call('chain_getBlock', { height: firstHeight });
  let step = (await call('community_getKpis')).fromStep + 1;
  while ((await call('market_getStep', { step })).ordersFromMs <= marketClockMs) step++;
  return step;
}

/** Every member's ledger balance before a step, as a posting to that step. The step before must be final. */
async function openingPostings(call: RpcCall, step: number): Promise<NonNullable<ChainData['postings']>> {
  const period = { fromStep: step - 1, untilStep: step };
  let page = await call('billing_getActivity', period);
  while (page.nextCursor !== null)
    page = await call('billing_getActivity', { ...period, cursor: page.nextCursor });
  return page.items.map(({ member, balanceNanoEur, laterNanoEur }) => ({
    member,
    bookedStep: step,
    amountNanoEur: String(BigInt(balanceNanoEur) - BigInt(laterNanoEur)),
  }));
}

/** The contents of the blocks between two heights, inclusive. */
async function readContents(call: RpcCall, first: number, to: number) {
  const blocks: Result<'chain_getContents'>['items'] = [];
  for (let from: number | null = first; from !== null;) {
    const page: Result<'chain_getContents'> = await call('chain_getContents', { from, to });
    blocks.push(...page.items);
    from = page.nextFrom;
  }
  return blocks;
}

/** The data still needed after the rows up to a settlement are written. Its block may also settle the next step. */
function after(data: ChainData, { step, height }: ChainData['settlements'][number]): ChainData {
  return {
    ...filterSteps(data, (later) => later > step),
    blocks: data.blocks.filter((block) => block.height >= height),
    postings: (data.postings ?? []).filter(({ bookedStep }) => bookedStep > step),
    emptyRanges: [],
    sanctions: (data.sanctions ?? []).filter((sanction) => lastsBeyond(sanction, step)),
  };
}

/** The first part with rows carries the opening balances among its postings. */
export async function* streamChain(
  source: ChainSource,
  range: Range,
  { pageBlocks, heldSteps } = LIMITS,
): AsyncGenerator<ChainData> {
  const { fromStep, untilStep } = range;
  let data = await startData(source);
  let hasOpening = fromStep === 0;
  for (let from = range.from; from <= range.to; from += pageBlocks) {
    const to = Math.min(range.to, from + pageBlocks - 1);
    const blocks = await readContents(source.call, from, to);
    data = withBlocks(data, blocks, fromStep);
    // Like every row, the first one counts the blocks since the previous settlement.
    const before = blocks.findLast(
      ({ receipts }) => (receipts?.settlements.at(-1)?.step ?? fromStep) < fromStep,
    );
    if (before !== undefined) data.blocks = data.blocks.filter(({ height }) => height > before.height);
    if (!hasOpening && data.settlements.length > 0) {
      data.postings = [...(await openingPostings(source.call, fromStep)), ...(data.postings ?? [])];
      hasOpening = true;
    }
    const dueUntil =
      to === range.to ? untilStep : Math.min(untilStep, (data.settlements.at(-1)?.step ?? 0) - heldSteps);
    const part = filterSteps(data, (step) => step < dueUntil);
    yield part;
    if (dueUntil === untilStep) return;
    const last = part.settlements.at(-1);
    if (last !== undefined) data = after(data, last);
  }
}
