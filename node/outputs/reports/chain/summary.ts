/** The summary of a testnet run, as a document and as text. */

import { FIGURES, type RunFigures } from '../../../chain/accounting/figures.ts';
import { sharedEnergyWh } from '../../../chain/market/sharing/savings.ts';
import { DEFAULT_LOCALE } from '../../../chain/protocol/locale.ts';
import { TRADE_KINDS, type TradeKind } from '../../../chain/protocol/receipts.ts';
import { valueNanoEur } from '../../../chain/protocol/units.ts';
import type { GridUse } from '../../../home/analytics/kpi/grid-use.ts';
import type { KpiTable } from '../../../home/analytics/kpi/kpi-table.ts';
import type { PricePair } from '../../../home/analytics/kpi/quality-kpis.ts';
import { labelTradeKind, usesSeedLabels } from '../../../home/analytics/kpi/seed-labels.ts';
import { sumBigints, sumBy } from '../../../platform/util/sums.ts';
import type { ControllerReport } from '../controller.ts';
import type { FeederReport } from '../feeder.ts';
import { figureLines } from '../figures.ts';
import { kwhText, moneyText, priceText } from '../format.ts';
import type { HomeSaving } from '../home-savings.ts';
import { type ChartForecast, listForecasts } from '../html/data.ts';
import { outcomeLines, type RunOutcome, type RunOverview } from '../outcome.ts';
import { describeGridUse } from '../peaks.ts';
import { type PolicyReport, policyCheck, policyLines } from '../policy.ts';
import { type RegulatorReport, regulatorLines } from '../regulator.ts';
import type { StrategyReport } from '../strategy.ts';
import { terminalWidth } from '../terminal/paragraph.ts';
import { tableLines } from '../terminal/table.ts';
import type { Check } from './check.ts';
import type { BlockSeen, ChainData } from './collect.ts';
import { describeConsensus, type TestnetConsensus } from './consensus.ts';
import type { Coverage } from './coverage.ts';
import type { RunFaults } from './faults.ts';
import type { RunLedger } from './ledger.ts';
import { staleRateAt } from './stale-rate.ts';
import { groupByStep, lineOf } from './steps.ts';
import type { ChainVerdict, NodeVerdict } from './verdict.ts';

export interface TierSummary {
  trades: number;
  energyWh: number;
  /** Energy times price, decimal. */
  valueNanoEur: string;
  feesNanoEur: string;
}

export interface StepSummary {
  step: number;
  wholesaleMicroEurPerKwh: number | null;
  /** Zone prices of the auction. */
  pricesMicroEurPerKwh: number[];
  orders: number;
  tradedBetweenMembersWh: number;
  /** Netted after metering, and shared as metered. */
  nettedWh: number;
  sharedWh: number;
  /** Mean price that sellers got for contracts, auction fills and netted energy; null without any. */
  localMicroEurPerKwh: number | null;
}

/** What the summary.json of a run of nodes has in common with that of a market-only study. */
export interface CommonSummary {
  preset: string;
  seed: string;
  steps: number;
  members: number;
  warmUpDays: number;
  /** Local date of step 0; null: unknown. */
  date: string | null;
  blocks: number;
  /** Present with a policy file. */
  customPolicy?: PolicyReport;
  /** By their keys in the table of figures. Absent without a complete chain. */
  figures?: RunFigures;
  /** Absent without a complete chain. */
  overview?: RunOverview;
  outcome: RunOutcome | null;
  /** The homes that `outcome` counts as worse off. Absent without an outcome. */
  worseOff?: HomeSaving[];
  /** Every home, the lowest saving first. */
  homeSavings?: HomeSaving[];
  regulator?: RegulatorReport;
  /** Absent without a complete chain. */
  gridUse?: GridUse;
  /** Present with `--controller`; in a simulation or a study, only if it changed a proposal or failed. */
  controller?: ControllerReport;
  /** Present if the community file has a feeder. */
  feeder?: FeederReport | undefined;
}

/** Only a testnet has `staleShare` and `timeToFinality`, which leave out the start. */
export interface Summary extends CommonSummary, Partial<TestnetConsensus> {
  ok: boolean;
  /** Absent unless a node has all steps in final blocks. */
  ledger?: RunLedger;
  /** Mean absolute error of the chain's price prediction for the next step; null without a predicted price. */
  priceMaeMicroEurPerKwh: number | null;
  /** Present in a simulation with `--strategy`. */
  strategy?: StrategyReport;
  /** Present for a testnet. */
  coverage?: Coverage;
  /** Present for a testnet. */
  faults?: RunFaults;
  checks: Check[];
  nodes: Omit<NodeVerdict, 'problem' | 'failedHeight'>[];
  tiers: Record<TradeKind, TierSummary>;
  netted: { energyWh: number; valueNanoEur: string };
  priceByStep: StepSummary[];
  priceForecasts: ChartForecast[];
  blocksPerMiner: Record<string, number>;
  blocksMined: number;
  blocksStale: number;
  /** Stale blocks over all blocks mined, as the miners count them. */
  staleRate: number;
  /** Mean time between the blocks counted; null for fewer than two. */
  meanBlockMs: number | null;
  /** Mean block propagation time to the other full nodes; null: not measured. */
  propagationMs: number | null;
  /** A testnet's mean chain time per real time. */
  clockRate?: number;
  /** Absent: the nodes had processes of their own. */
  singleProcess?: true;
  /** Resource usage of the processes during trading; null: not measured. */
  usage: Usage | null;
}

type Purchase = { energyWh: number; priceMicroEurPerKwh: number };

function totalOf(purchases: readonly Purchase[]): Summary['netted'] {
  const value = sumBigints(purchases, (each) => valueNanoEur(each.energyWh, each.priceMicroEurPerKwh));
  return { energyWh: sumBy(purchases, (each) => each.energyWh), valueNanoEur: String(value) };
}

function poolPurchases(lines: ChainData['settlements']): Purchase[] {
  return lines.flatMap(({ sharing }) =>
    sharing ? { energyWh: sharing.nettedBoughtWh, priceMicroEurPerKwh: sharing.poolMicroEurPerKwh } : [],
  );
}

function tiersOf(trades: ChainData['trades'], preset: string): Record<TradeKind, TierSummary> {
  const tier = (kind: TradeKind): TierSummary => {
    const mine = trades.filter((trade) => labelTradeKind(preset, trade.kind) === kind);
    return {
      trades: mine.length,
      ...totalOf(mine),
      feesNanoEur: String(sumBigints(mine, (trade) => BigInt(trade.feeNanoEur))),
    };
  };
  return Object.fromEntries(TRADE_KINDS.map((kind) => [kind, tier(kind)])) as Record<TradeKind, TierSummary>;
}

function stepsOf(data: ChainData): StepSummary[] {
  const settlements = groupByStep(data.settlements);
  const agreed = groupByStep(data.trades.filter(({ kind }) => kind === 'P2P' || kind === 'AUCTION'));
  const rows = data.clearings.map((clearing) => {
    const lines = settlements.get(clearing.step) ?? [];
    const netted = poolPurchases(lines);
    const local = totalOf([...(agreed.get(clearing.step) ?? []), ...netted]);
    return {
      step: clearing.step,
      wholesaleMicroEurPerKwh: clearing.wholesaleMicroEurPerKwh,
      pricesMicroEurPerKwh: clearing.zonePrices.map((zone) => zone.priceMicroEurPerKwh),
      orders: clearing.orders,
      tradedBetweenMembersWh: clearing.tradedWh,
      nettedWh: totalOf(netted).energyWh,
      sharedWh: sharedEnergyWh(lines.map(lineOf)),
      localMicroEurPerKwh:
        local.energyWh === 0 ? null : Math.round(Number(local.valueNanoEur) / local.energyWh),
    };
  });
  return rows.sort((a, b) => a.step - b.step);
}

function blocksPerAuthor(blocks: readonly BlockSeen[]): Record<string, number> {
  const counts = new Map<string, number>();
  for (const { author } of blocks) counts.set(author, (counts.get(author) ?? 0) + 1);
  return Object.fromEntries([...counts].sort(([a], [b]) => (a < b ? -1 : 1)));
}

export interface SummaryInput {
  /** The fields that follow from the settled steps; absent without a complete chain. */
  results?:
    | Pick<
        Summary,
        'overview' | 'figures' | 'outcome' | 'worseOff' | 'homeSavings' | 'regulator' | 'gridUse' | 'feeder'
      >
    | undefined;
  ledger?: RunLedger | undefined;
  customPolicy?: PolicyReport | undefined;
  preset: string;
  seed: string;
  steps: number;
  date: string;
  warmUpDays?: number | undefined;
  priceForecasts?: readonly PricePair[] | undefined;
  verdict: ChainVerdict;
  kpis?: Pick<KpiTable, 'priceMaeMicroEurPerKwh'> | undefined;
  data: ChainData;
  blocksMined: number;
  blocksStale: number;
  /** Absent if not measured. */
  propagationMs?: number | null;
  /** Absent if not measured. */
  usage?: Usage | null;
}

/** Null for fewer than two blocks. */
export function meanBlockMsOf(blocks: readonly BlockSeen[]): number | null {
  const [first] = blocks;
  const last = blocks.at(-1);
  const spans = blocks.length - 1;
  return first && last && spans > 0 ? Math.round((last.timestampMs - first.timestampMs) / spans) : null;
}

export function summarise(input: SummaryInput): Summary {
  const { verdict, data, blocksMined, blocksStale, customPolicy } = input;
  const priceMae = input.kpis?.priceMaeMicroEurPerKwh ?? null;
  const checks = customPolicy ? [...verdict.checks, policyCheck(customPolicy, data)] : verdict.checks;
  return {
    ok: checks.every((check) => check.ok),
    outcome: null,
    ...input.results,
    ...(input.ledger && { ledger: input.ledger }),
    priceMaeMicroEurPerKwh: priceMae === null ? null : Math.round(Number(priceMae)),
    ...(customPolicy && { customPolicy }),
    preset: input.preset,
    seed: input.seed,
    steps: input.steps,
    members: data.prosumers.length,
    date: input.date,
    warmUpDays: input.warmUpDays ?? 0,
    checks,
    nodes: verdict.nodes.map(({ problem: _, failedHeight: __, ...node }) => node),
    tiers: tiersOf(data.trades, input.preset),
    netted: totalOf(poolPurchases(data.settlements)),
    priceByStep: stepsOf(data),
    priceForecasts: listForecasts(input.priceForecasts ?? []),
    blocks: data.blocks.length,
    blocksPerMiner: blocksPerAuthor(data.blocks),
    blocksMined,
    blocksStale,
    staleRate: blocksMined === 0 ? 0 : blocksStale / blocksMined,
    meanBlockMs: meanBlockMsOf(data.blocks),
    propagationMs: input.propagationMs ?? null,
    usage: input.usage ?? null,
  };
}
const TIER_NAMES: Record<TradeKind, string> = {
  P2P: FIGURES.boughtContractWh.name,
  AUCTION: FIGURES.boughtAuctionWh.name,
  GRID_BUY: FIGURES.boughtGridWh.name,
  GRID_SELL: FIGURES.soldGridWh.name,
};

function stepLines(steps: readonly StepSummary[], currency: string): string[] {
  const rows = steps.map((step) => [
    String(step.step),
    ...[step.wholesaleMicroEurPerKwh, step.localMicroEurPerKwh].map((price) => priceText(price)),
    ...[step.tradedBetweenMembersWh, step.nettedWh, step.sharedWh].map((wh) => kwhText(wh)),
  ]);
  const columns = [
    '>step',
    `>wholesale ${currency}/kWh`,
    `>local ${currency}/kWh`,
    '>agreed kWh',
    '>netted kWh',
    '>shared kWh',
  ];
  return tableLines(columns, rows, terminalWidth() - 2).map((line) => `  ${line}`);
}

/** Accounts for every mined block: mining continues until the last step is final. */
export function minedText({
  blocks,
  blocksMined,
  blocksStale,
}: Pick<Summary, 'blocks' | 'blocksMined' | 'blocksStale'>): string {
  const later = blocksMined - blocks - blocksStale;
  if (later < 0)
    return `${blocks} final; the counts of mined and stale blocks omit guests, and miners that stopped or restarted`;
  return `${blocksMined} mined = ${blocks} final + ${blocksStale} stale + ${later} not yet final`;
}

function propagationLines({ propagationMs, meanBlockMs }: Summary): string[] {
  if (propagationMs === null || meanBlockMs === null) return [];
  const rate = (100 * staleRateAt(propagationMs, meanBlockMs)).toFixed(1);
  return [
    `  mean propagation to other miners ${Math.round(propagationMs)} ms; expected stale rate ${rate} %`,
  ];
}

function predictionLines({ priceMaeMicroEurPerKwh: error }: Summary, currency: string): string[] {
  if (error === null) return [];
  return [
    'Price prediction',
    `  One step ahead, it missed the price that members paid by ${priceText(error)} ${currency}/kWh on average.`,
  ];
}

/** Explains why the tiers between members do not add up to the shared energy. */
function sharedLines({ priceByStep }: Summary): string[] {
  const excessWh = sumBy(priceByStep, (step) => step.tradedBetweenMembersWh + step.nettedWh - step.sharedWh);
  if (excessWh === 0) return [];
  const term =
    excessWh > 0
      ? `- ${kwhText(excessWh)} kWh that the meters did not confirm`
      : `+ ${kwhText(-excessWh)} kWh billed through the grid`;
  return [`  Shared energy = agreed + netted ${term}`];
}

/** The summary as human-readable lines. */
export function summaryLines(summary: Summary): string[] {
  const { currency } = summary.outcome?.locale ?? DEFAULT_LOCALE;
  const names = usesSeedLabels(summary.preset) ? { ...TIER_NAMES, P2P: 'between homes' } : TIER_NAMES;
  const tiers = TRADE_KINDS.map((kind) => {
    const { trades, energyWh, valueNanoEur } = summary.tiers[kind];
    const eur = moneyText(valueNanoEur);
    return `  ${names[kind].padEnd(28)}${String(trades).padStart(6)} trades ${kwhText(energyWh).padStart(11)} kWh ${eur.padStart(11)} ${currency}`;
  });
  const { energyWh: nettedWh, valueNanoEur: nettedValue } = summary.netted;
  const netted = `  ${FIGURES.nettedWh.name.padEnd(42)}${kwhText(nettedWh).padStart(11)} kWh ${moneyText(nettedValue).padStart(11)} ${currency}`;
  const miners = Object.entries(summary.blocksPerMiner).map(([member, blocks]) => `${member} ${blocks}`);
  const spacing =
    summary.meanBlockMs === null ? '' : `, one every ${(summary.meanBlockMs / 1000).toFixed(2)} s`;
  return [
    ...outcomeLines(summary.outcome),
    ...describeGridUse(summary).map((line) => `  ${line}`),
    ...regulatorLines(summary.regulator),
    ...policyLines(summary.customPolicy),
    ...predictionLines(summary, currency),
    ...figureLines(summary.figures, currency, summary.preset),
    'Energy and money by tier',
    ...tiers.slice(0, 2),
    netted,
    ...tiers.slice(2),
    ...sharedLines(summary),
    'Price per step',
    ...stepLines(summary.priceByStep, currency),
    `Blocks: ${summary.blocks}${spacing}; stale rate ${(100 * summary.staleRate).toFixed(1)} % (${summary.blocksStale} of ${summary.blocksMined} mined)`,
    `  ${minedText(summary)}`,
    ...describeConsensus(summary).map((line) => `  ${line}`),
    `  ${miners.join('  ')}`,
    ...propagationLines(summary),
  ];
}

/** Total usage of the nodes of one role, or of the process that simulates all homes. */
export interface RoleUsage {
  /** `all`: the nodes and meters of a single-process testnet, which cannot be told apart. */
  role: 'full' | 'light' | 'homes' | 'all';
  /** Nodes, or homes. */
  count: number;
  processes: number;
  cpuSeconds: number;
  /** Resident memory at the end of the run. */
  memoryMb: number;
  /** Between nodes, encryption included; null: homes have no peers. */
  receivedBytes: number | null;
  sentBytes: number | null;
  /** New connections, counted at each end. */
  connections: number | null;
}

export interface Usage {
  /** Duration of the measurement. */
  seconds: number;
  roles: RoleUsage[];
}
