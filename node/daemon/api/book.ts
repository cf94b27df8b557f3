/** Handlers of `market_getOrders` and `market_compareRules`. */

import type { HeaderNode } from '../../chain/consensus/header-chain.ts';
import type { Auction, AuctionRule, AuctionTerms } from '../../chain/market/clearing/auction.ts';
import { AUCTION_RULES } from '../../chain/market/clearing/auction-rules.ts';
import { BID, type Book } from '../../chain/market/clearing/interface.ts';
import { type BookOrder, buildAuctionTerms, buildBook, callAuction } from '../../chain/market/order-book.ts';
import { readOrderTerms } from '../../chain/market/rules/orders.ts';
import { openSteps } from '../../chain/market/windows.ts';
import { accountName } from '../../chain/protocol/accounts.ts';
import { kindOf, payloadOf, prepareIds, transactionIdHex } from '../../chain/protocol/codec.ts';
import type { ClearingReceipt } from '../../chain/protocol/receipts.ts';
import type { Policy, Transaction, TransactionBody } from '../../chain/protocol/types.ts';
import { valueNanoEur } from '../../chain/protocol/units.ts';
import { genesisOf, tipState } from '../access/node-access.ts';
import { moneyToJson } from '../rpc/codec.ts';
import type { Result, RpcHandlers } from '../rpc/schema/methods.ts';
import { CLEARING_RULES } from '../rpc/schema/shared.ts';
import { TERMS } from '../store/chain/index/terms.ts';
import { readBlock } from './blocks.ts';
import { loadBase, requireStep } from './history/base.ts';
import { clockOf, lookUpBlocks } from './history/branch.ts';
import { findStepBlocks } from './history/step-blocks.ts';
import { openView } from './history/view.ts';
import { asOf, limitToRun, type Queries } from './queries.ts';

type BookHandlers = Pick<RpcHandlers, 'market_getOrders' | 'market_compareRules'>;
type Contract = Result<'market_getOrders'>['contracts'][number];
type Comparison = Result<'market_compareRules'>['rules'][number];

export interface StepOrder extends BookOrder {
  readonly transaction: string;
}

/** A step's on-chain orders and its clearing. */
export interface StepBook {
  readonly step: number;
  readonly orders: readonly StepOrder[];
  readonly cancelled: readonly StepOrder[];
  readonly contracts: readonly Contract[];
  /** Null: not cleared yet. */
  readonly clearing: ClearingReceipt | null;
}

type BookEntries = Pick<StepBook, 'orders' | 'cancelled' | 'contracts'>;

function extractOrder(body: TransactionBody, transaction: string): StepOrder | null {
  const { account, sequence } = body;
  const terms = readOrderTerms(body);
  return terms && { account, sequence, ...terms, transaction };
}

function extractContract(body: TransactionBody, transaction: string): Contract | null {
  if (kindOf(body) !== 'contract') return null;
  const { buyer, energyWh, priceMicroEurPerKwh } = payloadOf(body, 'contract');
  const parties = { seller: accountName(body.account), buyer: accountName(buyer) };
  return { ...parties, energyWh, priceMicroEurPerKwh, transaction };
}

/** Sorts a step's mined transactions, oldest first, into its book. */
export function collectBook(mined: readonly { id: string; body: TransactionBody }[]): BookEntries {
  const orders = new Map<string, StepOrder>();
  const cancelled = new Set<string>();
  const contracts: Contract[] = [];

  for (const { id, body } of mined) {
    const order = extractOrder(body, id);
    const contract = extractContract(body, id);
    if (contract !== null) contracts.push(contract);
    if (order !== null) orders.set(`${order.account}/${order.sequence}`, order);
    else if (kindOf(body) === 'cancel')
      cancelled.add(`${body.account}/${payloadOf(body, 'cancel').orderSequence}`);
  }

  const isCancelled = ({ account, sequence }: StepOrder) => cancelled.has(`${account}/${sequence}`);
  const all = [...orders.values()];
  const listed = all.filter((order) => order.energyWh > 0 && !isCancelled(order));
  listed.sort((a, b) => a.account - b.account || a.sequence - b.sequence);
  return { orders: listed, cancelled: all.filter(isCancelled), contracts };
}

/** The order that a transaction placed or revealed; undefined if it is still sealed. */
export function findOrder(book: BookEntries, { account, sequence }: TransactionBody): StepOrder | undefined {
  return [...book.orders, ...book.cancelled].find(
    (held) => held.account === account && held.sequence === sequence,
  );
}

/**
 * Finds the last block of a step's book: the one that cleared it, or else the tip. Throws HISTORY_NOT_KEPT unless the
 * node has the whole book.
 */
export async function findBookEnd(
  queries: Queries,
  step: number,
  tip: HeaderNode,
): Promise<{ node: HeaderNode; clearing: ClearingReceipt | null }> {
  const base = await loadBase(queries.access);
  if (base.node.height > 0) {
    requireStep({ ...base, firstStep: openSteps(genesisOf(queries.access), clockOf(base.node)).end }, step);
  }

  const [cleared] = await findStepBlocks(queries, step, tip, 1);
  if (cleared === undefined) return { node: tip, clearing: null };
  return { node: cleared, clearing: (await queries.walk.digest(cleared)).steps.get(step)!.clearing };
}

/** Collects contracts, orders and their cancellations from the blocks of the step's window up to its clearing. */
export async function readStepBook(
  queries: Queries,
  step: number,
  tip = queries.access.core.chain.tip(),
): Promise<StepBook> {
  const { access } = queries;
  const { node: end, clearing } = await findBookEnd(queries, step, tip);

  const transactions: Transaction[] = [];
  for (const node of await lookUpBlocks(access, TERMS.transactionsOfStep(step), end))
    transactions.push(
      ...(await readBlock(access, node)).transactions.filter(({ body }) => body.step === step),
    );

  prepareIds(transactions);
  const mined = transactions.map((transaction) => ({
    id: transactionIdHex(transaction),
    body: transaction.body,
  }));
  return { step, ...collectBook(mined), clearing };
}

async function readClearingPolicy(queries: Queries, step: number): Promise<Policy> {
  const view = await openView(queries);
  return (await view.policies(view.tip)).atClearing(step);
}

interface Auctioned {
  readonly book: Book;
  readonly terms: AuctionTerms;
  run(rule: AuctionRule): Auction;
  readonly inForce: { auction: Auction; rule: number };
}

/** Runs a step's auction under the rule in force. The result's `run` repeats it under another rule. */
export async function runAuction(queries: Queries, { step, orders, clearing }: StepBook): Promise<Auctioned> {
  const { access } = queries;
  const genesis = genesisOf(access);
  const state = tipState(access);

  const zoneOf = (account: number) => state.member(account).neighbourhood;
  let zones = 1;
  for (let i = 0; i < state.memberCount(); i++) zones = Math.max(zones, zoneOf(i) + 1);

  const wholesaleMicroEurPerKwh =
    clearing?.wholesaleMicroEurPerKwh ?? genesis.params.defaultWholesaleMicroEurPerKwh;
  const policy = clearing === null ? state.policy() : await readClearingPolicy(queries, step);
  const terms = buildAuctionTerms(genesis, policy, { step, wholesaleMicroEurPerKwh, zones, orders });
  const book = buildBook(orders, step, zoneOf);
  return { book, terms, run: (rule) => rule(book, terms), inForce: callAuction(genesis.params, book, terms) };
}

/**
 * Sums an auction's energy and gains. Gains are measured against the members' stated limit prices, not their true
 * valuation of the energy.
 */
function summariseAuction(
  book: Book,
  auction: Auction,
  given: { rule: Comparison['rule']; inForce: boolean },
): Comparison {
  let buyers = 0n;
  let sellers = 0n;
  let fees = 0n;
  let fund = 0n;
  let revenue = 0n;

  for (const fill of auction.fills) {
    const { energyWh, buyerPriceMicroEurPerKwh: paid, sellerPriceMicroEurPerKwh: received } = fill;
    const limit = (row: number) => book.limitMicroEurPerKwh[row]!;
    buyers += valueNanoEur(energyWh, limit(fill.buyerIndex) - paid);
    sellers += valueNanoEur(energyWh, received - limit(fill.sellerIndex));
    fees += valueNanoEur(energyWh, fill.networkFeeMicroEurPerKwh);
    fund += valueNanoEur(energyWh, paid - received - fill.networkFeeMicroEurPerKwh);
    revenue += valueNanoEur(energyWh, received);
  }

  return {
    ...given,
    tradedWh: auction.tradedWh,
    trades: auction.fills.length,
    meanPriceMicroEurPerKwh: auction.tradedWh === 0 ? null : Number(revenue / BigInt(auction.tradedWh)),
    zonePrices: auction.zonePriceMicroEurPerKwh.flatMap((price, zone) =>
      price === null ? [] : [{ zone, priceMicroEurPerKwh: price }],
    ),
    surplusNanoEur: moneyToJson(buyers + sellers + fund),
    buyersGainNanoEur: moneyToJson(buyers),
    sellersGainNanoEur: moneyToJson(sellers),
    networkFeesNanoEur: moneyToJson(fees),
    fundNanoEur: moneyToJson(fund),
  };
}

const newestCleared = ({ access }: Queries): number =>
  limitToRun(access, Math.max(0, tipState(access).market().nextToClear - 1));
const ruleName = (rule: number): Comparison['rule'] => CLEARING_RULES[rule] ?? 'posted-rate';

async function sumAuctionWh(queries: Queries, step: number): Promise<number> {
  let tradedWh = 0;
  for (const node of await findStepBlocks(queries, step)) {
    tradedWh += (await queries.walk.digest(node)).steps.get(step)?.auctionWh ?? 0;
  }
  return tradedWh;
}

export function bookHandlers(queries: Queries): BookHandlers {
  const { access } = queries;
  return {
    async market_getOrders({ step = newestCleared(queries) }) {
      const found = await readStepBook(queries, step);
      const { clearing } = found;
      const { auction } = (await runAuction(queries, found)).inForce;
      const state = tipState(access);

      return {
        step,
        cleared: clearing !== null,
        rule: clearing === null ? null : ruleName(clearing.rule),
        orders: found.orders.map((order, row) => ({
          account: accountName(order.account),
          sequence: order.sequence,
          neighbourhood: state.member(order.account).neighbourhood,
          side: order.side === BID ? ('buy' as const) : ('sell' as const),
          energyWh: order.energyWh,
          limitMicroEurPerKwh: order.limitMicroEurPerKwh,
          filledWh: clearing === null ? null : auction.filledWh[row]!,
          transaction: order.transaction,
        })),
        contracts: [...found.contracts],
        exact: clearing === null || auction.tradedWh === (await sumAuctionWh(queries, step)),
        asOf: asOf(access),
      };
    },
    async market_compareRules({ step = newestCleared(queries) }) {
      const found = await readStepBook(queries, step);
      const { book, run, inForce } = await runAuction(queries, found);
      const current = ruleName(found.clearing?.rule ?? inForce.rule);

      const rules = Object.entries(AUCTION_RULES).map(([name, rule]) =>
        summariseAuction(book, run(rule), { rule: name as Comparison['rule'], inForce: name === current }),
      );
      const posted = { rule: 'posted-rate' as const, inForce: true };
      if (current === 'posted-rate') rules.push(summariseAuction(book, inForce.auction, posted));
      return { step, rules, asOf: asOf(access) };
    },
  };
}
