/** Finds the blocks that can affect a member, so that its statement skips the years outside its membership. */
import { ancestorAt, type HeaderNode, marketClockMs } from '../../../chain/consensus/header-chain.ts';
import { openSteps } from '../../../chain/market/windows.ts';
import type { Genesis } from '../../../chain/protocol/types.ts';
import { isStillBilled } from '../../setup/admission/roster.ts';
import { type RunningTotals, TOTALS_INTERVAL } from './running-totals.ts';
import type { View } from './view.ts';

/** Inclusive. */
type Heights = { from: number; to: number };

/** First height in the range whose stored totals satisfy `passes`, else `to`. The predicate must be monotonic. */
export async function findFirstRecordHeight(
  view: View,
  { from, to }: Heights,
  passes: (totals: RunningTotals) => boolean,
): Promise<number> {
  let low = Math.ceil(from / TOTALS_INTERVAL);
  let high = Math.floor(to / TOTALS_INTERVAL) + 1;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (passes(await view.totals(middle * TOTALS_INTERVAL))) high = middle;
    else low = middle + 1;
  }

  return Math.min(to, low * TOTALS_INTERVAL);
}

/** A height above which a departed member is affected only by payments and corrections. */
async function findLastActiveHeight(
  genesis: Genesis,
  view: View,
  member: number,
  heights: Heights,
): Promise<number> {
  const activity = ({ sums, blocksByAuthor }: RunningTotals) =>
    (sums.members[member]?.settledSteps ?? 0) + (blocksByAuthor[member] ?? 0);
  const total = activity(await view.totals());
  const idle = await findFirstRecordHeight(view, heights, (totals) => activity(totals) === total);

  // Steps that were still open at that time can still forfeit a deposit.
  const step = Math.max(
    view.base.firstStep,
    openSteps(genesis, marketClockMs(ancestorAt(view.tip, idle)!)).end,
  );
  return Math.min(heights.to, Math.max(idle, (await view.boundary(step)).endHeight));
}

/** Yields the blocks between two heights that may have a line or a reading of the member. */
export async function* findMemberBlocks(
  genesis: Genesis,
  view: View,
  member: number,
  { from, to }: Heights,
): AsyncGenerator<HeaderNode> {
  if (from > to) return;

  const seen = await findFirstRecordHeight(view, { from, to }, ({ sums }) => member in sums.members);
  const first = Math.max(from, seen - TOTALS_INTERVAL);
  const last = isStillBilled(view.state, member)
    ? to
    : await findLastActiveHeight(genesis, view, member, { from: first, to });

  yield* view.blocks('results', first, last);
  yield* view.blocks('billing', last + 1, to);
}
