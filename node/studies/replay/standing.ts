/** Counters and factors of a member from hour to hour, as the Prosumers project's regulator keeps them. */

import { tierFactorBps } from '../../market/policies/tiers.ts';
import type { Policy } from '../../protocol/types.ts';
import type { RunHour, RunOrder, Standing } from './run-file.ts';

/** What of a policy the replay follows. */
export type ReplayRules = Pick<Policy, 'aggregatorFeeBps' | 'bonusTiers' | 'penaltyTiers'>;

/** The standing of somebody with these counters. */
export function standingOf(p2pHours: number, gridBuyHours: number, rules: ReplayRules): Standing {
  return {
    p2pHours,
    gridBuyHours,
    bonusBps: tierFactorBps(rules.bonusTiers, p2pHours),
    penaltyBps: tierFactorBps(rules.penaltyTiers, gridBuyHours),
  };
}

/** What a member did in an hour, as far as it counts. */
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
 * The standing before an hour of a run that the file shows from the middle: the published counters after that hour less
 * what the published trades and settlements of the hour added, at least 0.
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
