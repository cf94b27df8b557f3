/** Counts rewards and penalties in the step that they answer, although they are booked later. */

import { ACTION_KINDS } from '../../../chain/protocol/action-kinds.ts';
import type { Queries } from '../queries.ts';
import { blockAt, blocksFrom } from './branch.ts';
import { findFirstRecordHeight } from './member-blocks.ts';
import { TOTALS_INTERVAL } from './running-totals.ts';
import type { Sums } from './sums.ts';
import type { View } from './view.ts';

const sumPosted = ({ posted }: Sums): bigint => posted.reward + posted.penalty;

/** The sums of the steps before `step`, with the rewards and penalties that were booked for them later. */
export async function sumStepsBefore({ access, walk }: Queries, view: View, step: number): Promise<Sums> {
  const { chain } = access.core;
  const { sums, startHeight } = await view.boundary(step);
  const posted = { ...sums.posted };

  const allNanoEur = sumPosted((await view.totals()).sums);
  let seenNanoEur = sumPosted(sums);
  let isComplete = false;

  for (let from = startHeight; !isComplete && seenNanoEur < allNanoEur && from <= view.tip.height;) {
    // The next posting may be years away. The totals tell between which two records it lies.
    const heights = { from, to: view.tip.height };
    const to = await findFirstRecordHeight(view, heights, (totals) => sumPosted(totals.sums) > seenNanoEur);
    const first = Math.max(from, to - TOTALS_INTERVAL + 1);

    for (const node of blocksFrom(chain, first, blockAt(chain, view.tip, to))) {
      for (const { kind, untilStep, posting } of (await walk.receipts(node)).receipts.actions) {
        const name = ACTION_KINDS[kind];
        if ((name !== 'reward' && name !== 'penalty') || !posting || posting.bookedStep < step) continue;

        seenNanoEur += posting.amountNanoEur;
        if (untilStep <= step) posted[name] += posting.amountNanoEur;

        // The chain accepts these periods only in order, so later blocks answer later steps.
        isComplete ||= untilStep >= step;
      }
      if (isComplete) break;
    }
    from = to + 1;
  }

  return { ...sums, posted };
}
