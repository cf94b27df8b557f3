/** The KPIs of a finished run: out of the receipts of its chain, and what the run knows of its households. */

import { whyEmpty } from '../../analytics/kpi/empty-kpis.ts';
import {
  KPI_CATALOGUE,
  KPI_KEYS,
  type KpiReferences,
  type KpiTable,
  kpisOf,
} from '../../analytics/kpi/kpi-table.ts';
import { referencesOf } from '../../analytics/kpi/references.ts';
import {
  addTradeQuality,
  communityStepOf,
  emptyTradeQuality,
  type SettledStep,
  type TradeQuality,
} from '../../analytics/kpi/settled-step.ts';
import { csvText } from '../../files/csv-output.ts';
import { ASK, BID } from '../../market/clearing/interface.ts';
import { stepPrices } from '../../market/tariff.ts';
import { accountFromName } from '../../protocol/accounts.ts';
import { TRADE_KINDS, type Trade } from '../../protocol/receipts.ts';
import type { Genesis } from '../../protocol/types.ts';
import type { ChainData, Settlement, TradeReceipt } from './collect.ts';
import { type FlowsOf, groupByStep } from './csv.ts';
import { bonusesDueOf } from './kpis-bonuses.ts';

export interface RunKpis {
  kpis: KpiTable;
  quality: TradeQuality;
}

/** What only a household knows: without its flows these would be made of the meter's figures, and wrong. */
const BEHIND_THE_METER = [
  'loadWh',
  'pvWh',
  'ownUseWh',
  'dischargedWh',
  'selfConsumptionShare',
  'selfSufficiencyShare',
  'renewableShare',
  'peakReductionShare',
  'powerFlatnessRatio',
  'withoutBatteryCostNanoEur',
] as const satisfies readonly (keyof KpiTable)[];

function tradeOf(trade: TradeReceipt): Trade {
  return {
    ...trade,
    kind: TRADE_KINDS.indexOf(trade.kind),
    seller: accountFromName(trade.seller)!,
    buyer: accountFromName(trade.buyer)!,
    feeNanoEur: BigInt(trade.feeNanoEur),
    sellerBonusNanoEur: BigInt(trade.sellerBonusNanoEur),
    buyerBonusNanoEur: BigInt(trade.buyerBonusNanoEur),
    penaltyNanoEur: BigInt(trade.penaltyNanoEur),
  };
}

function flowsAt(line: Settlement, flowsOf: FlowsOf): SettledStep['flows'][number] {
  const { importWh, exportWh } = line;
  const told = flowsOf(line.member, line.step);
  const known = told ?? { loadWh: importWh, pvWh: exportWh };
  const chargedWh = told?.chargedWh ?? importWh - exportWh - known.loadWh + known.pvWh;
  return {
    loadWh: known.loadWh,
    pvWh: known.pvWh,
    chargedWh: Math.max(0, chargedWh),
    dischargedWh: Math.max(0, -chargedWh),
    ...(told === null ? {} : { storedWh: told.storedWh }),
  };
}

/** The settled steps of a chain, under the policy of its genesis. */
function stepsOf(
  data: ChainData,
  { genesis, flowsOf }: { genesis: Genesis; flowsOf: FlowsOf },
): SettledStep[] {
  const lines = groupByStep(data.settlements);
  const trades = groupByStep(data.trades);
  const orders = groupByStep(data.orders);
  const bonusesDue = bonusesDueOf(data, genesis);
  return data.clearings.flatMap((clearing) => {
    const { step, wholesaleMicroEurPerKwh } = clearing;
    const members = [...(lines.get(step) ?? [])].sort((a, b) => (a.member < b.member ? -1 : 1));
    if (members.length === 0) return [];
    return {
      step,
      clearing,
      prices: stepPrices(genesis, genesis.policy, { step, wholesaleMicroEurPerKwh }),
      orders: (orders.get(step) ?? []).map(({ account, side, energyWh }) => ({
        account: accountFromName(account)!,
        side: side === 'buy' ? BID : ASK,
        energyWh,
      })),
      trades: (trades.get(step) ?? []).map(tradeOf),
      bonusesDueNanoEur: bonusesDue.get(step)!,
      lines: members.map((line) => ({ ...line, member: accountFromName(line.member)! })),
      flows: members.map((line) => flowsAt(line, flowsOf)),
    };
  });
}

/** Where `flowsOf` does not know what lay behind every meter in every step, what follows from it stays empty. */
export function runKpis(
  data: ChainData,
  given: { genesis: Genesis; flowsOf: FlowsOf; references?: KpiReferences },
): RunKpis {
  const { genesis, flowsOf, references } = given;
  const steps = stepsOf(data, given);
  const quality = emptyTradeQuality();
  for (const { trades, prices } of steps) addTradeQuality(quality, trades, prices);
  const kpis = kpisOf(steps.map(communityStepOf), {
    ...referencesOf(genesis, steps),
    ...references,
  });
  const isKnown = data.settlements.every(({ member, step }) => flowsOf(member, step) !== null);
  if (!isKnown) for (const key of BEHIND_THE_METER) kpis[key] = null;
  return { kpis, quality };
}

/** One KPI a line, with its unit; where the value is empty, a note says why. */
export function kpisCsv({ kpis, quality }: RunKpis): string {
  const share = (part: number) => (quality.trades === 0 ? null : part / quality.trades);
  const rows = [
    ...KPI_KEYS.map((key) => [key, kpis[key], KPI_CATALOGUE[key].unit] as const),
    ['tradesGoodForBothShare', share(quality.goodForBoth), 'share'] as const,
    ['tradesGoodForSellerShare', share(quality.goodForSeller), 'share'] as const,
    ['tradesGoodForBuyerShare', share(quality.goodForBuyer), 'share'] as const,
  ];
  const noted = rows.map(([key, value, unit]) => [key, value, unit, value === null ? whyEmpty(key) : null]);
  return csvText(['kpi', 'value', 'unit', 'note'], noted, { alwaysQuote: 'note' });
}
