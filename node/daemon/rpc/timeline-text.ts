/** A transaction's timeline in words, for the command line and the dashboard. Each brings its own units. */

import { countText } from '../../platform/util/text.ts';
import type { Result } from './schema/methods.ts';
import { isLateReading } from './statement-text.ts';

type Timeline = Result<'tx_getTimeline'>;
type Transaction = NonNullable<Timeline['transaction']>;
type Trade = NonNullable<Timeline['trade']>;
type Clearing = NonNullable<Trade['clearing']>;
type Line = Clearing['lines'][number];

export interface TimelineFormats {
  name(account: string): string;
  energy(energyWh: number): string;
  price(priceMicroEurPerKwh: number): string;
  money(nanoEur: string): string;
  time(atMs: number): string;
  lineKind(kind: Line['kind']): string;
}

export interface Stage {
  name:
    | 'received'
    | 'orphaned'
    | 'mined'
    | 'dropped'
    | 'expired'
    | 'final'
    | 'filled'
    | 'not filled'
    | 'delivered'
    | 'metered'
    | 'billed';
  state: 'done' | 'waiting' | 'failed';
  atMs?: number | null;
  /** Hash of the block that records this stage. */
  blockHash?: string;
  lines: string[];
}

/** An order's `side` in its payload. */
const BID = 0;

const waiting = (name: Stage['name'], line: string): Stage => ({ name, state: 'waiting', lines: [line] });

function recorded(name: Stage['name'], state: Stage['state'], by: Clearing['block'], lines: string[]): Stage {
  return { name, state, atMs: by.timestampMs, blockHash: by.hash, lines };
}

/** What a transaction asks for, such as "buy 1 kWh at up to 25 ct/kWh". */
export function describeTransaction({ kind, payload }: Transaction, formats: TimelineFormats): string {
  const { side, energyWh, limitMicroEurPerKwh, priceMicroEurPerKwh } = (payload.order ?? payload) as Record<
    string,
    number
  >;
  if (kind === 'contract')
    return `negotiated sale of ${formats.energy(energyWh!)} at ${formats.price(priceMicroEurPerKwh!)}`;
  if (kind !== 'order' && kind !== 'reveal')
    return kind.replace(/[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`);

  const [verb, bound] = side === BID ? ['buy', 'up to'] : ['sell', 'no less than'];
  return `${verb} ${formats.energy(energyWh!)} at ${bound} ${formats.price(limitMicroEurPerKwh!)}`;
}

/** Like `describeTransaction`, but it tells a negotiated trade from the side of one of its parties. */
export function describeOwnTransaction(
  transaction: Transaction,
  member: string,
  formats: TimelineFormats,
): string {
  if (transaction.kind !== 'contract') return describeTransaction(transaction, formats);

  const [seller, buyer] = transaction.parties;
  const { energyWh, priceMicroEurPerKwh } = transaction.payload as Record<string, number>;
  const terms = `${formats.energy(energyWh!)} at ${formats.price(priceMicroEurPerKwh!)}`;
  return member === seller
    ? `negotiated sale of ${terms} to ${formats.name(buyer!)}`
    : `negotiated purchase of ${terms} from ${formats.name(seller!)}`;
}

/** Null unless the answer comes from another node than the one asked. */
export function describeSource({ node, askedNode, otherBranch }: Timeline): string | null {
  if (node === askedNode) return null;
  const risk = otherBranch
    ? ` Its block is not on the chain of ${askedNode}: the network is split, or that node lags.`
    : '';
  return `${askedNode} does not know this transaction; this is the view of ${node}.${risk}`;
}

function describeChainStages(timeline: Timeline, formats: TimelineFormats): Stage[] {
  const { node, receivedMs, orphaned, orphanedBlock, dropped, block, status, finalHeight } = timeline;
  const received = `by ${node}${receivedMs === null ? ', which has no record of the time' : ''}`;
  const stages: Stage[] = [{ name: 'received', state: 'done', atMs: receivedMs, lines: [received] }];

  if (orphanedBlock) {
    const { height, hash, author } = orphanedBlock;
    const miner = author === null ? '' : `, by ${formats.name(author)}`;
    const lines = [`it was mined in block ${height} (${hash.slice(0, 10)})${miner}, on a branch that lost`];
    if (orphaned !== null)
      lines.push(`${node} dropped ${countText(orphaned.depth, 'block')} above block ${orphaned.forkHeight}`);
    stages.push({ name: 'orphaned', state: 'failed', atMs: orphaned?.atMs ?? null, lines });
  }

  if (dropped !== null) {
    // The open steps that the message names are outdated.
    const isLate = status === 'dropped' && dropped.windowClosed === true;
    const cause = isLate ? "its step's deadline had passed on the winning branch" : dropped.message;
    const lines = [
      `${cause} (${dropped.code})`,
      dropped.mayTakeEffect
        ? 'it has no effect for now, but the final chain has not ruled it out; do not repeat it yet'
        : 'it has no effect and is on no bill; submit it again for a step that is open',
    ];
    return [...stages, { name: status === 'expired' ? 'expired' : 'dropped', state: 'failed', lines }];
  }

  if (block === null && status === 'final') {
    return [
      ...stages,
      { name: 'final', state: 'done', lines: [`in a block that ${node} does not hold now`] },
    ];
  }

  const mined: Stage =
    block === null
      ? waiting('mined', 'in the mempool, waiting for a block')
      : recorded('mined', 'done', block, [`in block ${block.height}, by ${formats.name(block.author)}`]);

  const final: Stage =
    status === 'final'
      ? { name: 'final', state: 'done', lines: ['its block can no longer be replaced'] }
      : waiting('final', `not yet: the chain is final up to block ${finalHeight}`);

  return [...stages, mined, final];
}

function explainUnfilled(
  { reason, bestMicroEurPerKwh, limitMicroEurPerKwh, priceMicroEurPerKwh }: NonNullable<Clearing['unfilled']>,
  side: Trade['side'],
  formats: TimelineFormats,
): string {
  const [others, order] = side === 'buy' ? ['sell', 'offer'] : ['buy', 'bid'];
  const best = `the best ${order} left, at ${formats.price(bestMicroEurPerKwh ?? 0)},`;
  if (reason === null) return 'this node cannot tell why';

  const limit =
    limitMicroEurPerKwh === undefined ? 'the limit' : `the limit of ${formats.price(limitMicroEurPerKwh)}`;
  const missed =
    priceMicroEurPerKwh === undefined
      ? `the best ${order} left, at ${formats.price(bestMicroEurPerKwh ?? 0)}`
      : `the auction's price of ${formats.price(priceMicroEurPerKwh)}`;

  return {
    cancelled: 'the member cancelled the order',
    'not-revealed': 'the sealed order was not revealed in time',
    suspended: 'the member was suspended or had left when the step cleared',
    'trading-closed': 'the step had no trading, because the grid paid more than it charged',
    'no-counterparty': `nobody placed an order to ${others} in this step`,
    'used-up': `every ${order} in this step was already filled`,
    price: `${limit} was ${side === 'buy' ? 'below' : 'above'} ${missed}`,
    'not-matched': `${best} made no trade after network fees, the grid's prices and the auction's rule`,
  }[reason];
}

function describeFills({ side, clearing, deliveryFromMs }: Trade, formats: TimelineFormats): Stage {
  if (clearing === null) {
    return waiting('filled', `the step clears after ${formats.time(deliveryFromMs)} on the nodes' clock`);
  }

  const { unfilled, combined, block } = clearing;
  const lines = clearing.lines
    .filter(({ energyWh }) => energyWh > 0)
    .map(
      ({ energyWh, counterparty, priceMicroEurPerKwh }) =>
        `${formats.energy(energyWh)} ${side === 'buy' ? 'from' : 'to'} ${formats.name(counterparty)} at ${formats.price(priceMicroEurPerKwh!)}`,
    );
  if (lines.length === 0) {
    return recorded('not filled', 'failed', block, [explainUnfilled(unfilled!, side, formats)]);
  }

  if (combined)
    lines.push("these fills cover all of the member's orders in this step; this node cannot tell them apart");
  if (unfilled !== null)
    lines.push(
      `${formats.energy(unfilled.energyWh)} not filled: ${explainUnfilled(unfilled, side, formats)}`,
    );

  return recorded('filled', 'done', block, lines);
}

function describeDelivery(
  { side, clearing, settlement, deliveryFromMs, deliveryUntilMs }: Trade,
  formats: TimelineFormats,
): Stage {
  // An order without a fill has nothing to deliver, but its home is still metered and billed.
  const name =
    clearing === null || clearing.lines.some(({ energyWh }) => energyWh > 0) ? 'delivered' : 'metered';
  if (settlement === null) {
    const span = `${formats.time(deliveryFromMs)} to ${formats.time(deliveryUntilMs)}`;
    return waiting(name, `the step runs from ${span} on the nodes' clock; meter readings follow`);
  }

  const { reading, block } = settlement;
  if (reading === null) return recorded(name, 'failed', block, ['the member was not metered in this step']);

  const { energy } = formats;
  const source = reading.substituted ? 'no reading arrived; the estimate is' : 'the meter read';
  const lines = [`${source} ${energy(reading.importWh)} imported and ${energy(reading.exportWh)} exported`];

  if (isLateReading(reading))
    lines.push("it came after a gap, so all its import pays that gap's highest price");

  // A fill binds the member whatever its meter shows, which surprises people who place an order by hand.
  const netWh = reading.importWh - reading.exportWh;
  const [agreedWh, meteredWh] = side === 'sell' ? [reading.soldWh, -netWh] : [reading.boughtWh, netWh];
  if (agreedWh > Math.max(0, meteredWh)) {
    const agreed = energy(agreedWh);
    lines.push(
      side === 'sell'
        ? `the home sold ${agreed} to members in this step, so it had to buy the shortfall`
        : `the home bought ${agreed} from members in this step, so it sold the surplus again`,
    );
  }

  return recorded(name, 'done', block, lines);
}

function describeBill({ clearing, settlement }: Trade, formats: TimelineFormats): Stage {
  if (clearing === null || settlement === null) return waiting('billed', 'when the step is settled');

  const lines = clearing.lines.map(({ kind, energyWh, amountNanoEur, valueNanoEur, final }) => {
    const what = [formats.lineKind(kind), ...(energyWh > 0 ? [formats.energy(energyWh)] : [])].join(', ');
    const feesNanoEur = energyWh > 0 ? BigInt(amountNanoEur) - BigInt(valueNanoEur) : 0n;
    const fees =
      feesNanoEur === 0n ? '' : `, of which ${formats.money(String(feesNanoEur))} is fees and bonuses`;
    const finality = final ? '' : ' (billed in a block that is not final yet)';
    return `${what}: ${formats.money(amountNanoEur)}${fees}${finality}`;
  });

  const blocks = `booked in clearing block ${clearing.block.height}; the meter reading follows in settlement block ${settlement.block.height}`;
  const total = `the home's whole bill for this step, not only this order: ${formats.money(settlement.stepNanoEur)}`;
  return recorded('billed', 'done', settlement.block, [
    ...(lines.length > 0 ? [...lines, blocks] : ['nothing billed for this order']),
    total,
  ]);
}

/** The stages in order. A dropped transaction ends early, and only orders and contracts go on after `final`. */
export function describeTimeline(timeline: Timeline, formats: TimelineFormats): Stage[] {
  const { trade } = timeline;
  const stages = describeChainStages(timeline, formats);
  if (trade === null) return stages;

  return [
    ...stages,
    describeFills(trade, formats),
    describeDelivery(trade, formats),
    describeBill(trade, formats),
  ];
}
