/** Handlers of `market_*`. */

import { ASK, BID } from '../../chain/market/clearing/interface.ts';
import { stepPrices } from '../../chain/market/tariff.ts';
import { openSteps, sendWindow } from '../../chain/market/windows.ts';
import { accountName } from '../../chain/protocol/accounts.ts';
import { createBody, kindOf, payloadOf } from '../../chain/protocol/codec.ts';
import { transactionMessage } from '../../chain/protocol/signing.ts';
import type { OrderEntry } from '../../chain/protocol/state.ts';
import type { TransactionBody } from '../../chain/protocol/types.ts';
import { WattmeshError } from '../../platform/util/errors.ts';
import { getOrInsert } from '../../platform/util/maps.ts';
import type { NodeAccess } from '../access/node-access.ts';
import { genesisOf, tipState } from '../access/node-access.ts';
import { precheckReveal } from '../roles/member/sealed-orders.ts';
import { rejected } from '../rpc/errors.ts';
import type { Params, Result, RpcHandlers } from '../rpc/schema/methods.ts';
import { getCertificate } from './certificate.ts';
import { openingWholesale } from './evcc.ts';
import { asOf, type Queries } from './queries.ts';
import { deliveringStep, stepStateOf } from './steps.ts';
import { submitChecked } from './submit.ts';
import { listTrades } from './trades.ts';

type MarketHandlers = Pick<
  RpcHandlers,
  | 'market_getStep'
  | 'market_getOrderBook'
  | 'market_getTariff'
  | 'market_submitOrder'
  | 'market_listTrades'
  | 'market_getCertificate'
>;
type Level = Result<'market_getOrderBook'>['bids'][number];

/** Orders of one side by price, best first: bids from the highest, asks from the lowest. */
function groupByPrice(orders: readonly OrderEntry[], side: number): Level[] {
  const levels = new Map<number, Level>();
  for (const order of orders) {
    if (order.side !== side || order.energyWh === 0) continue;

    const priceMicroEurPerKwh = order.limitMicroEurPerKwh;
    const level = getOrInsert(levels, priceMicroEurPerKwh, () => ({
      priceMicroEurPerKwh,
      energyWh: 0,
      orders: 0,
    }));
    level.energyWh += order.energyWh;
    level.orders++;
  }

  const sign = side === BID ? -1 : 1;
  return [...levels.values()].sort((a, b) => sign * (a.priceMicroEurPerKwh - b.priceMicroEurPerKwh));
}

interface OwnOrder {
  readonly sequence: number;
  /** Null: sealed by another node of the member. */
  readonly side: number | null;
}

/** The member's on-chain and pending orders for a step, including sealed ones. */
function ownOrders(access: NodeAccess, account: number, step: number): OwnOrder[] {
  const own: OwnOrder[] = tipState(access)
    .orders(step)
    .filter((order) => order.account === account);
  for (const { sequence, order } of access.sealed?.committed(access.core, account, step) ?? [])
    own.push({ sequence, side: order?.side ?? null });

  for (const { transaction } of access.core.mempool.list()) {
    const { body } = transaction;
    if (kindOf(body) !== 'order' || body.step !== step || body.account !== account) continue;
    own.push({ sequence: body.sequence, side: payloadOf(body, 'order').side });
  }

  return own;
}

/** The last open step in which the member has no order on the opposite side; its window closes latest. */
function chooseStep(access: NodeAccess, account: number, side: number): number {
  const genesis = genesisOf(access);
  const clockMs = access.core.clockMs();
  const { first, end } = openSteps(genesis, clockMs);
  for (let step = end - 1; step >= first && clockMs < sendWindow(genesis, step).untilMs; step--) {
    if (ownOrders(access, account, step).every((order) => order.side === side)) return step;
  }

  throw rejected(
    { code: 'ORDER_WINDOW_CLOSED', message: 'no open step accepts an order on this side of the book' },
    'retry in the next step, or specify a step',
  );
}

/** The lowest sequence number unused on chain and in the mempool. 0, which the household agent uses, comes last. */
function findFreeSequence(access: NodeAccess, account: number, step: number): number {
  const { orderQuota } = genesisOf(access).params;
  const taken = new Set(ownOrders(access, account, step).map((order) => order.sequence));
  for (let sequence = 1; sequence < orderQuota; sequence++) if (!taken.has(sequence)) return sequence;
  if (!taken.has(0)) return 0;

  throw rejected(
    { code: 'TX_OVER_QUOTA', message: `the quota of ${orderQuota} orders for step ${step} is exhausted` },
    'place the order in another step',
  );
}

/** Seals the order if required. Throws the code of the rule that its reveal would violate, or SEALED_NOT_KEPT. */
function sealIfRequired({ core, sealed, config }: NodeAccess, order: TransactionBody): TransactionBody {
  if (sealed === undefined) return order;
  // A light node lacks the state for this check.
  const foreseen = config.roles.includes('light') ? null : precheckReveal(core, sealed, order);
  if (foreseen !== null) throw rejected(foreseen);
  return sealed.seal(order);
}

async function submitOrder(
  access: NodeAccess,
  given: Params<'market_submitOrder'>,
): Promise<Result<'market_submitOrder'>> {
  const { signer } = access;
  const account = access.config.member;
  if (signer === null || account === null) {
    throw new WattmeshError({
      code: 'MEMBER_DISABLED',
      message: 'this node has no member account',
      remedy: "use the member's node; node_info shows a node's account",
    });
  }

  const { energyWh, limitMicroEurPerKwh } = given;
  const side = given.side === 'buy' ? BID : ASK;
  const step = given.step ?? chooseStep(access, account, side);
  const sequence = findFreeSequence(access, account, step);

  const payload = { side, energyWh, limitMicroEurPerKwh };
  const order = createBody({ kind: 'order', step, account, sequence, payload });
  const body = sealIfRequired(access, order);

  const message = transactionMessage(access.core.chain.rules.genesisRoot, body);
  const id = await submitChecked(access, { body, signatures: [signer.sign(message)] });
  return { id, status: 'pending', step, account: accountName(account), sequence };
}

export function marketHandlers(queries: Queries): MarketHandlers {
  const { access } = queries;
  return {
    async market_getStep({ step }) {
      const state = await stepStateOf(access, step ?? Math.max(0, deliveringStep(access)));
      return { ...state, asOf: asOf(access) };
    },
    market_getOrderBook({ step, depth }) {
      const state = tipState(access);
      const wanted = step ?? state.market().nextToClear;
      // The state keeps a book until its step is settled; after gate closure it is the auction's input.
      const orders = state.orders(wanted);
      return {
        step: wanted,
        bids: groupByPrice(orders, BID).slice(0, depth),
        asks: groupByPrice(orders, ASK).slice(0, depth),
        asOf: asOf(access),
      };
    },
    market_getTariff() {
      const [genesis, state] = [genesisOf(access), tipState(access)];
      const step = state.market().nextToClear;
      const wholesaleMicroEurPerKwh = openingWholesale(genesis, state);
      const prices = stepPrices(genesis, state.policy(), { step, wholesaleMicroEurPerKwh });
      return { step, ...prices, asOf: asOf(access) };
    },
    market_submitOrder: (params) => submitOrder(access, params),
    market_listTrades: (params) => listTrades(queries, params),
    market_getCertificate: (params) => getCertificate(queries, params),
  };
}
