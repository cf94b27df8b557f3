/** Aggregates the settled steps of a study for the charts of a report. */

import { levyNanoEur, rewardsNanoEur, sharedEnergyWh } from '../../../chain/market/sharing/savings.ts';
import { calendarMs, stepsPerDay } from '../../../chain/market/windows.ts';
import { accountName } from '../../../chain/protocol/accounts.ts';
import { localeOf } from '../../../chain/protocol/locale.ts';
import { createBillTotals, type MemberBill } from '../../../home/analytics/kpi/bills.ts';
import type { CommunityStep, MemberStep } from '../../../home/analytics/kpi/community-step.ts';
import { policyTotal } from '../../../home/analytics/kpi/policy.ts';
import { usesSeedLabels } from '../../../home/analytics/kpi/seed-labels.ts';
import { communityStepOf, isBetweenMembers } from '../../../home/analytics/kpi/settled-step.ts';
import {
  type ChartData,
  type ChartLink,
  type ChartMember,
  type ChartStep,
  describeStores,
  rankLinks,
} from '../../../outputs/reports/html/data.ts';
import { meanBy } from '../../../platform/util/statistics.ts';
import { sumBy } from '../../../platform/util/sums.ts';
import type { StudiedCommunity } from './community.ts';
import { raceForBlocks } from './mining.ts';
import type { SettledStep } from './run.ts';

export interface ChartCollector {
  add(settled: SettledStep, community: CommunityStep): ChartStep;
  data(title: string): Omit<ChartData, 'steps'>;
}

/** The community, and the seed that it was drawn from. */
export type ChartSource = Pick<StudiedCommunity, 'genesis' | 'preset' | 'seed'>;

export function createChartCollector({ genesis, preset, seed }: ChartSource): ChartCollector {
  const numbers = [...new Set(genesis.members.map(({ neighbourhood }) => neighbourhood))].sort(
    (a, b) => a - b,
  );
  const nameOf = (number: number) => preset.community.pool[number]?.name ?? `zone ${number}`;
  const rowOf = (member: number) => numbers.indexOf(genesis.members[member]!.neighbourhood);

  const betweenWh = numbers.map(() => numbers.map(() => 0));
  const firstDay: SettledStep[] = [];
  const bills = createBillTotals();

  const members = genesis.members.map(
    ({ neighbourhood, pvWp, batteryWh, latitudeMicroDeg, longitudeMicroDeg }, account): ChartMember => ({
      id: accountName(account),
      neighbourhood: nameOf(neighbourhood),
      place: { latitude: latitudeMicroDeg / 1e6, longitude: longitudeMicroDeg / 1e6 },
      pvWp,
      batteryWh,
      balanceNanoEur: 0,
      gridOnlyNanoEur: 0,
      savingNanoEur: 0,
      nettedBoughtWh: 0,
      localBoughtWh: 0,
      gridBoughtWh: 0,
      gridSoldWh: 0,
    }),
  );

  return {
    add(settled, community) {
      if (firstDay.length < stepsPerDay(genesis)) firstDay.push(settled);
      for (const line of community.members) addMember(members[line.member]!, line, community);
      bills.add(community);
      for (const trade of settled.trades) {
        if (isBetweenMembers(trade)) betweenWh[rowOf(trade.seller)]![rowOf(trade.buyer)]! += trade.energyWh;
      }

      const step = stepOf(settled, community, calendarMs(genesis, settled.step));
      const ownWh = sumBy(community.members, ({ loadWh, importWh }) => Math.max(0, loadWh - importWh));
      // A study has no negotiation.
      return { ...step, tiers: { ownWh, p2pWh: usesSeedLabels(preset.name) ? step.localWh : 0 } };
    },
    data: (title) => ({
      title,
      locale: localeOf(genesis.policy),
      stepMs: genesis.params.stepNominalMs,
      members: withSavings(members, bills.result()),
      neighbourhoods: numbers.map(nameOf),
      betweenWh,
      blocks: raceForBlocks(genesis, firstDay, BigInt(seed), preset.minHashZeros),
      links: rankLinks(firstDay.flatMap(listTrades)),
      areBlocksRaced: true,
      hasSeedLabels: usesSeedLabels(preset.name),
    }),
  };
}

function listTrades({ trades }: SettledStep): ChartLink[] {
  return trades
    .filter(isBetweenMembers)
    .map(({ seller, buyer, energyWh }) => ({ members: [accountName(seller), accountName(buyer)], energyWh }));
}

function withSavings(members: readonly ChartMember[], bills: readonly MemberBill[]): ChartMember[] {
  const savings = new Map(bills.map(({ member, savingsNanoEur }) => [member, Number(savingsNanoEur)]));
  return members.map((member, account) => ({ ...member, savingNanoEur: savings.get(account) ?? 0 }));
}

function addMember(member: ChartMember, line: MemberStep, community: CommunityStep): void {
  const netWh = line.importWh - line.exportWh;
  const price = netWh > 0 ? community.gridBuyMicroEurPerKwh : community.gridSellMicroEurPerKwh;
  member.balanceNanoEur -= Number(line.costNanoEur);
  member.gridOnlyNanoEur! -= netWh * price;
  member.localBoughtWh += line.boughtContractWh + line.boughtAuctionWh;
  member.nettedBoughtWh! += line.nettedBoughtWh;
  member.gridBoughtWh += line.boughtGridWh;
  member.gridSoldWh += line.soldGridWh;
}

function stepOf(settled: SettledStep, community: CommunityStep, startMs: number): ChartStep {
  const { step, clearing, prices, trades, flows, lines } = settled;
  const sharings = lines.flatMap(({ sharing }) => sharing ?? []);
  const local = trades.filter(isBetweenMembers);
  return {
    step,
    startMs,
    localWh: sumBy(local, ({ energyWh }) => energyWh),
    gridBoughtWh: sumBy(community.members, ({ boughtGridWh }) => boughtGridWh),
    gridSoldWh: sumBy(community.members, ({ soldGridWh }) => soldGridWh),
    localValueNanoEur: sumBy(local, ({ energyWh, priceMicroEurPerKwh }) => energyWh * priceMicroEurPerKwh),
    wholesaleMicroEurPerKwh: clearing.wholesaleMicroEurPerKwh,
    gridBuyMicroEurPerKwh: prices.buyMicroEurPerKwh,
    gridSellMicroEurPerKwh: prices.sellMicroEurPerKwh,
    bonusNanoEur:
      sumBy(trades, (trade) => Number(trade.sellerBonusNanoEur + trade.buyerBonusNanoEur)) +
      sumBy(lines, (line) => Number(rewardsNanoEur(line))) +
      Number(policyTotal(lines, 'policyRewardNanoEur')),
    penaltyNanoEur:
      sumBy(trades, (trade) => Number(trade.penaltyNanoEur)) +
      sumBy(lines, (line) => Number(levyNanoEur(line))) +
      Number(policyTotal(lines, 'policyPenaltyNanoEur')),
    refundNanoEur: sumBy(sharings, (each) => Number(each.refundNanoEur)),
    nettedWh: sumBy(sharings, (each) => each.nettedBoughtWh),
    poolMicroEurPerKwh: sharings[0]?.poolMicroEurPerKwh ?? null,
    balance: {
      loadWh: sumBy(flows, (flow) => flow.loadWh),
      pvWh: sumBy(flows, (flow) => flow.pvWh),
      batteryWh: sumBy(flows, (flow) => flow.dischargedWh - flow.chargedWh),
      sharedWh: sharedEnergyWh(lines),
      gridWh: sumBy(lines, (line) => line.importWh - line.exportWh),
    },
    storedWh: describeStores(flows.map((flow) => flow.storedWh)),
    pvMeanWh: meanBy(flows, ({ pvWh }) => pvWh),
    loadMeanWh: meanBy(flows, ({ loadWh }) => loadWh),
  };
}

/** Aggregates settled steps that are already in memory. */
export function collectChartData(
  source: ChartSource,
  steps: readonly SettledStep[],
  title: string,
): ChartData {
  const book = createChartCollector(source);
  const added = steps.map((settled) => book.add(settled, communityStepOf(settled)));
  return { ...book.data(title), steps: added };
}
