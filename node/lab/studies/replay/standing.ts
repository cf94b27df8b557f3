/** Counters and factors of a member from hour to hour, as the Prosumers project's regulator keeps them. */

import { tierFactorBps } from '../../../chain/market/policies/tiers.ts';
import type { Policy } from '../../../chain/protocol/types.ts';
import { BPS_ONE } from '../../../chain/protocol/units.ts';
import type { ReplayMember } from './interface.ts';
import type { RunHour, RunOrder, Standing } from './run-file.ts';

/** The policy fields that the replay uses. */
export type ReplayRules = Pick<Policy, 'aggregatorFeeBps' | 'bonusTiers' | 'penaltyTiers'>;

/** The standing of a member with these counters. */
export function standingOf(p2pHours: number, gridBuyHours: number, rules: ReplayRules): Standing {
  return {
    p2pHours,
    gridBuyHours,
    bonusBps: tierFactorBps(rules.bonusTiers, p2pHours),
    penaltyBps: tierFactorBps(rules.penaltyTiers, gridBuyHours),
  };
}

/** Under the names and in the form of the published file. */
export const publishStanding = (standing: Standing): Omit<ReplayMember, 'member'> => ({
  p2pHoursAfter: standing.p2pHours,
  gridBuyHoursAfter: standing.gridBuyHours,
  bonusAfter: standing.bonusBps / BPS_ONE,
  penaltyAfter: standing.penaltyBps / BPS_ONE,
});

/** A member's activity in an hour that affects its counters. */
interface Activity {
  tradedWithMember: boolean;
  boughtFromAggregator: boolean;
}

/** The standing after an hour: one more for any trade between members, one more for any grid purchase; no decay. */
export function nextStanding(before: Standing, activity: Activity, rules: ReplayRules): Standing {
  return standingOf(
    before.p2pHours + Number(activity.tradedWithMember),
    before.gridBuyHours + Number(activity.boughtFromAggregator),
    rules,
  );
}

/**
 * The standing before an hour, for a file that starts mid-run: the published counters after that hour minus the
 * increments from its published trades and settlements, at least 0.
 */
export function openingStanding(hour: RunHour, order: RunOrder, rules: ReplayRules): Standing {
  const { member, after } = order;
  const traded = hour.publishedTrades.some(({ seller, buyer }) => seller === member || buyer === member);
  const bought = hour.gridSettlements.some((line) => line.member === member && line.kind === 'GRID_BUY');
  return standingOf(
    Math.max(0, after.p2pHours - Number(traded)),
    Math.max(0, after.gridBuyHours - Number(bought)),
    rules,
  );
}
