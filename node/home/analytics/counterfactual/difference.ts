/** Compares two replays of one chain. */
import { FIGURES } from '../../../chain/accounting/figures.ts';
import { sumBigints } from '../../../platform/util/sums.ts';
import { type KpiKey, kpisOfTotals } from '../kpi/kpi-table.ts';
import type { ChainReplay } from './replay.ts';
import type { MemberTally, PolicySuspension, Tally } from './tally.ts';

/**
 * KPIs that follow from the chain alone and that a policy can change without members reacting. Behind-the-meter flows
 * (own use, batteries) are not on the chain, and metered flows are the same in both replays.
 */
export const POLICY_KPIS = [
  'steps',
  'members',
  'boughtContractWh',
  'boughtAuctionWh',
  'boughtGridWh',
  'soldGridWh',
  'conservationErrorWh',
  'p2pShare',
  'localShare',
  'deviationRatio',
  'membersCostNanoEur',
  'communityCostNanoEur',
  'gridOnlyCostNanoEur',
  'communitySavingsNanoEur',
  'networkFeesNanoEur',
  'fundInNanoEur',
  'fundOutNanoEur',
  'participationShare',
  'savingsEqualityShare',
  'savingsJainShare',
  'leastSavingNanoEur',
  'savingP50NanoEur',
  'greatestSavingNanoEur',
  'membersSavingsNanoEur',
  'membersWorseOff',
  'sharedWh',
  'nettedWh',
] as const satisfies readonly KpiKey[];

export interface Pair<T> {
  readonly actual: T;
  readonly simulated: T;
}

export interface KpiPair extends Pair<number | bigint | null> {
  readonly key: KpiKey;
  readonly unit: string;
}

export interface MemberPair extends Pair<MemberTally> {
  readonly member: number;
}

export interface PolicyDifference {
  readonly fundNanoEur: Pair<bigint>;
  readonly bonusesNanoEur: Pair<bigint>;
  readonly bonusesDueNanoEur: Pair<bigint>;
  readonly penaltiesNanoEur: Pair<bigint>;
  /** Members with a bonus factor, and with a penalty factor, above 1 after the last step. */
  readonly rewarded: Pair<number>;
  readonly penalised: Pair<number>;
  readonly kpis: readonly KpiPair[];
  /** Ascending by member. */
  readonly members: readonly MemberPair[];
  readonly suspensions: Pair<readonly PolicySuspension[]>;
  /** Transactions rejected under the other policy, by code; the actual run rejects none. */
  readonly refused: readonly { readonly code: string; readonly count: number }[];
}

function pairOf<S, T>(of: (given: S) => T, given: Pair<S>): Pair<T> {
  return { actual: of(given.actual), simulated: of(given.simulated) };
}

function totalNanoEur(tally: Tally, field: 'bonusNanoEur' | 'penaltyNanoEur'): bigint {
  return sumBigints([...tally.members.values()], (member) => member[field]);
}

function countMembers(tally: Tally, isMeant: (member: MemberTally) => boolean): number {
  return [...tally.members.values()].filter(isMeant).length;
}

export function differenceOf(replays: Pair<ChainReplay>): PolicyDifference {
  const tallies = pairOf((replay) => replay.tally(), replays);
  const tables = pairOf((tally) => kpisOfTotals(tally.totals, {}), tallies);
  const members = [...tallies.actual.members.keys()].sort((a, b) => a - b);
  return {
    fundNanoEur: pairOf((replay) => replay.fundNanoEur(), replays),
    bonusesNanoEur: pairOf((tally) => totalNanoEur(tally, 'bonusNanoEur'), tallies),
    bonusesDueNanoEur: pairOf((tally) => tally.bonusesDueNanoEur, tallies),
    penaltiesNanoEur: pairOf((tally) => totalNanoEur(tally, 'penaltyNanoEur'), tallies),
    rewarded: pairOf((tally) => countMembers(tally, ({ bonusBps }) => bonusBps > 10_000), tallies),
    penalised: pairOf((tally) => countMembers(tally, ({ penaltyBps }) => penaltyBps > 10_000), tallies),
    kpis: POLICY_KPIS.map((key) => ({
      key,
      unit: FIGURES[key].unit,
      ...pairOf((table) => table[key], tables),
    })),
    members: members.flatMap((member) => {
      const actual = tallies.actual.members.get(member);
      const simulated = tallies.simulated.members.get(member);
      return actual === undefined || simulated === undefined ? [] : [{ member, actual, simulated }];
    }),
    suspensions: pairOf((tally) => tally.suspensions, tallies),
    refused: [...replays.simulated.refused()].map(([code, count]) => ({ code, count })),
  };
}
