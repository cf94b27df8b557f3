/** `market_listOrders`: a member's orders, from the chain, the mempool and the outbox. */

import { type HeaderNode, marketClockMs } from '../../../chain/consensus/header-chain.ts';
import { notStoredError } from '../../../chain/core/light/proven-state.ts';
import { explainDrop, type OutboxStatus } from '../../../chain/core/outbox/entry.ts';
import { BID } from '../../../chain/market/clearing/interface.ts';
import { readOrderTerms } from '../../../chain/market/rules/orders.ts';
import { openSteps, orderWindow, revealWindow } from '../../../chain/market/windows.ts';
import { accountName } from '../../../chain/protocol/accounts.ts';
import { kindOf, payloadOf, transactionIdHex } from '../../../chain/protocol/codec.ts';
import { KINDS } from '../../../chain/protocol/kinds.ts';
import type { OrderPayload, Transaction, TransactionBody } from '../../../chain/protocol/types.ts';
import { AGENT_SEQUENCE } from '../../../home/agent/interface.ts';
import { hasCode } from '../../../platform/util/errors.ts';
import { genesisOf, type NodeAccess } from '../../access/node-access.ts';
import { invalidParams } from '../../rpc/errors.ts';
import type { Params, Result, RpcContext } from '../../rpc/schema/methods.ts';
import { TERMS } from '../../store/chain/index/terms.ts';
import { readBlock } from '../blocks.ts';
import { readStepBook } from '../book.ts';
import { clockOf, lookUpBlocks } from '../history/branch.ts';
import { type Queries, requireAccount } from '../queries.ts';
import { createFillReader, type FillReader, type Outcome } from './fills.ts';

type Row = Result<'market_listOrders'>['items'][number];

/** An order, commitment, reveal or cancellation, and where it is. */
interface Sighting {
  readonly id: string;
  readonly body: TransactionBody;
  readonly status: OutboxStatus;
  readonly reason?: string | undefined;
  /** A block included it, and was then replaced. */
  readonly isOrphaned?: boolean;
}

/** One moment of the node. Blocks arrive during a read, so all its orders are judged by the same one. */
interface OrderSource {
  readonly account: number;
  readonly tip: HeaderNode;
  /** What the mempool and the outbox hold. */
  readonly held: readonly Sighting[];
}

/** What an order's row is made from. */
interface StepEvidence {
  readonly ofStep: readonly Sighting[];
  /** Null while the step takes orders. */
  readonly readFill: FillReader | null;
}

/** How many of the latest steps are searched if the call names none. */
const RECENT_STEPS = 24;

const isMined = ({ status }: Sighting): boolean => status === 'included' || status === 'final';

const concernsOrders = (body: TransactionBody, account: number): boolean =>
  body.account === account && KINDS[kindOf(body)].quota === 'orders';

/**
 * Awaits a read of the chain; null if the node has pruned the blocks, or is a light node without a state. The outbox
 * still knows its own orders.
 */
async function readIfKept<T>(reading: Promise<T>): Promise<T | null> {
  try {
    return await reading;
  } catch (error) {
    if (hasCode(error, 'HISTORY_NOT_KEPT', 'LIGHT_DISABLED')) return null;
    throw error;
  }
}

export function captureOrderSource(
  { core }: NodeAccess,
  account: number,
  tip = core.chain.tip(),
): OrderSource {
  const isRelevant = ({ transaction }: { transaction: Transaction }) =>
    concernsOrders(transaction.body, account);
  const identify = (transaction: Transaction) => ({
    id: transactionIdHex(transaction),
    body: transaction.body,
  });

  const pending = core.mempool
    .list()
    .filter(isRelevant)
    .map(({ transaction }) => ({ ...identify(transaction), status: 'waiting' as const }));
  const own = (core.outbox?.list() ?? []).filter(isRelevant).map((entry) => ({
    ...identify(entry.transaction),
    status: entry.status,
    reason: explainDrop(entry)?.message,
    isOrphaned: entry.orphaned !== undefined,
  }));

  return { account, tip, held: [...pending, ...own] };
}

async function listMined(
  access: NodeAccess,
  account: number,
  step: number,
  tip: HeaderNode,
): Promise<Sighting[]> {
  const { untilMs } = revealWindow(genesisOf(access), step);
  const mined: Sighting[] = [];
  for (const node of await lookUpBlocks(access, TERMS.transactionsOfStep(step), tip)) {
    // Reveals are the last that an order needs; later blocks hold the step's readings.
    if (clockOf(node) >= untilMs) break;

    for (const transaction of (await readBlock(access, node)).transactions) {
      const { body } = transaction;
      if (body.step !== step || !concernsOrders(body, account)) continue;
      mined.push({ id: transactionIdHex(transaction), body, status: 'included' });
    }
  }
  return mined;
}

/** Determines what became of an order. `related` are the transactions with its step and number. */
async function determineOutcome(
  order: Sighting,
  related: readonly Sighting[],
  readFill: FillReader | null,
): Promise<Outcome> {
  const { body, status, reason = null } = order;
  if (status === 'expired') return { state: order.isOrphaned ? 'dropped' : 'expired', note: reason };
  if (status === 'invalid') return { state: 'dropped', note: reason };

  const cancel = related.find((other) => kindOf(other.body) === 'cancel');
  if (cancel !== undefined && isMined(cancel)) return { state: 'cancelled' };

  // An order that still waits is about to expire or to be found in a block, so `closed` would be a false end.
  if (readFill !== null && status !== 'waiting') {
    const fill = (isMined(order) ? await readIfKept(readFill(body)) : null) ?? { state: 'closed' as const };
    return cancel?.status === 'expired' ? { ...fill, note: 'its cancel came too late' } : fill;
  }

  if (cancel?.status === 'waiting') return { state: 'cancel-requested' };
  if (!isMined(order)) return { state: 'pending' };
  return {
    state: related.some((other) => isMined(other) && readOrderTerms(other.body) !== null) ? 'open' : 'sealed',
  };
}

/** Finds an order's side, energy and limit. Until a sealed order's reveal is mined, they need the token. */
function findTerms(
  { sealed }: NodeAccess,
  order: Sighting,
  related: readonly Sighting[],
  context: RpcContext,
): OrderPayload | null {
  if (kindOf(order.body) === 'order') return readOrderTerms(order.body);

  const reveal = related.find((other) => kindOf(other.body) === 'reveal' && isMined(other));
  if (reveal !== undefined && isMined(order)) return readOrderTerms(reveal.body);
  return context.access === 'read'
    ? null
    : (sealed?.findTerms(payloadOf(order.body, 'sealedOrder').commitment) ?? null);
}

async function describeOrder(
  queries: Queries,
  order: Sighting,
  { ofStep, readFill }: StepEvidence,
  context: RpcContext,
): Promise<Row> {
  const { step, sequence, account } = order.body;
  const related = ofStep.filter(({ body }) => body.sequence === sequence);
  const terms = findTerms(queries.access, order, related, context);
  const outcome = await determineOutcome(order, related, readFill);
  const isCancellable = readFill === null && account === queries.access.config.member;

  return {
    id: order.id,
    step,
    sequence,
    side: terms && (terms.side === BID ? 'buy' : 'sell'),
    energyWh: terms?.energyWh ?? null,
    limitMicroEurPerKwh: terms?.limitMicroEurPerKwh ?? null,
    filledWh: null,
    priceMicroEurPerKwh: null,
    note: null,
    ...outcome,
    canCancel: isCancellable && ['pending', 'sealed', 'open'].includes(outcome.state),
  };
}

/** The owner takes the agent's number only when all others are in use, which the outbox alone remembers. */
function findPlacer({ core }: NodeAccess, { id, body }: Sighting): 'owner' | 'agent' {
  return body.sequence !== AGENT_SEQUENCE || core.outbox?.get(id)?.hasClient ? 'owner' : 'agent';
}

/** The latest steps that have opened, as [first, end). */
export function findRecentSteps(access: NodeAccess, { tip }: OrderSource): { first: number; end: number } {
  const { end } = openSteps(genesisOf(access), marketClockMs(tip));
  return { first: Math.max(0, end - RECENT_STEPS), end };
}

/** A sequence number can be reused, so only the outbox tells which order is newer. What it has forgotten is older. */
const findTurn = ({ core }: NodeAccess, { id }: Sighting): number => core.outbox?.get(id)?.number ?? -1;

/** The recent steps and those of held transactions, latest first. */
function listSteps(access: NodeAccess, source: OrderSource): number[] {
  const { first, end } = findRecentSteps(access, source);
  const recent = Array.from({ length: end - first }, (_, index) => first + index);
  return [...new Set([...recent, ...source.held.map(({ body }) => body.step)])].sort((a, b) => b - a);
}

/** Reads the orders of one step, newest first. Of a pruned step, only those of the outbox are left. */
export async function readStepOrders(
  queries: Queries,
  { account, tip, held }: OrderSource,
  { step, placedBy }: { step: number; placedBy?: 'owner' | 'agent' | undefined },
  context: RpcContext,
): Promise<Row[]> {
  const { access } = queries;
  const mined = (await readIfKept(listMined(access, account, step, tip))) ?? [];
  const seen = [...held.filter(({ body }) => body.step === step), ...mined];
  const ofStep = [...new Map(seen.map((sighting) => [sighting.id, sighting])).values()];
  const orders = ofStep
    .filter(({ body }) => kindOf(body) === 'order' || kindOf(body) === 'sealedOrder')
    .filter((order) => placedBy === undefined || findPlacer(access, order) === placedBy)
    .sort((a, b) => findTurn(access, b) - findTurn(access, a) || b.body.sequence - a.body.sequence);

  const takesOrders = marketClockMs(tip) < orderWindow(genesisOf(access), step).untilMs;
  const readFill = takesOrders ? null : createFillReader(queries, step, mined, tip);

  const rows: Row[] = [];
  for (const order of orders) rows.push(await describeOrder(queries, order, { ofStep, readFill }, context));
  return rows;
}

export async function listOrders(
  queries: Queries,
  given: Params<'market_listOrders'>,
  context: RpcContext,
): Promise<Result<'market_listOrders'>> {
  const { access } = queries;
  const account = given.member === undefined ? access.config.member : requireAccount(access, given.member);
  if (account === null) throw invalidParams('member: this node is not a member, so name one');
  if (access.store.isLight && account !== access.config.member) throw notStoredError("other members' orders");

  const source = captureOrderSource(access, account);
  const items: Row[] = [];
  for (const step of given.step === undefined ? listSteps(access, source) : [given.step]) {
    if (items.length === given.limit) break;

    const rows = await readStepOrders(queries, source, { step, placedBy: given.placedBy }, context);
    items.push(...rows.slice(0, given.limit - items.length));
  }

  // A named step that was pruned throws here, rather than seem empty.
  if (given.step !== undefined && items.length === 0) await readStepBook(queries, given.step);
  return { member: accountName(account), items, asOf: { height: source.tip.height, hash: source.tip.idHex } };
}
