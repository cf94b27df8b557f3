/** Updates the announcements and open levies in the state as steps close. */
import type { IncentiveRates, OpenLevy } from '../../protocol/incentives.ts';
import type { StateStore } from '../../protocol/state-interface.ts';
import type { BlockContext } from '../context.ts';
import { extendGap } from './levies.ts';
import type { Participant } from './netting.ts';

function dropAnnounced(state: StateStore, end: number): void {
  const announced = state.announced();
  if (announced.some(({ step }) => step < end))
    state.setAnnounced(announced.filter(({ step }) => step >= end));
}

/** After a settled step, only its members with a substituted reading can have an open levy. */
export function closeStep(
  state: StateStore,
  step: number,
  announced: IncentiveRates,
  participants: readonly Participant[],
): void {
  const open = participants.flatMap(({ metered, openLevy, incentives }): OpenLevy | [] => {
    const gap = metered.metering === 'substituted' && extendGap(openLevy, announced, incentives?.levyNanoEur);
    return gap ? { member: metered.member, ...gap } : [];
  });

  if (open.length + state.openLevies().length > 0) state.setOpenLevies(open);
  dropAnnounced(state, step + 1);
}

/** Closes the steps below `end` without settlement; their levies are charged on each member's next reading. */
export function closeOutage({ state, ledger }: BlockContext, end: number): void {
  const missed = state.announced().filter(({ step }) => step < end);
  if (missed.length === 0) return;

  const before = new Map(state.openLevies().map((levy) => [levy.member, levy]));
  const open: OpenLevy[] = [];
  for (let member = 0; member < state.memberCount(); member++) {
    const { nextMeteredStep } = ledger.account(member);
    let gap: ReturnType<typeof extendGap> = before.get(member);
    for (const entry of missed) if (entry.step >= nextMeteredStep) gap = extendGap(gap, entry);
    if (gap) open.push({ ...gap, member });
  }

  state.setOpenLevies(open);
  dropAnnounced(state, end);
}
