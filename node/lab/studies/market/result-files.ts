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
import { type ChartMember, type ChartStep, listForecasts } from '../../../outputs/reports/html/data.ts';
import { defineCsvTable } from '../csv-table.ts';
import { createSavingsTracker, type SavingParts } from './bill-breakdown.ts';
import { createChartCollector } from './chart-data.ts';
import type { StudiedCommunity } from './community.ts';
import type { WriteResult } from './files.ts';
import type { SettledStep } from './run.ts';

const MEMBERS = defineCsvTable<{ bill: MemberBill; home: ChartMember; part: SavingParts; name: string }>({
  member: ({ bill }) => accountName(bill.member),
  neighbourhood: ({ home }) => home.neighbourhood,
  pv_wp: ({ home }) => home.pvWp,
  battery_wh: ({ home }) => home.batteryWh,
  cost_nano_eur: ({ bill }) => bill.costNanoEur,
  grid_only_nano_eur: ({ bill }) => bill.gridOnlyNanoEur,
  savings_nano_eur: ({ bill }) => bill.savingsNanoEur,
  without_battery_nano_eur: ({ bill }) => bill.withoutBatteryNanoEur,
  market_gain_nano_eur: ({ part }) => part.marketGainNanoEur,
  forecast_loss_nano_eur: ({ part }) => part.forecastLossNanoEur,
  bonus_nano_eur: ({ part }) => part.bonusNanoEur,
  penalty_nano_eur: ({ part }) => part.penaltyNanoEur,
  bought_from_members_wh: ({ home }) => home.localBoughtWh,
  bought_from_aggregator_wh: ({ home }) => home.gridBoughtWh,
  sold_to_aggregator_wh: ({ home }) => home.gridSoldWh,
  stand_alone_cost_nano_eur: ({ bill }) => bill.standAloneNanoEur,
  netting_gain_nano_eur: ({ part }) => part.nettingGainNanoEur,
  sharing_charges_nano_eur: ({ part }) => part.chargesNanoEur,
  loss_protection_nano_eur: ({ part }) => part.lossProtectionNanoEur,
  refund_nano_eur: ({ part }) => part.refundNanoEur,
  battery_cost_nano_eur: ({ part }) => part.batteryCostNanoEur,
  name: ({ name }) => name,
  off_chain_gain_nano_eur: ({ part }) => part.offChainGainNanoEur,
  own_devices_gain_nano_eur: ({ bill }) => bill.uncontrolledNanoEur - bill.standAloneNanoEur,
});

const STEPS = defineCsvTable<ChartStep>({
  step: (at) => at.step,
  step_start_utc: (at) => new Date(at.startMs).toISOString(),
  local_wh: (at) => at.localWh,
  grid_bought_wh: (at) => at.gridBoughtWh,
  grid_sold_wh: (at) => at.gridSoldWh,
  wholesale_micro_eur_per_kwh: (at) => at.wholesaleMicroEurPerKwh,
  grid_buy_micro_eur_per_kwh: (at) => at.gridBuyMicroEurPerKwh,
  grid_sell_micro_eur_per_kwh: (at) => at.gridSellMicroEurPerKwh,
  bonus_nano_eur: (at) => at.bonusNanoEur,
  penalty_nano_eur: (at) => at.penaltyNanoEur,
  mean_stored_wh: (at) => Math.round(at.storedWh?.mean ?? 0),
  mean_pv_wh: (at) => Math.round(at.pvMeanWh ?? 0),
  mean_load_wh: (at) => Math.round(at.loadMeanWh ?? 0),
  netted_wh: (at) => at.nettedWh,
  shared_wh: (at) => at.balance?.sharedWh,
});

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
  write('steps.csv', STEPS.header);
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
      write('steps.csv', STEPS.formatRows([chartStep]));
      write('trades.csv', formatStepTrades(settled.step, settled.trades, tradeLabels));
      write('figures.json', `${settled.step === 0 ? '' : ','}\n${JSON.stringify(chartStep)}`);
    },
    finish(bills: readonly MemberBill[], pairs: readonly PricePair[]): void {
      const data = collector.data(`${preset.name}, seed ${seed}, ${exogenous.steps} steps`);
      write('figures.json', `\n],${JSON.stringify({ ...data, forecasts: listForecasts(pairs) }).slice(1)}\n`);

      const rows = bills.map((bill) => ({
        bill,
        home: data.members[bill.member]!,
        part: breakdown.parts()[bill.member]!,
        name: names[bill.member] ?? accountName(bill.member),
      }));
      write('members.csv', MEMBERS.formatFile(rows));
    },
  };
}
