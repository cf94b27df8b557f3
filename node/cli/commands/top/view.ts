/** Renders the dashboard's live view as text lines; a pure function of a node's responses. */

import type pc from 'picocolors';
import { FIGURES } from '../../../chain/accounting/figures.ts';
import { displayName, findHome, type HomeNames } from '../../../chain/protocol/home-names.ts';
import { currencyOf } from '../../../chain/protocol/locale.ts';
import type { Result } from '../../../daemon/rpc/schema/methods.ts';
import { kwhText, moneyText, priceText } from '../../../outputs/reports/format.ts';

export type Colors = ReturnType<typeof pc.createColors>;

/** A snapshot of a community, from one node's responses. */
export interface TopData {
  readonly chain: Result<'chain_getInfo'>;
  readonly kpis: Result<'community_getKpis'>;
  /** Steps around the one in delivery, oldest first. */
  readonly steps: readonly Result<'market_getStep'>[];
  readonly trades: Result<'market_listTrades'>['items'];
  /** Newest first. */
  readonly blocks: Result<'chain_getBlocks'>['items'];
  readonly peers: number;
  readonly currency?: string;
  readonly homes?: readonly HomeNames[];
  /** Predicted prices from the step in delivery onwards; empty before the first step is settled. */
  readonly forecast: Result<'price_getForecast'>['points'];
}

const BAR_CELLS = 30;
const BLOCKS = 12;

function bar(part: number, whole: number): string {
  const cells = whole === 0 ? 0 : Math.round((BAR_CELLS * part) / whole);
  return '█'.repeat(cells).padEnd(BAR_CELLS, '·');
}

/** A step's energy by tier, with the residual that shows that sources and uses balance. */
export function flowLines(step: Result<'market_getStep'>, colors: Colors): string[] {
  const { p2pWh, auctionWh, gridBuyWh, gridSellWh } = step.energy;
  const nettedWh = step.outcome?.nettedWh ?? 0;
  const total = p2pWh + auctionWh + nettedWh + gridBuyWh + gridSellWh;
  const row = (name: string, wh: number) =>
    `  ${name.padEnd(24)} ${bar(wh, total)} ${kwhText(wh).padStart(9)} kWh`;
  return [
    colors.bold(`Energy of step ${step.step} (${step.phase})`),
    row('contracts', p2pWh),
    row('auction', auctionWh),
    ...(nettedWh === 0 ? [] : [row('netting', nettedWh)]),
    row('aggregator to members', gridBuyWh),
    row('members to aggregator', gridSellWh),
  ];
}

function stepLines(steps: TopData['steps'], delivering: number, colors: Colors, currency: string): string[] {
  return [
    colors.bold('Steps'),
    ...steps.map((step) => {
      const mark = step.step === delivering ? '>' : ' ';
      const prices = step.zonePrices.map(({ priceMicroEurPerKwh }) => priceMicroEurPerKwh);
      const price = prices.length === 0 ? '-' : `${priceText(Math.min(...prices))} ${currency}/kWh`;
      const counts = `${step.orders} orders, ${step.trades} trades`;
      return `${mark} ${String(step.step).padStart(5)}  ${step.phase.padEnd(10)}  ${counts.padEnd(26)} ${price}`;
    }),
  ];
}

function blockStrip({ blocks, homes = [] }: TopData): string {
  return blocks
    .slice(0, BLOCKS)
    .map(({ height, author }) => `${height} ${findHome(homes, author)?.node ?? author}`)
    .join(' | ');
}

function minerLines({ kpis, homes = [] }: TopData, colors: Colors): string[] {
  const all = kpis.blocksPerMiner.reduce((sum, { blocks }) => sum + blocks, 0);
  return [
    colors.bold('Blocks by miner'),
    ...kpis.blocksPerMiner.map(
      ({ member, blocks }) =>
        `  ${displayName(homes, member).padEnd(13)} ${bar(blocks, all)} ${String(blocks).padStart(6)}`,
    ),
  ];
}

function tradeLines({ trades, homes = [] }: TopData, colors: Colors, currency: string): string[] {
  const rows = trades.map((trade) => {
    const parties = `${displayName(homes, trade.seller)} > ${displayName(homes, trade.buyer)}`;
    const price = priceText(trade.priceMicroEurPerKwh);
    return `  ${String(trade.step).padStart(5)}  ${trade.kind.padEnd(9)} ${parties.padEnd(29)} ${kwhText(trade.energyWh).padStart(8)} kWh  ${price} ${currency}/kWh`;
  });
  return [colors.bold('Newest trades'), ...(rows.length === 0 ? ['  none yet'] : rows)];
}

/** The chain's predicted price per kWh for the step in delivery and the next. */
function priceWords({ chain, forecast }: TopData, currency: string): string {
  const of = (step: number) => forecast.find((point) => point.step === step)?.priceMicroEurPerKwh;
  const [now, next] = [of(chain.step), of(chain.step + 1)];
  if (now === undefined || next === undefined) return 'price not predicted yet';
  return `price now ${priceText(now)}, next ${priceText(next)} ${currency}/kWh`;
}

function outcomeLines({ outcome }: TopData['kpis'], currency: string): string[] {
  if (outcome === undefined || outcome.members === 0) return [];
  const { savingNanoEur, sharedWh, membersWorseOff, members, estimatedReadings } = outcome;
  const shared = `shared ${kwhText(sharedWh)} kWh`;
  const { name } = FIGURES.meteredSavingNanoEur;
  if (savingNanoEur === null) return [`${name} unknown  ${shared}`];
  const saving = `${estimatedReadings > 0 ? 'estimated ' : ''}${name} ${moneyText(savingNanoEur)} ${currency}`;
  return [`${saving}  ${shared}  worse off ${membersWorseOff} of ${members} members`];
}

function headLines(data: TopData, colors: Colors, currency: string): string[] {
  const { chain, kpis, peers } = data;
  const final = chain.finality.reached ? String(chain.finalHeight) : `${chain.finalHeight} (no quorum)`;
  const share = kpis.localShareBps === null ? '-' : `${(kpis.localShareBps / 100).toFixed(1)} %`;
  const sound = kpis.residualWh === 0 && kpis.balances.residualNanoEur === '0';
  const residual = `${kpis.residualWh} Wh, ${kpis.balances.residualNanoEur} nano${currency}`;
  return [
    `${colors.bold(chain.chainName)}  step ${chain.step} ${chain.phase}  height ${chain.height}  final ${final}  peers ${peers}`,
    ...outcomeLines(kpis, currency),
    `between members ${share}  ${priceWords(data, currency)}  fund ${moneyText(kpis.balances.fundNanoEur)} ${currency}`,
    `residual ${sound ? residual : colors.red(residual)}`,
    ...(chain.safeMode === null ? [] : [colors.red(`safe mode: ${chain.safeMode}`)]),
  ];
}

/** Renders a full frame, one string per line. */
export function topLines(data: TopData, colors: Colors): string[] {
  const currency = currencyOf(data);
  const { chain, steps } = data;
  // Prefer the latest settled step, which shows all its energy; the step in delivery shows only agreed energy.
  const current =
    steps.findLast(({ settled }) => settled) ??
    steps.find(({ step }) => step === Math.max(0, chain.step)) ??
    steps[0];
  return [
    ...headLines(data, colors, currency),
    colors.dim(blockStrip(data)),
    '',
    ...(current === undefined ? [] : [...flowLines(current, colors), '']),
    ...stepLines(steps, chain.step, colors, currency),
    '',
    ...tradeLines(data, colors, currency),
    '',
    ...minerLines(data, colors),
  ];
}
