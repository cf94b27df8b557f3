/** The CSV and chart files of a market-only study, written as its steps settle. */

import { calendarMs, openSteps } from '../../../chain/market/windows.ts';
import { accountName } from '../../../chain/protocol/accounts.ts';
import { localeOf } from '../../../chain/protocol/locale.ts';
import type { MarketView } from '../../../home/agent/interface.ts';
import { referenceOf } from '../../../home/agent/pricing.ts';
import type { MemberBill } from '../../../home/analytics/kpi/bills.ts';
import type { CommunityStep } from '../../../home/analytics/kpi/community-step.ts';
import type { PricePair } from '../../../home/analytics/kpi/quality-kpis.ts';
import type { Sanction } from '../../../home/analytics/kpi/sanctions.ts';
import { memberNames } from '../../../inputs/community/file/plan.ts';
import { createProsumerRows, PROSUMER_HEADER } from '../../../outputs/reports/chain/csv.ts';
import { formatStepTrades, TRADES_HEADER } from '../../../outputs/reports/chain/trades-csv.ts';
import type { ChartMember, ChartStep } from '../../../outputs/reports/html/data.ts';
import { listForecasts } from '../../../outputs/reports/html/data.ts';
import { type CsvCell, csvText } from '../../../platform/files/csv-output.ts';
import { createSavingsTracker, type SavingParts } from './bill-breakdown.ts';
import { createChartCollector } from './chart-data.ts';
import type { StudiedCommunity } from './community.ts';
import type { WriteResult } from './files.ts';
import type { SettledStep } from './run.ts';

const MEMBER_COLUMNS = [
  'member',
  'neighbourhood',
  'pv_wp',
  'battery_wh',
  'cost_nano_eur',
  'grid_only_nano_eur',
  'savings_nano_eur',
  'without_battery_nano_eur',
  'market_gain_nano_eur',
  'forecast_loss_nano_eur',
  'bonus_nano_eur',
  'penalty_nano_eur',
  'bought_from_members_wh',
  'bought_from_aggregator_wh',
  'sold_to_aggregator_wh',
  'stand_alone_cost_nano_eur',
  'netting_gain_nano_eur',
  'sharing_charges_nano_eur',
  'loss_protection_nano_eur',
  'refund_nano_eur',
  'battery_cost_nano_eur',
  'name',
  'off_chain_gain_nano_eur',
  'own_devices_gain_nano_eur',
] as const;

const STEP_COLUMNS = [
  'step',
  'step_start_utc',
  'local_wh',
  'grid_bought_wh',
  'grid_sold_wh',
  'wholesale_micro_eur_per_kwh',
  'grid_buy_micro_eur_per_kwh',
  'grid_sell_micro_eur_per_kwh',
  'bonus_nano_eur',
  'penalty_nano_eur',
  'mean_stored_wh',
  'mean_pv_wh',
  'mean_load_wh',
  'netted_wh',
  'shared_wh',
] as const;

function memberRow(bill: MemberBill, member: ChartMember, part: SavingParts): CsvCell[] {
  const { neighbourhood, pvWp, batteryWh, localBoughtWh, gridBoughtWh, gridSoldWh } = member;
  const { costNanoEur, gridOnlyNanoEur, savingsNanoEur, withoutBatteryNanoEur } = bill;
  const { marketGainNanoEur, forecastLossNanoEur, bonusNanoEur, penaltyNanoEur } = part;
  const money = [
    costNanoEur,
    gridOnlyNanoEur,
    savingsNanoEur,
    withoutBatteryNanoEur,
    marketGainNanoEur,
    forecastLossNanoEur,
    bonusNanoEur,
    penaltyNanoEur,
  ];
  const home = [accountName(bill.member), neighbourhood, pvWp, batteryWh];

  return [
    ...home,
    ...money,
    localBoughtWh,
    gridBoughtWh,
    gridSoldWh,
    bill.standAloneNanoEur,
    part.nettingGainNanoEur,
    part.chargesNanoEur,
    part.lossProtectionNanoEur,
    part.refundNanoEur,
    part.batteryCostNanoEur,
  ];
}

function stepRow(at: ChartStep): CsvCell[] {
  return [
    at.step,
    new Date(at.startMs).toISOString(),
    at.localWh,
    at.gridBoughtWh,
    at.gridSoldWh,
    at.wholesaleMicroEurPerKwh,
    at.gridBuyMicroEurPerKwh,
    at.gridSellMicroEurPerKwh,
    at.bonusNanoEur,
    at.penaltyNanoEur,
    Math.round(at.storedWh?.mean ?? 0),
    Math.round(at.pvMeanWh ?? 0),
    Math.round(at.loadMeanWh ?? 0),
    at.nettedWh ?? null,
    at.balance?.sharedWh ?? null,
  ];
}

/** The study keeps `sanctions` up to date. */
export function createResultFiles(
  community: StudiedCommunity,
  write: WriteResult,
  sanctions: readonly Sanction[],
) {
  const { genesis, preset, seed, exogenous, source } = community;
  const names = memberNames(source?.plan);
  const breakdown = createSavingsTracker(genesis.members.length);
  const collector = createChartCollector(community);

  const calendar = {
    startMs: calendarMs(genesis, 0),
    stepMs: genesis.params.stepNominalMs,
    ...localeOf(genesis.policy),
  };
  const tradeLabels = { calendar, chainName: preset.name, names };
  const bidReferences = new Map<number, number>();
  const rowsOf = createProsumerRows((member) => genesis.members[member], calendar, preset.community.pool, {
    names,
    genesis,
    bidReferences,
  });

  write('prosumer_stats.csv', PROSUMER_HEADER);
  write('steps.csv', csvText(STEP_COLUMNS, []));
  write('trades.csv', TRADES_HEADER);
  write('figures.json', '{"steps":[');

  return {
    /** Takes the view with which the homes order for the next step. */
    observe(view: MarketView): void {
      const step = openSteps(genesis, view.clockMs).first;
      bidReferences.set(step, referenceOf(view, step));
    },
    add(settled: SettledStep, step: CommunityStep): void {
      const chartStep = collector.add(settled, step);
      breakdown.add(settled);

      write('prosumer_stats.csv', rowsOf(settled, sanctions));
      bidReferences.delete(settled.step);
      write('steps.csv', csvText(STEP_COLUMNS, [stepRow(chartStep)], { header: false }));
      write('trades.csv', formatStepTrades(settled.step, settled.trades, tradeLabels));
      write('figures.json', `${settled.step === 0 ? '' : ','}\n${JSON.stringify(chartStep)}`);
    },
    finish(bills: readonly MemberBill[], pairs: readonly PricePair[]): void {
      const data = collector.data(`${preset.name}, seed ${seed}, ${exogenous.steps} steps`);
      write('figures.json', `\n],${JSON.stringify({ ...data, forecasts: listForecasts(pairs) }).slice(1)}\n`);

      const rows = bills.map((bill) => [
        ...memberRow(bill, data.members[bill.member]!, breakdown.parts()[bill.member]!),
        names[bill.member] ?? accountName(bill.member),
        breakdown.parts()[bill.member]!.offChainGainNanoEur,
        bill.uncontrolledNanoEur - bill.standAloneNanoEur,
      ]);
      write('members.csv', csvText(MEMBER_COLUMNS, rows));
    },
  };
}
