/** `market_listOrders`: a member's orders, from the chain, the mempool and the outbox. */

import type { HeaderNode } from '../../../chain/consensus/header-chain.ts';
import { notStoredError } from '../../../chain/core/light/proven-state.ts';
import { explainDrop, type OutboxStatus } from '../../../chain/core/outbox/entry.ts';
import { BID } from '../../../chain/market/clearing/interface.ts';
import { readOrderTerms } from '../../../chain/market/rules/orders.ts';
import { openSteps, orderWindow, revealWindow } from '../../../chain/market/windows.ts';
import { accountName } from '../../../chain/protocol/accounts.ts';
import { kindOf, payloadOf, transactionIdHex } from '../../../chain/protocol/codec.ts';
import { KINDS } from '../../../chain/protocol/kinds.ts';
import type { OrderPayload, TransactionBody } from '../../../chain/protocol/types.ts';
import { AGENT_SEQUENCE } from '../../../home/agent/interface.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';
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
    if (error instanceof WattmeshError && ['HISTORY_NOT_KEPT', 'LIGHT_DISABLED'].includes(error.code))
      return null;
    throw error;
  }
}

function listHeld({ core: { mempool, outbox } }: NodeAccess, account: number): Sighting[] {
  const pending = mempool
    .list()
    .map(({ transaction }) => ({ transaction, status: 'waiting' as const, reason: undefined }));
  const own = (outbox?.list() ?? []).map((entry) => ({
    transaction: entry.transaction,
    status: entry.status,
    reason: explainDrop(entry)?.message,
  }));

  return [...pending, ...own]
    .filter(({ transaction }) => concernsOrders(transaction.body, account))
    .map(({ transaction, status, reason }) => ({
      id: transactionIdHex(transaction),
      body: transaction.body,
      status,
      reason,
    }));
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
  access: NodeAccess,
  order: Sighting,
  related: readonly Sighting[],
  readFill: FillReader,
): Promise<Outcome> {
  const { body, status, reason = null } = order;
  if (status === 'expired') return { state: 'expired', note: reason };
  if (status === 'invalid') return { state: 'dropped', note: reason };

  const cancel = related.find((other) => kindOf(other.body) === 'cancel');
  if (cancel !== undefined && isMined(cancel)) return { state: 'cancelled' };

  if (access.core.clockMs() >= orderWindow(genesisOf(access), body.step).untilMs) {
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
  { ofStep, readFill }: { ofStep: readonly Sighting[]; readFill: FillReader },
  context: RpcContext,
): Promise<Row> {
  const { step, sequence, account } = order.body;
  const related = ofStep.filter(({ body }) => body.sequence === sequence);
  const terms = findTerms(queries.access, order, related, context);
  const outcome = await determineOutcome(queries.access, order, related, readFill);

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
    canCancel:
      account === queries.access.config.member && ['pending', 'sealed', 'open'].includes(outcome.state),
  };
}

/** The owner takes the agent's number only when all others are in use, which the outbox alone remembers. */
function findPlacer({ core }: NodeAccess, { id, body }: Sighting): 'owner' | 'agent' {
  return body.sequence !== AGENT_SEQUENCE || core.outbox?.get(id)?.hasClient ? 'owner' : 'agent';
}

function listSteps(access: NodeAccess, held: readonly Sighting[]): number[] {
  const { end } = openSteps(genesisOf(access), access.core.clockMs());
  const recent = Array.from({ length: Math.min(end, RECENT_STEPS) }, (_, index) => end - 1 - index);
  return [...new Set([...recent, ...held.map(({ body }) => body.step)])].sort((a, b) => b - a);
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

  // Blocks arrive while this reads, so every order is judged by the chain as it is now.
  const tip = access.core.chain.tip();
  const held = listHeld(access, account);
  const items: Row[] = [];

  for (const step of given.step === undefined ? listSteps(access, held) : [given.step]) {
    if (items.length === given.limit) break;

    const mined = (await readIfKept(listMined(access, account, step, tip))) ?? [];
    const seen = [...held.filter(({ body }) => body.step === step), ...mined];
    const ofStep = [...new Map(seen.map((sighting) => [sighting.id, sighting])).values()];
    const orders = ofStep
      .filter(({ body }) => kindOf(body) === 'order' || kindOf(body) === 'sealedOrder')
      .filter((order) => given.placedBy === undefined || findPlacer(access, order) === given.placedBy)
      .sort((a, b) => b.body.sequence - a.body.sequence);

    const readFill = createFillReader(queries, step, mined, tip);
    for (const order of orders.slice(0, given.limit - items.length))
      items.push(await describeOrder(queries, order, { ofStep, readFill }, context));
  }

  // A named step that was pruned throws here, rather than seem empty.
  if (given.step !== undefined && items.length === 0) await readStepBook(queries, given.step);
  return { member: accountName(account), items, asOf: { height: tip.height, hash: tip.idHex } };
}
