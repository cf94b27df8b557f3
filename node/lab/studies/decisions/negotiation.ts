/** The negotiation that a run's report shows: that of its largest negotiated trade. */

import type { RecordedTalk } from '../../../daemon/roles/member/decision-record.ts';
import type { ChainData, TradeReceipt } from '../../../outputs/reports/chain/collect.ts';
import type { StepCalendar } from '../../../outputs/reports/chain/csv.ts';
import { sumBy } from '../../../platform/util/sums.ts';
import type { HomeStep } from './csv.ts';

const MOVE_KINDS = ['propose', 'counter', 'accept', 'contract'] as const;

/** An offer, its acceptance, or the second signature. */
export interface Move {
  home: string;
  kind: (typeof MOVE_KINDS)[number];
  energyWh: number;
  priceMicroEurPerKwh: number;
  /** Null for a masked home. */
  reason: string | null;
}

export interface Party {
  home: string;
  /** Whether the run has this home's part of the dialogue. */
  isRecorded: boolean;
  hasOwnTariff: boolean;
  /** Its plan and reasons are left out. Earlier releases lack this field, and masked every home with its own tariff. */
  isMasked?: boolean;
  /** What it set out to trade in the step; null if that is not recorded, and for a masked home. */
  plan: { energyWh: number; limitMicroEurPerKwh: number; reason: string } | null;
}

/** The content of `negotiation.json`. */
export interface ShownNegotiation {
  tradeId: string;
  step: number;
  stepStartMs: number;
  energyWh: number;
  priceMicroEurPerKwh: number;
  seller: Party;
  buyer: Party;
  moves: Move[];
  /** The step's auction, with the mean price that its sellers got; null if it matched nothing. */
  auction: { energyWh: number; priceMicroEurPerKwh: number } | null;
  /** The community's prices for buying from the grid and selling to it; null under protocol 5. */
  grid: { buyMicroEurPerKwh: number; sellMicroEurPerKwh: number } | null;
}

/** By energy; of equal trades, the first. */
export function findLargestTrade({ trades }: Pick<ChainData, 'trades'>): TradeReceipt | undefined {
  let largest: TradeReceipt | undefined;
  for (const trade of trades) {
    if (trade.kind === 'P2P' && trade.energyWh > (largest?.energyWh ?? 0)) largest = trade;
  }
  return largest;
}

function summariseAuction(trades: readonly TradeReceipt[], step: number): ShownNegotiation['auction'] {
  const fills = trades.filter((trade) => trade.step === step && trade.kind === 'AUCTION');
  const energyWh = sumBy(fills, (fill) => fill.energyWh);
  if (energyWh === 0) return null;

  const value = sumBy(fills, (fill) => fill.energyWh * fill.priceMicroEurPerKwh);
  return { energyWh, priceMicroEurPerKwh: Math.round(value / energyWh) };
}

function findGridPrices(
  { settlements }: Pick<ChainData, 'settlements'>,
  step: number,
): ShownNegotiation['grid'] {
  const sharing = settlements.find((line) => line.step === step)?.sharing;
  if (sharing === undefined) return null;
  return { buyMicroEurPerKwh: sharing.buyMicroEurPerKwh, sellMicroEurPerKwh: sharing.sellMicroEurPerKwh };
}

type Side = HomeStep & { isMasked: boolean };

function listMoves(side: Side | undefined, tradeId: string): Move[] {
  if (side === undefined) return [];

  const describeMove = (talk: RecordedTalk): Move[] => {
    const kind = MOVE_KINDS.find((each) => each === talk.kind);
    if (kind === undefined || talk.tradeId !== tradeId) return [];

    const terms = { energyWh: talk.energyWh!, priceMicroEurPerKwh: talk.priceMicroEurPerKwh! };
    return [{ home: side.home, kind, ...terms, reason: side.isMasked ? null : talk.reason }];
  };
  return side.negotiations.flatMap(describeMove);
}

/** The homes take turns, beginning with the proposal. Their clocks may differ, so times cannot order the moves. */
function alternate(a: readonly Move[], b: readonly Move[]): Move[] {
  const [first, second] = b[0]?.kind === 'propose' ? [b, a] : [a, b];
  const turns = Math.max(first.length, second.length);
  return Array.from({ length: turns }, (_, i) => [first[i] ?? [], second[i] ?? []].flat()).flat();
}

function describeParty(home: string, side: Side | undefined, moves: readonly Move[]): Party {
  const { hasOwnTariff = false, isMasked = false } = side ?? {};
  const plan = isMasked ? null : (side?.plan ?? null);

  return {
    home,
    isRecorded: moves.length > 0,
    hasOwnTariff,
    isMasked,
    plan: plan && {
      energyWh: plan.energyWh,
      limitMicroEurPerKwh: plan.limitMicroEurPerKwh,
      reason: plan.reason,
    },
  };
}

/** `homes` are the records of the trade's step. */
export function describeNegotiatedTrade(
  trade: TradeReceipt,
  homes: readonly HomeStep[],
  { data, calendar }: { data: Pick<ChainData, 'trades' | 'settlements'>; calendar: StepCalendar },
  { showsOwnTariffs }: { showsOwnTariffs: boolean },
): ShownNegotiation {
  const { id, step, energyWh, priceMicroEurPerKwh } = trade;
  const sides = homes.map((side) => ({ ...side, isMasked: side.hasOwnTariff && !showsOwnTariffs }));
  const seller = sides.find(({ home }) => home === trade.seller);
  const buyer = sides.find(({ home }) => home === trade.buyer);
  const sellerMoves = listMoves(seller, id);
  const buyerMoves = listMoves(buyer, id);

  return {
    tradeId: id,
    step,
    stepStartMs: calendar.startMs + step * calendar.stepMs,
    energyWh,
    priceMicroEurPerKwh,
    seller: describeParty(trade.seller, seller, sellerMoves),
    buyer: describeParty(trade.buyer, buyer, buyerMoves),
    moves: alternate(sellerMoves, buyerMoves),
    auction: summariseAuction(data.trades, step),
    grid: findGridPrices(data, step),
  };
}
