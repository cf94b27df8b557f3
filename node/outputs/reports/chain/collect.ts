/** Reads a testnet's blocks by RPC and collects their data for a range of steps. */

import type { PolicyAmounts } from '../../../chain/accounting/member-step.ts';
import { BID } from '../../../chain/market/clearing/interface.ts';
import { hasHousehold } from '../../../chain/protocol/households.ts';
import { Policy } from '../../../chain/protocol/types.ts';
import type { RpcCall } from '../../../daemon/rpc/client-pool.ts';
import { mapPool } from '../../../daemon/rpc/concurrency.ts';
import type { Result } from '../../../daemon/rpc/schema/methods.ts';
import { addPolicyAmount } from '../../../home/analytics/kpi/policy.ts';
import { recordSanctions, type Sanction } from '../../../home/analytics/kpi/sanctions.ts';

type Block = Result<'chain_getBlock'>;
/** The part of a block that the collected data come from. */
type Contents = Omit<Result<'chain_getContents'>['items'][number], 'transactions'> & {
  transactions: readonly (string | Result<'chain_getContents'>['items'][number]['transactions'][number])[];
};
type Receipts = NonNullable<Contents['receipts']>;
export type TradeReceipt = Receipts['trades'][number];
export type Clearing = Receipts['clearings'][number];
export type Settlement = Receipts['settlements'][number] & PolicyAmounts;
export type Prosumer = Result<'prosumer_list'>['items'][number];

/** An order included in a block; for a sealed order, its revealed terms. */
export interface OrderSeen {
  step: number;
  account: string;
  side: 'buy' | 'sell';
  energyWh: number;
  limitMicroEurPerKwh: number;
}

export interface BlockSeen {
  height: number;
  hash: string;
  author: string;
  timestampMs: number;
  marketClockMs: number;
  transactions: number;
  leadingZeros: number;
}

interface ScheduledPolicy {
  fromStep: number;
  policy: Policy;
}

export interface MemberChange {
  member: string;
  kind: 'joined' | 'left';
  /** The first step that is billed, or no longer billed. */
  step: number;
}

export interface ChainData {
  /** The node that the data was read from. */
  url: string;
  blocks: BlockSeen[];
  orders: OrderSeen[];
  trades: TradeReceipt[];
  clearings: Clearing[];
  /** Each with the height of the block that settled it. */
  settlements: (Settlement & { height: number })[];
  feederChecks: Receipts['feederChecks'];
  /** Steps closed as an outage. */
  emptyRanges: Receipts['emptyRanges'];
  /** Postings that are not part of a settlement row, in the order of booking. */
  postings?: { member: string; bookedStep: number; amountNanoEur: string }[];
  /** Policies that replaced that of the genesis, in the order they took effect; absent for a part of a chain. */
  policies?: ScheduledPolicy[];
  /** Those imposed in the blocks that were read. */
  sanctions?: Sanction[];
  /** Admissions and departures within the steps; absent for a part of a chain, like the next two fields. */
  memberChanges?: MemberChange[];
  /** Those that the blocks schedule for later steps. */
  laterMemberChanges?: MemberChange[];
  /** How many steps the blocks settle or close as empty, including those beyond the range. */
  closedSteps?: number;
  prosumers: Prosumer[];
  /** The node returned the receipts of every block. */
  complete: boolean;
}

const PARALLEL_CALLS = 4;

function ordersOf(block: Contents): OrderSeen[] {
  return block.transactions.flatMap((transaction) => {
    if (typeof transaction === 'string') return [];
    const { kind, payload } = transaction;
    if (kind !== 'order' && kind !== 'reveal') return [];
    const terms = kind === 'reveal' ? payload.order : payload;
    const { side, energyWh, limitMicroEurPerKwh } = terms as Record<string, number>;
    return {
      step: transaction.step,
      account: transaction.account,
      side: side === BID ? 'buy' : 'sell',
      energyWh: energyWh ?? 0,
      limitMicroEurPerKwh: limitMicroEurPerKwh ?? 0,
    } as const;
  });
}

/** Adds rewards and penalties to the row of the last step that they respond to, and returns the other postings. */
function assignPostings(blocks: readonly Contents[], settlements: readonly Settlement[]) {
  const actions = blocks.flatMap((block) => block.receipts?.actions ?? []).filter(({ posting }) => posting);
  if (actions.length === 0) return [];

  const rows = new Map(settlements.map((row) => [`${row.member} ${row.step}`, row]));
  return actions.flatMap(({ kind, member, untilStep, posting }) => {
    const row = kind === 'reward' || kind === 'penalty' ? rows.get(`${member} ${untilStep - 1}`) : undefined;
    if (!row?.sharing) return { member, ...posting! };
    addPolicyAmount(row, BigInt(posting!.amountNanoEur));
    return [];
  });
}

/** The policies that took effect; `blocks` start at height 1. Of several for one step, the last decreed applies. */
function enactedPolicies(blocks: readonly Block[]): ScheduledPolicy[] {
  const decreed = new Map<number, Policy>();
  const enacted: ScheduledPolicy[] = [];
  for (const { transactions, receipts } of blocks) {
    for (const transaction of transactions) {
      if (typeof transaction === 'string' || transaction.kind !== 'policy') continue;
      const { fromStep, policy } = transaction.payload;
      decreed.set(Number(fromStep), Policy.fromJson(policy));
    }
    for (const { kind, fromStep } of receipts?.actions ?? []) {
      if (kind === 'policy-in-force') enacted.push({ fromStep, policy: decreed.get(fromStep)! });
    }
  }
  return enacted;
}

function listMemberChanges(blocks: readonly Block[]): MemberChange[] {
  const actions = blocks.flatMap(({ receipts }) => receipts?.actions ?? []);
  return actions.flatMap(({ kind, member, fromStep: step }) =>
    kind === 'admit' || kind === 'left' ? { member, kind: kind === 'admit' ? 'joined' : kind, step } : [],
  );
}

/** The number of steps up to the last one that these receipts settle or close as empty. */
export function countClosedSteps({
  settlements,
  emptyRanges,
}: Pick<Receipts, 'settlements' | 'emptyRanges'>): number {
  return Math.max((settlements.at(-1)?.step ?? -1) + 1, emptyRanges.at(-1)?.endStep ?? 0);
}

type ReadPage<T> = (cursor: string | undefined) => Promise<{ items: T[]; nextCursor: string | null }>;

/** The items of every page of a list. */
export async function readAllPages<T>(read: ReadPage<T>, cursor?: string): Promise<T[]> {
  const { items, nextCursor } = await read(cursor);
  return nextCursor == null ? items : items.concat(await readAllPages(read, nextCursor));
}

export const listProsumers = (call: RpcCall): Promise<Prosumer[]> =>
  readAllPages((cursor) => call('prosumer_list', { cursor }));

/** A node's RPC endpoint, over any transport. */
export interface ChainSource {
  url: string;
  call: RpcCall;
}

/** The blocks between two heights, inclusive. */
export function readBlocks(call: RpcCall, from: number, to: number): Promise<Block[]> {
  const heights = Array.from({ length: to - from + 1 }, (_, i) => from + i);
  return mapPool(heights, PARALLEL_CALLS, (height) =>
    call('chain_getBlock', { height, transactions: 'full' }),
  );
}

/** The data of a chain that has not been read. */
export function createEmptyData(): ChainData {
  const lists = { blocks: [], orders: [], trades: [], clearings: [], settlements: [], feederChecks: [] };
  return { url: '', ...lists, emptyRanges: [], prosumers: [], complete: false };
}

/** Initial data: the members, without any blocks. */
export async function startData({ url, call }: ChainSource): Promise<ChainData> {
  const prosumers = (await listProsumers(call)).filter(hasHousehold);
  return { ...createEmptyData(), url, postings: [], prosumers, complete: true };
}

/** Appends the next blocks, skipping the data of steps below `fromStep`. Rewards may change rows of `data`. */
export function withBlocks(data: ChainData, blocks: readonly Contents[], fromStep = 0): ChainData {
  const receipts = blocks.flatMap((block) => block.receipts ?? []);
  const append = <T extends { step: number }>(old: T[], more: T[]) =>
    old.concat(more.filter(({ step }) => step >= fromStep));
  const settlements = append(
    data.settlements,
    blocks.flatMap((block) =>
      (block.receipts?.settlements ?? []).map((line) => ({ ...line, height: block.height })),
    ),
  );
  const postings = assignPostings(blocks, settlements).filter(({ bookedStep }) => bookedStep >= fromStep);
  const sanctions = [...(data.sanctions ?? [])];
  for (const each of receipts) recordSanctions(sanctions, each);

  return {
    ...data,
    sanctions,
    blocks: data.blocks.concat(
      blocks.map((block) => ({
        height: block.height,
        hash: block.hash,
        author: block.author,
        timestampMs: block.timestampMs,
        marketClockMs: block.marketClockMs,
        transactions: block.transactions.length,
        leadingZeros: block.leadingZeros,
      })),
    ),
    orders: append(data.orders, blocks.flatMap(ordersOf)),
    trades: append(
      data.trades,
      receipts.flatMap(({ trades }) => trades),
    ),
    clearings: append(
      data.clearings,
      receipts.flatMap(({ clearings }) => clearings),
    ),
    settlements,
    feederChecks: append(
      data.feederChecks,
      receipts.flatMap(({ feederChecks }) => feederChecks),
    ),
    emptyRanges: data.emptyRanges.concat(receipts.flatMap(({ emptyRanges }) => emptyRanges)),
    postings: (data.postings ?? []).concat(postings),
    complete: data.complete && receipts.length === blocks.length,
  };
}

/** Keeps the orders and receipts of the steps that pass. */
export function filterSteps(data: ChainData, isKept: (step: number) => boolean): ChainData {
  const kept = <T extends { step: number }>(entries: T[]) => entries.filter(({ step }) => isKept(step));
  return {
    ...data,
    orders: kept(data.orders),
    trades: kept(data.trades),
    clearings: kept(data.clearings),
    settlements: kept(data.settlements),
    feederChecks: kept(data.feederChecks),
  };
}

/** Reads one node's blocks up to `height` and keeps the data of steps below `steps`. */
export async function collectFrom(
  source: ChainSource,
  range: { height: number; steps: number },
): Promise<ChainData> {
  const blocks = await readBlocks(source.call, 1, range.height);
  const data = { ...withBlocks(await startData(source), blocks), policies: enactedPolicies(blocks) };
  const changes = listMemberChanges(blocks);
  return {
    ...filterSteps(data, (step) => step < range.steps),
    memberChanges: changes.filter(({ step }) => step < range.steps),
    laterMemberChanges: changes.filter(({ step }) => step >= range.steps),
    closedSteps: countClosedSteps(data),
  };
}

export interface NodeAddress {
  name: string;
  url: string;
  /** A light node, which knows only its own member. Default: a full node. */
  isLight?: boolean;
}
