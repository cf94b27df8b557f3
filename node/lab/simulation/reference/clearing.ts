/** Gate closure of a step in the reference model: docs/protocol.md, section 10. */

import { FUND, NETWORK_OPERATOR } from '../../../chain/protocol/accounts.ts';
import type { Trade } from '../../../chain/protocol/receipts.ts';
import type { ClearedStep } from '../../../chain/protocol/state.ts';
import { NO_RULE, SIDE, STATUS, TRADE } from './codes.ts';
import { type Match, matchBook, type Row } from './matching.ts';
import { balanceNanoEur, pay } from './money.ts';
import { greatest, least, quotientDown, quotientUp, sumOf } from './numbers.ts';
import { closeObservations } from './observations.ts';
import { applyPending } from './pending.ts';
import { feeBetween, legFee, sharingCharges, stepPrices } from './prices.ts';
import {
  bookOf,
  contractReserves,
  isHidden,
  type Progress,
  type ReferenceOrder,
  type ReferenceState,
  versionOfStep,
  withBook,
  withExtension,
  withReserve,
  worstCaseNanoEur,
} from './state.ts';

const ONE_BPS = 10_000n;
/** A step whose sell price exceeds its buy price. */
const NO_AUCTION = { matches: [], zonePrices: [], rule: NO_RULE };

/** A trade between two members, before payment. */
interface MemberTrade {
  /** 0 contract, 1 auction. */
  readonly kind: number;
  readonly seller: number;
  readonly buyer: number;
  readonly energyWh: bigint;
  readonly sellerPrice: bigint;
  /** The buyer's surcharges per kWh: to the network operator, and to the fund. */
  readonly networkFee: bigint;
  readonly rest: bigint;
}

/** Forecast of the step's reference price, if the genesis enables it; otherwise, or without a forecast, null. */
function forecastReference({ state, genesis }: Progress, step: number): bigint | null {
  if (genesis.params.referencePrice !== 1) return null;
  const forecast = state.referenceForecast;
  return forecast?.prices[step - forecast.first] ?? null;
}

/** 32-bit FNV-1a over step, account and sequence, each as four bytes, little-endian. */
function rankHash(step: number, order: ReferenceOrder): bigint {
  const bytes = new DataView(new ArrayBuffer(12));
  for (const [place, value] of [step, order.account, order.sequence].entries()) {
    bytes.setUint32(4 * place, value, true);
  }
  let hash = 0x811c9dc5n;
  for (let i = 0; i < 12; i++) hash = ((hash ^ BigInt(bytes.getUint8(i))) * 0x01000193n) % 2n ** 32n;
  return hash;
}

/** Orders that take part, ranked as section 10.1 says. */
function openRows(state: ReferenceState, step: number): Row[] {
  const orders = bookOf(state, step).orders.filter((order) => {
    const member = state.members[order.account]!;
    return order.energyWh > 0n && member.status === STATUS.active && member.suspendedUntilStep <= step;
  });
  orders.sort((a, b) => a.account - b.account || a.sequence - b.sequence);

  const ranked = orders.map((order) => ({ order, hash: rankHash(step, order) }));
  ranked.sort((a, b) => {
    if (a.hash !== b.hash) return a.hash < b.hash ? -1 : 1;
    return a.order.account - b.order.account || a.order.sequence - b.order.sequence;
  });

  return orders.map((order) => ({
    ...order,
    zone: state.members[order.account]!.neighbourhood,
    rank: ranked.findIndex((entry) => entry.order === order),
  }));
}

/** Deposits of unrevealed sealed orders go to the fund. */
function forfeitDeposits(progress: Progress, step: number): { state: ReferenceState; unrevealed: number } {
  const { depositNanoEur } = progress.genesis.params;
  let { state } = progress;
  const hidden = bookOf(state, step).sealed.filter(isHidden);
  for (const { account } of hidden) {
    state = withReserve(state, account, -depositNanoEur);
    state = pay(state, account, FUND, depositNanoEur);
  }
  return { state, unrevealed: hidden.length };
}

function releaseReserves(before: ReferenceState, step: number): ReferenceState {
  let state = before;
  for (const contract of bookOf(before, step).contracts) {
    const reserves = contractReserves(contract);
    state = withReserve(state, contract.buyer, -reserves.buyer);
    state = withReserve(state, contract.seller, -reserves.seller);
  }
  for (const order of bookOf(before, step).orders) {
    state = withReserve(state, order.account, -worstCaseNanoEur(order));
  }
  return state;
}

function departedOf({ members }: ReferenceState): number[] {
  return members.flatMap(({ status, connectionW }, member) =>
    status === STATUS.active && connectionW > 0 ? [] : [member],
  );
}

function contractTrades(state: ReferenceState, step: number): MemberTrade[] {
  const departed = versionOfStep(state, step) === 5 ? [] : departedOf(state);
  const binding = bookOf(state, step).contracts.filter(
    ({ seller, buyer }) => !departed.includes(seller) && !departed.includes(buyer),
  );
  return binding.map((contract) => ({
    kind: TRADE.p2p,
    seller: contract.seller,
    buyer: contract.buyer,
    energyWh: contract.energyWh,
    sellerPrice: contract.priceMicroEurPerKwh,
    networkFee: contract.feeMicroEurPerKwh,
    rest: 0n,
  }));
}

function auctionTrades(state: ReferenceState, matches: readonly Match[], reference: bigint): MemberTrade[] {
  return matches.map(({ ask, bid, energyWh, sellerPrice, buyerPrice }) => {
    const networkFee = feeBetween(state, ask.zone, bid.zone, reference);
    const rest = buyerPrice - sellerPrice - networkFee;
    return {
      kind: TRADE.auction,
      seller: ask.account,
      buyer: bid.account,
      energyWh,
      sellerPrice,
      networkFee,
      rest,
    };
  });
}

/** Bonuses due to both parties by tariff and factors, before the fund's limit; `most` caps the price that counts. */
function promised(
  state: ReferenceState,
  trade: MemberTrade,
  most: bigint,
): { seller: bigint; buyer: bigint } {
  const revenue = trade.energyWh * least(trade.sellerPrice, most);
  const cost = trade.energyWh * least(trade.sellerPrice + trade.networkFee + trade.rest, most);
  const sellerBps = state.accounts[trade.seller]!.bonusBps;
  const buyerBps = state.accounts[trade.buyer]!.bonusBps;
  const shared = trade.energyWh * BigInt(state.policy.tariff.sharedMicroEurPerKwh);
  return {
    seller: revenue > 0n ? quotientDown(revenue * (sellerBps - ONE_BPS), ONE_BPS) : 0n,
    buyer: shared + (cost > 0n ? cost - quotientUp(cost * ONE_BPS, buyerBps) : 0n),
  };
}

/** Moves the money of all trades of the step, in order. */
function settleTrades(progress: Progress, step: number, trades: readonly MemberTrade[]): Progress {
  const { wholesaleMicroEurPerKwh } = bookOf(progress.state, step);
  const { buy } = stepPrices(progress, step, wholesaleMicroEurPerKwh);
  const promises = trades.map((trade) =>
    versionOfStep(progress.state, step) === 5
      ? promised(progress.state, trade, buy)
      : { seller: 0n, buyer: 0n },
  );

  const due = sumOf(promises.flatMap(({ seller, buyer }) => [seller, buyer]));
  const fund = balanceNanoEur(progress.state, FUND);
  const paid = (bonus: bigint) => (due > fund ? quotientDown(bonus * fund, due) : bonus);
  const shareBps = BigInt(progress.state.policy.minerFeeShareBps);

  let { state } = progress;
  const receipts = trades.map((trade, i) => {
    const { kind, seller, buyer, energyWh } = trade;
    const feeNanoEur = energyWh * trade.networkFee;
    const penaltyNanoEur = energyWh * trade.rest;
    const sellerBonusNanoEur = paid(promises[i]!.seller);
    const buyerBonusNanoEur = paid(promises[i]!.buyer);

    state = pay(state, buyer, seller, energyWh * trade.sellerPrice);
    state = pay(state, buyer, NETWORK_OPERATOR, feeNanoEur);
    state = pay(state, NETWORK_OPERATOR, progress.author, quotientDown(feeNanoEur * shareBps, ONE_BPS));
    state = pay(state, buyer, FUND, penaltyNanoEur);
    state = pay(state, FUND, seller, sellerBonusNanoEur);
    state = pay(state, FUND, buyer, buyerBonusNanoEur);

    return {
      step,
      sequence: i,
      kind,
      seller,
      buyer,
      energyWh: Number(energyWh),
      priceMicroEurPerKwh: Number(trade.sellerPrice),
      feeNanoEur,
      sellerBonusNanoEur,
      buyerBonusNanoEur,
      penaltyNanoEur,
      marketTimeMs: progress.clockMs,
    };
  });

  return {
    ...progress,
    state,
    receipts: { ...progress.receipts, trades: [...progress.receipts.trades, ...receipts] },
  };
}

function positionsOf(trades: readonly MemberTrade[], receipts: readonly Trade[]) {
  const accounts = [...new Set(trades.flatMap(({ seller, buyer }) => [seller, buyer]))];
  accounts.sort((a, b) => a - b);
  return accounts.map((account) => ({
    account,
    boughtWh: sumOf(trades.filter((trade) => trade.buyer === account).map((trade) => trade.energyWh)),
    soldWh: sumOf(trades.filter((trade) => trade.seller === account).map((trade) => trade.energyWh)),
    paidNanoEur: sumOf(
      receipts
        .filter((trade) => trade.buyer === account)
        .map(
          (trade) =>
            BigInt(trade.energyWh) * BigInt(trade.priceMicroEurPerKwh) +
            trade.feeNanoEur +
            trade.penaltyNanoEur -
            trade.buyerBonusNanoEur,
        ),
    ),
  }));
}

/** Unfilled energy, by seller, of asks that undercut the aggregator in every zone. */
function offersOf(
  rows: readonly Row[],
  matches: readonly Match[],
  { fees, grid }: ReturnType<typeof auctionTerms>,
): ClearedStep['offers'] {
  const cheap = rows.filter(
    (row) =>
      row.side === SIDE.ask && row.limitMicroEurPerKwh + fees[row.zone]! + greatest(...fees) < grid.buy,
  );
  const unfilledWh = (row: Row) =>
    row.energyWh - sumOf(matches.filter(({ ask }) => ask.rank === row.rank).map(({ energyWh }) => energyWh));
  return [...new Set(cheap.map(({ account }) => account))].flatMap((seller) => {
    const energyWh = Number(sumOf(cheap.filter(({ account }) => account === seller).map(unfilledWh)));
    return energyWh > 0 ? [{ seller, energyWh }] : [];
  });
}

/** Records the data that settlement needs under version 6; section 10. */
function withClearedStep(
  state: ReferenceState,
  step: number,
  trades: readonly MemberTrade[],
  offers: ClearedStep['offers'],
): ReferenceState {
  if (versionOfStep(state, step) === 5) return state;
  const agreements = trades.map(({ seller, buyer, energyWh, sellerPrice, networkFee, rest }) => ({
    seller,
    buyer,
    energyWh: Number(energyWh),
    sellerMicroEurPerKwh: Number(sellerPrice),
    buyerMicroEurPerKwh: Number(sellerPrice + networkFee + rest),
  }));
  const cleared = { step, policy: state.policy, departed: departedOf(state), agreements, offers };
  return withExtension(state, { clearedSteps: [...state.extension!.clearedSteps, cleared] });
}

function auctionTerms(progress: Progress, step: number, reference: bigint) {
  const { state } = progress;
  const zones = 1 + Math.max(...state.members.map((member) => member.neighbourhood));
  const prices = stepPrices(progress, step, reference);
  return {
    fees: Array.from({ length: zones }, (_, zone) => legFee(state, zone, reference)),
    grid: { ...prices, buy: prices.buy - sharingCharges(state.policy, prices) },
  };
}

/** The auction of a step's book as it stands. */
export function auctionOf(progress: Progress, step: number, reference: bigint) {
  const rows = openRows(progress.state, step);
  const terms = auctionTerms(progress, step, reference);
  const isClosed = terms.grid.sell > terms.grid.buy;
  return {
    rows,
    terms,
    isClosed,
    ...(isClosed ? NO_AUCTION : matchBook(rows, terms, progress.genesis.params)),
  };
}

/** Clears one step; docs/protocol.md, section 10. */
export function clearStep(begun: Progress, step: number): Progress {
  const progress = applyPending(begun, step);

  const { state: observing, observed } = closeObservations(progress, step);
  const { wholesaleMicroEurPerKwh: seen, temperatureCentiC } = observed;
  const reference = forecastReference(progress, step) ?? seen;
  const noted = withBook(observing, {
    ...bookOf(observing, step),
    wholesaleMicroEurPerKwh: reference,
    observedMicroEurPerKwh: seen,
    temperatureCentiC,
  });

  const { state: forfeited, unrevealed } = forfeitDeposits({ ...progress, state: noted }, step);
  const state = releaseReserves(forfeited, step);

  const { rows, terms, isClosed, matches, zonePrices, rule } = auctionOf(
    { ...progress, state },
    step,
    reference,
  );
  const trades = isClosed
    ? []
    : [...contractTrades(state, step), ...auctionTrades(state, matches, reference)];
  const offers = isClosed ? [] : offersOf(rows, matches, terms);

  const traded = settleTrades({ ...progress, state }, step, trades);
  const receipts = traded.receipts.trades.slice(progress.receipts.trades.length);
  const positions = positionsOf(trades, receipts);
  const book = { ...bookOf(traded.state, step), trades: trades.length, positions };

  const clearing = {
    step,
    wholesaleMicroEurPerKwh: Number(reference),
    observedMicroEurPerKwh: Number(seen),
    temperatureCentiC: Number(observed.temperatureCentiC),
    staleFlags: observed.staleFlags,
    tradedWh: Number(sumOf(trades.map((trade) => trade.energyWh))),
    orders: rows.length,
    contracts: trades.length - matches.length,
    rule,
    unrevealed,
    zonePrices: zonePrices.flatMap((price, zone) =>
      price === null ? [] : [{ zone, priceMicroEurPerKwh: Number(price) }],
    ),
  };

  return {
    ...traded,
    state: withClearedStep(withBook(traded.state, book), step, trades, offers),
    receipts: { ...traded.receipts, clearings: [...traded.receipts.clearings, clearing] },
  };
}
