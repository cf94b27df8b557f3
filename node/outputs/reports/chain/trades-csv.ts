/** `trades.csv`: one row per trade, between two members or with the grid. */

import { accountName } from '../../../chain/protocol/accounts.ts';
import { computeRoots } from '../../../chain/protocol/batched-roots.ts';
import { TRADE_KINDS, Trade } from '../../../chain/protocol/receipts.ts';
import { labelTradeKind } from '../../../home/analytics/kpi/seed-labels.ts';
import { csvText } from '../../../platform/files/csv-output.ts';
import type { TradeReceipt } from './collect.ts';
import type { StepCalendar } from './csv.ts';
import { decodeTrade, groupByStep } from './steps.ts';

const TRADE_COLUMNS = [
  'id',
  'step',
  'step_start_utc',
  'kind',
  'seller',
  'buyer',
  'energy_wh',
  'price_micro_eur_per_kwh',
  'network_fee_nano_eur',
  'energy_kwh',
  'price_per_kwh',
  'seller_name',
  'buyer_name',
] as const;

export const TRADES_HEADER = csvText(TRADE_COLUMNS, []);

interface TradeLabels {
  calendar: StepCalendar;
  /** The name of the chain or its preset, which decides what the kinds are called. */
  chainName: string;
  /** By member number: from the community file, or of a testnet's nodes. */
  names: readonly string[];
}

/** The rows of one step, without the header. `ids` are those of the trades, in hex. */
export function formatStepTrades(
  step: number,
  trades: readonly Trade[],
  labels: TradeLabels,
  ids = computeRoots(Trade, trades).map((root) => root.toHex()),
): string {
  const { calendar, chainName, names } = labels;
  const startUtc = new Date(calendar.startMs + step * calendar.stepMs).toISOString();

  const rows = trades.map((trade, i) => [
    ids[i],
    step,
    startUtc,
    labelTradeKind(chainName, TRADE_KINDS[trade.kind]!),
    accountName(trade.seller),
    accountName(trade.buyer),
    trade.energyWh,
    trade.priceMicroEurPerKwh,
    trade.feeNanoEur,
    trade.energyWh / 1000,
    trade.priceMicroEurPerKwh / 1_000_000,
    names[trade.seller],
    names[trade.buyer],
  ]);
  return csvText(TRADE_COLUMNS, rows, { header: false });
}

/** The rows of trades that a node returned, in the order of their steps and without the header. */
export function formatChainTrades(trades: readonly TradeReceipt[], labels: TradeLabels): string {
  return [...groupByStep(trades)]
    .sort(([a], [b]) => a - b)
    .map(([step, receipts]) =>
      formatStepTrades(
        step,
        receipts.map(decodeTrade),
        labels,
        receipts.map(({ id }) => id),
      ),
    )
    .join('');
}
