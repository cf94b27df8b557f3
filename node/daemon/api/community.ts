/** Handlers of `community_*`. */

import { residualWh, type Totals } from '../../chain/accounting/digest.ts';
import type { NodeFigures } from '../../chain/accounting/figures.ts';
import { totalBalanceNanoEur } from '../../chain/market/ledger.ts';
import { deliveryStartMs } from '../../chain/market/windows.ts';
import {
  AGGREGATOR,
  accountName,
  computeBalanceNanoEur,
  FUND,
  NETWORK_OPERATOR,
  TREASURY,
} from '../../chain/protocol/accounts.ts';
import type { StateStore } from '../../chain/protocol/state-store.ts';
import { BPS_ONE, floorDiv } from '../../chain/protocol/units.ts';
import { usesSeedLabels } from '../../home/analytics/kpi/seed-labels.ts';
import { genesisOf, type NodeAccess } from '../access/node-access.ts';
import { moneyToJson } from '../rpc/codec.ts';
import type { HandlersOf, Params, Result } from '../rpc/schema/methods.ts';
import { findFirstHeightAt } from './history/branch.ts';
import { sumStepsBefore } from './history/late-postings.ts';
import { combineSums, describeOutcome, type Sums } from './history/sums.ts';
import { clampToStoredSteps, openView, type View } from './history/view.ts';
import { getOverview } from './overview.ts';
import type { Queries } from './queries.ts';

type Kpis = Result<'community_getKpis'>;

/** Totals of a range of steps; the residual covers those that are settled. */
async function sumSteps(queries: Queries, view: View, fromStep: number, toStep: number) {
  const start = await sumStepsBefore(queries, view, fromStep);
  const until = async (step: number) => combineSums(await sumStepsBefore(queries, view, step), start, -1);
  const sums = await until(toStep + 1);

  const { nextToSettle } = view.state.market();
  const settled = toStep < nextToSettle ? sums : await until(Math.max(fromStep, nextToSettle));
  return { sums, residualWh: residualWh(settled.market) };
}

function computeFigures(sums: Sums, chainName: Uint8Array): NodeFigures {
  const { market, posted, netImportWh } = sums;
  const outcome = describeOutcome(sums);
  const relabelledWh = usesSeedLabels(chainName) ? market.auctionWh : 0;

  return {
    meteredSavingNanoEur: outcome.savingNanoEur,
    meteredStandAloneNanoEur: outcome.standAloneNanoEur,
    settledCostNanoEur: outcome.costNanoEur,
    meteredWorseOff: outcome.membersWorseOff,
    sharedWh: outcome.sharedWh,
    meteredLocalShare: netImportWh === 0 ? null : outcome.sharedWh / netImportWh,
    boughtContractWh: market.p2pWh + relabelledWh,
    boughtAuctionWh: market.auctionWh - relabelledWh,
    nettedWh: outcome.nettedWh,
    boughtGridWh: market.gridBuyWh,
    soldGridWh: market.gridSellWh,
    feesOnTradesNanoEur: moneyToJson(market.feesOnTradesNanoEur),
    sharingChargesNanoEur: moneyToJson(market.sharingChargesNanoEur),
    leviesNanoEur: moneyToJson(market.leviesNanoEur),
    penaltiesNanoEur: moneyToJson(market.penaltiesNanoEur + posted.penalty),
    rewardsNanoEur: moneyToJson(market.rewardsNanoEur + posted.reward),
    bonusesNanoEur: moneyToJson(market.bonusesNanoEur),
    refundsNanoEur: moneyToJson(market.refundsNanoEur),
  };
}

/** (P2P + auction + netting) / members' total purchases, rounded down; null without purchases. */
function computeLocalShareBps({ p2pWh, auctionWh, nettedBoughtWh, gridBuyWh }: Totals): number | null {
  const localWh = p2pWh + auctionWh + nettedBoughtWh;
  const boughtWh = localWh + gridBuyWh;
  return boughtWh === 0 ? null : Math.floor((localWh * BPS_ONE) / boughtWh);
}

/** Mean price that members paid per kWh, rounded down; null without purchases. */
function computeCommunityPrice({ purchasedWh, paidNanoEur }: Totals): number | null {
  return purchasedWh === 0 ? null : Number(floorDiv(paidNanoEur, BigInt(purchasedWh)));
}

function readBalances(state: StateStore): Kpis['balances'] {
  const system = (account: number) => moneyToJson(computeBalanceNanoEur(state.systemBalance(account)));
  const members = state.accounts().reduce((sum, account) => sum + computeBalanceNanoEur(account), 0n);

  return {
    membersNanoEur: moneyToJson(members),
    aggregatorNanoEur: system(AGGREGATOR),
    networkOperatorNanoEur: system(NETWORK_OPERATOR),
    fundNanoEur: system(FUND),
    treasuryNanoEur: system(TREASURY),
    residualNanoEur: moneyToJson(totalBalanceNanoEur(state)),
  };
}

/** Counts stored blocks by author: all of them, or those executed during the delivery of the given steps. */
async function countBlocksPerMiner(
  access: NodeAccess,
  view: View,
  { fromStep, toStep }: Params<'community_getKpis'>,
): Promise<Kpis['blocksPerMiner']> {
  const genesis = genesisOf(access);
  const heightBefore = (step: number) =>
    findFirstHeightAt(access.core.chain, deliveryStartMs(genesis, step), view.tip) - 1;
  const start = await view.totals(fromStep === undefined ? view.base.node.height : heightBefore(fromStep));
  const end = await view.totals(toStep === undefined ? view.tip.height : heightBefore(toStep + 1));

  const counts = new Map(view.state.miners().map(({ member }) => [member, 0]));
  for (const [author, total] of Object.entries(end.blocksByAuthor)) {
    const blocks = total - (start.blocksByAuthor[Number(author)] ?? 0);
    if (blocks > 0) counts.set(Number(author), blocks);
  }

  return [...counts]
    .sort(([a], [b]) => a - b)
    .map(([member, blocks]) => ({ member: accountName(member), blocks }));
}

export function communityHandlers(queries: Queries): HandlersOf<'community'> {
  const { access } = queries;
  return {
    community_getOverview: (params) => getOverview(queries, params),
    async community_getKpis(params) {
      const view = await openView(queries);
      const { state } = view;
      const { nextToSettle } = state.market();
      const { fromStep, toStep } = clampToStoredSteps(view, params);
      const blocks = await countBlocksPerMiner(access, view, params);
      const { sums, residualWh } = await sumSteps(queries, view, fromStep, toStep);
      const { market: totals, netImportWh, sharedWh } = sums;
      const { p2pWh, auctionWh, gridBuyWh, gridSellWh } = totals;

      return {
        fromStep,
        toStep,
        settledSteps: Math.max(0, Math.min(toStep + 1, nextToSettle) - fromStep),
        figures: computeFigures(sums, genesisOf(access).name),
        outcome: describeOutcome(sums),
        trades: totals.trades,
        energy: { p2pWh, auctionWh, gridBuyWh, gridSellWh },
        importWh: totals.importWh,
        exportWh: totals.exportWh,
        residualWh,
        localShareBps: computeLocalShareBps(totals),
        meteredLocalShareBps: netImportWh === 0 ? null : Math.floor((sharedWh * BPS_ONE) / netImportWh),
        communityPriceMicroEurPerKwh: computeCommunityPrice(totals),
        feesNanoEur: moneyToJson(totals.feesOnTradesNanoEur + totals.sharingChargesNanoEur),
        bonusesNanoEur: moneyToJson(totals.bonusesNanoEur + totals.rewardsNanoEur),
        penaltiesNanoEur: moneyToJson(totals.penaltiesNanoEur + totals.leviesNanoEur + totals.marginNanoEur),
        balances: readBalances(state),
        blocksPerMiner: blocks,
        asOf: view.asOf,
      };
    },
  };
}
