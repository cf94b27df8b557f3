/** The auction of a step's book in the state, for clearing and for the price prediction's trial. */
import type { OrderEntry } from '../protocol/state.ts';
import type { Policy } from '../protocol/types.ts';
import type { Auction, AuctionTerms } from './clearing/auction.ts';
import type { BlockContext } from './context.ts';
import { buildAuctionTerms, buildBook, callAuction, mayTrade } from './order-book.ts';

export interface AuctionedStep {
  readonly step: number;
  readonly wholesaleMicroEurPerKwh: number;
  readonly policy: Policy;
}

export interface StepAuction {
  /** The eligible orders by account and sequence, independent of block order. */
  readonly orders: readonly OrderEntry[];
  readonly terms: AuctionTerms;
  readonly auction: Auction;
  readonly rule: number;
}

/** A block usually clears the book that its prediction has just trial-cleared, so the last auction is reused. */
const lastOfBlock = new WeakMap<BlockContext, { given: AuctionedStep; result: StepAuction }>();

/** Does not change the state. Call it only in a block's market phases, in which no member joins. */
export function runStepAuction(context: BlockContext, given: AuctionedStep): StepAuction {
  const { state, genesis } = context;
  const { step, wholesaleMicroEurPerKwh, policy } = given;

  const orders = state
    .orders(step)
    .filter((order) => mayTrade(order, state.member(order.account), step))
    .sort((a, b) => a.account - b.account || a.sequence - b.sequence);

  const last = lastOfBlock.get(context);
  if (
    last?.given.step === step &&
    last.given.policy === policy &&
    last.given.wholesaleMicroEurPerKwh === wholesaleMicroEurPerKwh &&
    last.result.orders.length === orders.length &&
    last.result.orders.every((order, i) => order === orders[i])
  ) {
    return last.result;
  }

  const terms = buildAuctionTerms(genesis, policy, {
    step,
    wholesaleMicroEurPerKwh,
    zones: countZones(context),
    orders,
  });
  const book = buildBook(orders, step, (account) => state.member(account).neighbourhood);
  const { auction, rule } = callAuction(genesis.params, book, terms);

  const result = { orders, terms, auction, rule };
  lastOfBlock.set(context, { given, result });
  return result;
}

function countZones({ state }: BlockContext): number {
  let zones = 1;
  for (let i = 0; i < state.memberCount(); i++) zones = Math.max(zones, state.member(i).neighbourhood + 1);
  return zones;
}
