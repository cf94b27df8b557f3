/**
 * Third-party verification of a step's auction. Headers prove the book, the terms and the trades; a certificate shows
 * that no other fills follow from them. Verification needs no sorting and does not rerun the auction.
 */
import { type ClearingReceipt, TRADE_KINDS, type Trade } from '../protocol/receipts.ts';
import type { MarketScalars, OrderEntry, StepBook } from '../protocol/state.ts';
import type { Member, Policy } from '../protocol/types.ts';
import { valueNanoEur } from '../protocol/units.ts';
import { AUCTION_RULES } from './clearing/auction-rules.ts';
import {
  buildCertificate,
  type Certificate,
  type CertificateFault,
  checkCertificate,
} from './clearing/certificate.ts';
import { ASK, BID, type Book } from './clearing/interface.ts';
import { clearKda } from './clearing/kda.ts';
import { computeLegFees } from './fees.ts';
import { buildBook, mayTrade } from './order-book.ts';

/** The number of the only rule that has certificates. */
const CERTIFIED_RULE = Object.keys(AUCTION_RULES).indexOf('kda');
const AUCTION_TRADE = TRADE_KINDS.indexOf('AUCTION');

/** Evidence for checking a certificate: the receipts of one block, and the state after it or a later one. */
export interface StepEvidence {
  clearing: ClearingReceipt;
  /** All trades of the block that cleared the step. */
  trades: readonly Trade[];
  book: StepBook;
  members: readonly Member[];
  policy: Policy;
  /** Terms and members' rights change with the next clearing, so the state must precede it. */
  market: Pick<MarketScalars, 'nextToClear'>;
}

export interface StepCertificate extends Omit<Certificate, 'filledWh'> {
  step: number;
  /** Every order that took part, by account and sequence. */
  orders: { account: number; sequence: number; filledWh: number }[];
}

/** Why a certificate is invalid, and the path of the faulty part, such as `orders[3]`. */
export interface StepFault {
  where: string;
  message: string;
}

const fault = (where: string, message: string): StepFault => ({ where, message });

export const hasCertificate = ({ rule }: Pick<ClearingReceipt, 'rule'>): boolean => rule === CERTIFIED_RULE;

function computeFees({ members, policy, clearing }: StepEvidence): number[] {
  const zones = members.reduce((most, { neighbourhood }) => Math.max(most, neighbourhood + 1), 1);
  return computeLegFees(policy, zones, clearing.wholesaleMicroEurPerKwh);
}

function buildAuctionBook({ members, clearing }: StepEvidence, orders: readonly OrderEntry[]): Book {
  return buildBook(orders, clearing.step, (account) => members[account]!.neighbourhood);
}

/** Reruns the auction on a proven book and returns its certificate. The step must have been cleared by `kda`. */
export function certifyStep(evidence: StepEvidence): StepCertificate {
  const { book, members, clearing } = evidence;
  const { step } = clearing;
  const orders = book.orders
    .filter((order) => mayTrade(order, members[order.account]!, step))
    .sort((a, b) => a.account - b.account || a.sequence - b.sequence);

  const rows = buildAuctionBook(evidence, orders);
  const terms = { tariff: { feeMicroEurPerKwh: computeFees(evidence) } };
  const { filledWh, ...rest } = buildCertificate(rows, clearKda(rows, terms.tariff), terms);

  return {
    step,
    orders: orders.map(({ account, sequence }, i) => ({ account, sequence, filledWh: filledWh[i]! })),
    ...rest,
  };
}

/** The first fault of a certificate; null: the step's auction trades are the only ones that follow from its book. */
export function checkStepCertificate(evidence: StepEvidence, certificate: StepCertificate): StepFault | null {
  const { clearing, book, market } = evidence;
  const { step, orders, ...rest } = certificate;

  if (!hasCertificate(clearing))
    return fault('clearing.rule', `is ${clearing.rule}, which has no certificate`);
  if (clearing.step !== step)
    return fault('step', `is ${step}, but the receipt clears step ${clearing.step}`);
  if (book.step !== step) return fault('step', `is ${step}, but the book is for step ${book.step}`);
  if (market.nextToClear !== step + 1)
    return fault('step', `is ${step}, but the state is not the one after it`);

  const rows = resolveRows(evidence, orders);
  if (!Array.isArray(rows)) return rows;

  const fees = computeFees(evidence);
  const filledWh = orders.map((order) => order.filledWh);
  const terms = { tariff: { feeMicroEurPerKwh: fees } };
  const [first] = checkCertificate(buildAuctionBook(evidence, rows), terms, { ...rest, filledWh });
  if (first !== undefined) return describeFault(first);

  return checkZonePrices(evidence, certificate) ?? checkTrades(evidence, { certificate, rows, fees });
}

/** The orders that a certificate lists, in its order; a fault unless they are exactly the eligible ones. */
function resolveRows(
  { book, members, clearing }: StepEvidence,
  named: StepCertificate['orders'],
): OrderEntry[] | StepFault {
  const key = ({ account, sequence }: { account: number; sequence: number }) => `${account} ${sequence}`;
  const known = new Map(
    book.orders
      .filter((order) => mayTrade(order, members[order.account]!, clearing.step))
      .map((order) => [key(order), order]),
  );

  const rows: OrderEntry[] = [];
  for (const [i, order] of named.entries()) {
    const before = named[i - 1];
    const follows =
      before === undefined ||
      before.account < order.account ||
      (before.account === order.account && before.sequence < order.sequence);
    if (!follows) return fault(`orders[${i}]`, 'is not sorted by account and sequence');

    const row = known.get(key(order));
    if (row === undefined) return fault(`orders[${i}]`, 'is not an eligible order in the proven book');
    rows.push(row);
  }

  if (rows.length === known.size) return rows;
  return fault('orders', `omit ${known.size - rows.length} of the proven book`);
}

function describeFault(found: CertificateFault): StepFault {
  switch (found.kind) {
    case 'shape':
      return fault(found.part, 'is missing or out of range');
    case 'inside-not-full':
    case 'outside-not-empty':
    case 'margin-share':
      return fault(
        `orders[${found.row}]`,
        `is filled with ${found.statedWh} Wh; expected ${found.expectedWh} Wh`,
      );
    case 'zone-price':
    case 'imported-energy':
    case 'price-low':
    case 'price-high':
      return fault(`zones[${found.zone}]`, `has ${found.kind} ${found.stated}; expected ${found.expected}`);
    case 'hub-price':
    case 'traded-energy':
      return fault(found.kind, `is ${found.stated}; expected ${found.expected}`);
    case 'unsupported':
      return fault('orders', 'have fills that no prices support');
  }
}

function checkZonePrices({ clearing }: StepEvidence, { zones }: StepCertificate): StepFault | null {
  const published = new Map(clearing.zonePrices.map((zone) => [zone.zone, zone.priceMicroEurPerKwh]));
  for (const [zone, { priceMicroEurPerKwh }] of zones.entries()) {
    const price = published.get(zone) ?? null;
    if (price !== priceMicroEurPerKwh)
      return fault(`zones[${zone}]`, `has price ${priceMicroEurPerKwh}; the receipt says ${price}`);
  }

  return null;
}

/** Checks that each account's auction trades sum to its fills and use the zone prices. */
function checkTrades(
  { trades, members }: StepEvidence,
  given: { certificate: StepCertificate; rows: readonly OrderEntry[]; fees: readonly number[] },
): StepFault | null {
  const { certificate, rows, fees } = given;
  const openWh = [BID, ASK].map(() => new Map<number, number>());
  const add = (side: number, account: number, wh: number) =>
    void openWh[side]!.set(account, (openWh[side]!.get(account) ?? 0) + wh);
  for (const [i, { side, account }] of rows.entries()) add(side, account, certificate.orders[i]!.filledWh);

  for (const [i, trade] of trades.entries()) {
    if (trade.step !== certificate.step || trade.kind !== AUCTION_TRADE) continue;
    const { seller, buyer, energyWh } = trade;
    add(ASK, seller, -energyWh);
    add(BID, buyer, -energyWh);

    const from = members[seller]!.neighbourhood;
    const to = members[buyer]!.neighbourhood;
    const fee = valueNanoEur(energyWh, from === to ? 0 : fees[from]! + fees[to]!);
    const isPriced = trade.priceMicroEurPerKwh === certificate.zones[from]!.priceMicroEurPerKwh;
    if (!isPriced || trade.feeNanoEur !== fee)
      return fault(`trades[${i}]`, 'does not match the price or fee of its zones');
  }

  for (const [side, left] of openWh.entries()) {
    for (const [account, wh] of left) {
      if (wh === 0) continue;
      const what = side === BID ? 'bought' : 'sold';
      return fault('trades', `differ by ${wh} Wh from what the orders of account ${account} ${what}`);
    }
  }

  return null;
}
