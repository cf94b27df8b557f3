/** Lists main-chain trades by page, and finds one by id. */
import type { HeaderNode } from '../../chain/consensus/header-chain.ts';
import { TRADE_KINDS, type Trade } from '../../chain/protocol/receipts.ts';
import { fromHex } from '../../platform/util/bytes.ts';
import { WattmeshError } from '../../platform/util/errors.ts';
import { invalidParams } from '../rpc/errors.ts';
import type { Params, Result } from '../rpc/schema/methods.ts';
import { TERMS } from '../store/chain/index/terms.ts';
import { describeTrade } from './blocks.ts';
import { findBlocks, lookUpBlocks } from './history/branch.ts';
import { findStepBlocks } from './history/step-blocks.ts';
import { asOf, isFinal, type Queries, requireAccount } from './queries.ts';
import type { BlockReceipts } from './receipt-walk.ts';
import { requireWholeChain } from './retention.ts';

type Filter = Params<'market_listTrades'>;
type Page = Result<'market_listTrades'>;

/** The block and row at which a page starts. The hash detects whether the block has left the main chain. */
interface Position {
  height: number;
  hash: string;
  index: number;
}

export function encodeCursor({ height, hash, index }: Position): string {
  return `${height}.${index}.${hash}`;
}

export function decodeCursor(queries: Queries, cursor: string): Position {
  const match = /^(\d{1,10})\.(\d{1,6})\.([0-9a-f]{64})$/.exec(cursor);
  if (match === null) throw invalidParams('cursor: invalid for this method');

  const position = { height: Number(match[1]), index: Number(match[2]), hash: match[3]! };
  if (queries.access.core.chain.mainChainAt(position.height)?.idHex === position.hash) return position;

  throw new WattmeshError({
    code: 'CURSOR_CONFLICT',
    message: `block ${position.height} of the cursor is no longer on the main chain`,
    remedy: 'start again without a cursor',
    details: { height: position.height, hash: position.hash },
  });
}

/** Returns one page. Its cursor stays stable when new blocks arrive. */
export async function listTrades(queries: Queries, filter: Filter): Promise<Page> {
  const { access, walk } = queries;
  const start = filter.cursor === undefined ? null : decodeCursor(queries, filter.cursor);
  const matches = createMatcher(queries, filter);
  const isAscending = filter.order === 'asc';

  const items: Page['items'] = [];
  for await (const node of findCandidates(queries, filter, start)) {
    const entry = await walk.receipts(node);
    const firstIndex = node.height === start?.height ? start.index : null;
    for (const index of listTradeIndices(entry, firstIndex, isAscending)) {
      const trade = entry.receipts.trades[index]!;
      if (!matches(trade)) continue;
      if (items.length === filter.limit) {
        const nextCursor = encodeCursor({ height: node.height, hash: node.idHex, index });
        return { items, nextCursor, asOf: asOf(access) };
      }
      const place = { blockHash: node.idHex, blockHeight: node.height, final: isFinal(access, node) };
      items.push({ ...describeTrade(trade, entry.tradeId(index)), ...place });
    }
  }

  return { items, nextCursor: null, asOf: asOf(access) };
}

/** Candidate blocks from the start of the page, in the requested order. */
async function* findCandidates(
  queries: Queries,
  filter: Filter,
  start: Position | null,
): AsyncGenerator<HeaderNode> {
  const { access } = queries;
  const { step, order } = filter;
  // Throws for a pruned step.
  if (step !== undefined) await findStepBlocks(queries, step);

  const bounds = order === 'asc' ? { from: start?.height } : { to: start?.height };
  const [narrowest = TERMS.results, ...others] = listTerms(queries, filter);
  yield* findBlocks(access, narrowest, { ...bounds, order, alsoWith: others });
}

/** The index terms that every block with a matching trade has. A step has so few blocks that it needs no other. */
function listTerms({ access }: Queries, { step, member, kind }: Filter): Uint8Array[] {
  if (step !== undefined) return [TERMS.step(step)];

  const terms: Uint8Array[] = [];
  if (member !== undefined) terms.push(TERMS.account(requireAccount(access, member)));
  if (kind !== undefined) terms.push(TERMS.tradeKind(TRADE_KINDS.indexOf(kind)));
  return terms;
}

function listTradeIndices(entry: BlockReceipts, start: number | null, isAscending: boolean): number[] {
  const all = Array.from({ length: entry.receipts.trades.length }, (_, index) => index);
  if (isAscending) return all.filter((index) => start === null || index >= start);
  return all.filter((index) => start === null || index <= start).reverse();
}

function createMatcher(queries: Queries, filter: Filter): (trade: Trade) => boolean {
  const { step } = filter;
  const kind = filter.kind === undefined ? null : TRADE_KINDS.indexOf(filter.kind);
  const account = filter.member === undefined ? null : requireAccount(queries.access, filter.member);

  return (trade) =>
    (step === undefined || trade.step === step) &&
    (kind === null || trade.kind === kind) &&
    (account === null || trade.seller === account || trade.buyer === account);
}

/** Finds a trade on the main chain; null if there is none. */
export async function findTrade(
  queries: Queries,
  id: string,
): Promise<{ node: HeaderNode; index: number; entry: BlockReceipts } | null> {
  for (const node of await lookUpBlocks(queries.access, TERMS.id(fromHex(id)!))) {
    const entry = await queries.walk.receipts(node);
    const index = entry.tradeIds().indexOf(id);
    if (index >= 0) return { node, index, entry };
  }

  requireWholeChain(queries.access.core.chain, `trade ${id}`);
  return null;
}
