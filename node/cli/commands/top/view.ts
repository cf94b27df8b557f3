/** Renders the dashboard's live view as text lines; a pure function of a node's responses. */

import type pc from 'picocolors';
import { formatParty, formatTradeKind } from '../../../chain/protocol/display-terms.ts';
import { displayName, findHome, type HomeNames } from '../../../chain/protocol/home-names.ts';
import { currencyOf } from '../../../chain/protocol/locale.ts';
import { LEVY_BASES } from '../../../daemon/rpc/levy-text.ts';
import type { Result } from '../../../daemon/rpc/schema/methods.ts';
import { kwhText, moneyText, priceText, smallAmountText } from '../../../outputs/reports/format.ts';
import { wrapText } from '../../../outputs/reports/terminal/paragraph.ts';
import { countText, shareText } from '../../../platform/util/text.ts';
import { describeFinality, describePhase } from '../chain/finality.ts';
import type { Levies } from '../price/levies.ts';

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
  readonly levies?: Levies;
  readonly health?: Result<'node_health'>;
  /** What `price now` shows; null before the first step is settled. */
  readonly price: Result<'price_getCurrent'>['now'] | null;
  /** The newest predicted prices; empty before the first step is settled. */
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
    row('negotiated trades', p2pWh),
    row('auction', auctionWh),
    ...(nettedWh === 0 ? [] : [row('netting', nettedWh)]),
    row('grid to members', gridBuyWh),
    row('members to grid', gridSellWh),
  ];
}

function stepLines(steps: TopData['steps'], delivering: number, colors: Colors, currency: string): string[] {
  return [
    colors.bold('Steps'),
    ...steps.map((step) => {
      const mark = step.step === delivering ? '>' : ' ';
      const prices = step.zonePrices.map(({ priceMicroEurPerKwh }) => priceMicroEurPerKwh);
      const price = prices.length === 0 ? '-' : `${priceText(Math.min(...prices))} ${currency}/kWh`;
      const counts = `${countText(step.orders, 'order')}, ${countText(step.trades, 'trade')}`;
      return `${mark} ${String(step.step).padStart(5)}  ${step.phase.padEnd(10)}  ${counts.padEnd(26)} ${price}`;
    }),
  ];
}

/** The newest blocks that fit on one line. */
function blockStrip({ blocks, homes = [] }: TopData, width: number): string {
  const entries = blocks
    .slice(0, BLOCKS)
    .map(({ height, author }) => `${height} ${findHome(homes, author)?.node ?? author}`);

  while (entries.join(' | ').length > width) entries.pop();
  return entries.join(' | ');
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

function tradeLines({ chain, trades, homes = [] }: TopData, colors: Colors, currency: string): string[] {
  const rows = trades.map((trade) => {
    const parties = `${formatParty(homes, trade.seller)} > ${formatParty(homes, trade.buyer)}`;
    const price = priceText(trade.priceMicroEurPerKwh);
    return `  ${String(trade.step).padStart(5)}  ${formatTradeKind(trade.kind).padEnd(10)} ${parties.padEnd(29)} ${kwhText(trade.energyWh).padStart(8)} kWh  ${price} ${currency}/kWh`;
  });

  const none = chain.ended?.run ? '  none in the last step' : '  none yet';
  return [colors.bold('Newest trades'), ...(rows.length === 0 ? [none] : rows)];
}

/** The chain's predicted price per kWh for the step in delivery and the next, and below it what their levy falls on. */
function describePrices({ chain, price, forecast, levies }: TopData, currency: string): string[] {
  if (price === null) return ['price not predicted yet'];

  const next = chain.ended ? undefined : forecast.find(({ step }) => step === price.step + 1);
  const describe = ({ step, priceMicroEurPerKwh }: typeof price): string => {
    const levy = levies?.get(step);
    return `${priceText(priceMicroEurPerKwh)}${levy === undefined ? '' : ` + ${priceText(levy)} levy`}`;
  };
  const hasLevy = [price, next].some((point) => point !== undefined && levies?.has(point.step));
  return [
    `price now ${describe(price)}${next === undefined ? '' : `, next ${describe(next)}`} ${currency}/kWh`,
    ...(hasLevy ? [`the levy is on ${LEVY_BASES.import}, even if it was bought from a neighbour`] : []),
  ];
}

/** One saving, with its baseline: that of a finished run's summary, or else the metered one. */
function describeSaving({ chain, kpis: { outcome } }: TopData, currency: string): string[] {
  const run = chain.ended?.run?.saving;
  if (run) {
    const saved = `saved ${smallAmountText(run.savingNanoEur)} ${currency}`;
    const lost = `${run.membersWorseOff} of ${run.members.length} lost`;
    return [`${saved} against the same homes without a community; ${lost}`];
  }

  if (outcome === undefined || outcome.members === 0) return [];
  const { savingNanoEur, membersWorseOff, members, estimatedReadings } = outcome;
  if (savingNanoEur === null) return ['saving unknown'];

  const saved = `saved ${estimatedReadings > 0 ? 'about ' : ''}${smallAmountText(savingNanoEur)} ${currency}`;
  return [`${saved} against the same energy at grid prices; ${membersWorseOff} of ${members} lost`];
}

/** The sync status and the warnings. Their remedies would push the market off the screen. */
function describeHealth({ chain, health }: TopData, colors: Colors): string[] {
  const { sync, warnings = [] } = health ?? {};
  const isSafeModeUnsaid = chain.safeMode !== null && sync?.cause !== 'safe-mode';

  return [
    `final block ${chain.finalHeight}, ${describeFinality(chain, warnings)}${sync ? `; ${sync.detail}` : ''}`,
    ...(isSafeModeUnsaid ? [colors.red(`safe mode: ${chain.safeMode}`)] : []),
    ...warnings.map(({ code, message }) => `${colors.yellow('warning:')} ${message} (${code})`),
    ...(warnings.length > 0 || sync?.remedy ? [colors.dim('what to do: wattmesh status')] : []),
  ];
}

function headLines(data: TopData, colors: Colors, currency: string): string[] {
  const { chain, kpis, peers } = data;
  const localShare = kpis.figures.meteredLocalShare;
  const share = localShare === null ? '-' : shareText(Number(localShare));
  const shared = kpis.outcome.members ? `shared ${kwhText(kpis.outcome.sharedWh)} kWh  ` : '';
  const sound = kpis.residualWh === 0 && kpis.balances.residualNanoEur === '0';
  const residual = `${kpis.residualWh} Wh, ${kpis.balances.residualNanoEur} nano${currency}`;
  const [prices, ...priceNotes] = describePrices(data, currency);

  return [
    `${colors.bold(chain.chainName)}  step ${describePhase(chain)}  height ${chain.height}  ${chain.ended ? 'ended' : `peers ${peers}`}`,
    ...describeHealth(data, colors),
    ...describeSaving(data, currency),
    `local share ${share}  ${prices}`,
    ...priceNotes.map((note) => colors.dim(note)),
    `${shared}fund ${moneyText(kpis.balances.fundNanoEur)} ${currency}  residual ${sound ? residual : colors.red(residual)}`,
  ];
}

/** Renders a full frame, one string per line of at most `width` columns. */
export function topLines(data: TopData, colors: Colors, width = Number.POSITIVE_INFINITY): string[] {
  const currency = currencyOf(data);
  const { chain } = data;
  const runSteps = chain.ended?.run?.steps ?? Number.POSITIVE_INFINITY;
  const steps = data.steps.filter(({ step }) => step < runSteps);

  // Prefer the latest settled step, which shows all its energy; the step in delivery shows only agreed energy.
  const current =
    steps.findLast(({ settled }) => settled) ??
    steps.find(({ step }) => step === Math.max(0, chain.step)) ??
    steps[0];

  return [
    ...headLines(data, colors, currency),
    colors.dim(blockStrip(data, width)),
    '',
    ...(current === undefined ? [] : [...flowLines(current, colors), '']),
    ...stepLines(steps, chain.step, colors, currency),
    '',
    ...tradeLines(data, colors, currency),
    '',
    ...minerLines(data, colors),
  ].flatMap((line) => wrapText(line, width));
}
