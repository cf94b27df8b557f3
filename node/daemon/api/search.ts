/** Handler of `chain_search`. Every scan has a fixed bound, so its time does not grow with the chain. */
import type { HeaderNode } from '../../chain/consensus/header-chain.ts';
import type { Chain } from '../../chain/core/chain.ts';
import { isSystemAccount } from '../../chain/protocol/accounts.ts';
import { computeRoots } from '../../chain/protocol/batched-roots.ts';
import { transactionIdHex } from '../../chain/protocol/codec.ts';
import { RegulatorAction, SettlementLine } from '../../chain/protocol/receipts.ts';
import { hasCode } from '../../platform/util/errors.ts';
import { tipState } from '../access/node-access.ts';
import { ID_DIGITS, parseHeight, parseIdPrefix } from '../rpc/block-names.ts';
import type { Params, Result } from '../rpc/schema/methods.ts';
import { describeReceipts, readBlock } from './blocks.ts';
import { blockAt, blocksFrom } from './history/branch.ts';
import { asOf, findAccount, isFinal, nameOf, type Queries, resolveHeight } from './queries.ts';
import { firstKeptHeight, requireKept } from './retention.ts';
import { getTimeline } from './timeline/timeline.ts';

type Found = Omit<Result<'chain_search'>, 'asOf'>;
type Match = Found['items'][number];
type Kind = Match['kind'];

const MAX_MATCHES = 10;
/** How many index entries a search follows. Each costs the read of a block. */
const MAX_INDEX_ENTRIES = 32;
const MAX_SCANNED_HEADERS = 4096;
/** Hashes are printed with at least this many digits, so a number this long may be one as well as a height. */
const PRINTED_DIGITS = 10;

const describeBlockMatch = ({ idHex, height }: HeaderNode): Match => ({
  kind: 'block',
  id: idHex,
  blockHeight: height,
});

/**
 * Whether a query may be the start of an id: it is long, or begins with a zero, as block hashes do. Where only a block
 * is asked for, a short number stays a height, because scripts pad theirs.
 */
function looksLikeId({ query, kind }: Params<'chain_search'>): boolean {
  return query.length >= PRINTED_DIGITS || (kind !== 'block' && query.startsWith('0'));
}

function findByHeight(chain: Chain, query: string, mayBeId: boolean): Match[] {
  const named = parseHeight(query);
  if (named === null) return [];

  const height = resolveHeight(chain, named);
  if (height > 0 && height < chain.firstHeader()) {
    if (mayBeId) return [];
    requireKept(chain, height);
  }

  const node = chain.mainChainAt(height);
  return node === null ? [] : [describeBlockMatch(node)];
}

function findMember({ access }: Queries, name: string): Match[] {
  const account = findAccount(access, name);
  if (account === null || isSystemAccount(account) || account >= tipState(access).memberCount()) return [];
  return [{ kind: 'member', id: nameOf(account), blockHeight: null }];
}

/**
 * Finds blocks by their hash or its start. The archive finds a header by the end of its hash, so a prefix finds only
 * those that are still in memory.
 */
function findBlocksByHash(chain: Chain, prefix: string): Omit<Found, 'more'> {
  if (prefix.length === ID_DIGITS) {
    const node = chain.node(prefix);
    return { items: node === undefined ? [] : [describeBlockMatch(node)], limits: [] };
  }

  const from = Math.max(
    chain.archivedHeight() + 1,
    chain.firstHeader(),
    chain.tip().height - MAX_SCANNED_HEADERS + 1,
  );
  const nodes = [chain.genesis, ...chain.sideBlocks(), ...blocksFrom(chain, from)].reverse();
  const limit = `A shortened hash finds only blocks from height ${from}; give an older block's height or whole hash.`;

  return {
    items: nodes.filter(({ idHex }) => idHex.startsWith(prefix)).map(describeBlockMatch),
    limits: from > 1 ? [limit] : [],
  };
}

/** Everything in a block that has an id. An action has two: its transaction's body and its receipt. */
async function listContents({ access, walk }: Queries, node: HeaderNode): Promise<Match[]> {
  const { transactions } = await readBlock(access, node);
  const { receipts, tradeIds } = await walk.receipts(node);
  const { trades, settlements, actions } = describeReceipts(receipts, tradeIds());
  const blockHeight = node.height;
  const place = { blockHeight, blockHash: node.idHex, final: isFinal(access, node) };

  return [
    ...transactions.map((one): Match => ({ kind: 'transaction', id: transactionIdHex(one), blockHeight })),
    ...trades.map(
      (trade): Match => ({ kind: 'trade', id: trade.id, blockHeight, trade: { ...trade, ...place } }),
    ),
    ...computeRoots(SettlementLine, receipts.settlements).map(
      (root, i): Match => ({
        kind: 'settlement',
        id: root.toHex(),
        blockHeight,
        settlement: settlements[i]!,
      }),
    ),
    ...actions.flatMap((action, i) =>
      [action.bodyRoot, RegulatorAction.hashTreeRoot(receipts.actions[i]!).toHex()]
        .filter((id) => /[^0]/.test(id))
        .map((id): Match => ({ kind: 'action', id, blockHeight, action })),
    ),
  ];
}

async function findInBlocks(queries: Queries, prefix: string): Promise<Found> {
  const { chain } = queries.access.core;
  const tip = chain.tip();
  const heights = await queries.access.store.index.findIdPrefix(prefix, MAX_INDEX_ENTRIES + 1);
  const first = firstKeptHeight(chain);

  const items: Match[] = [];
  for (const height of new Set(heights.slice(0, MAX_INDEX_ENTRIES))) {
    if (height < first || height > tip.height) continue;
    const contents = await listContents(queries, blockAt(chain, tip, height));
    items.push(...contents.filter(({ id }) => id.startsWith(prefix)));
  }

  const limits: string[] = [];
  if (first > 0)
    limits.push(`This node stores blocks from height ${first}; ask an archive node for older ones.`);
  if (queries.access.store.isLight)
    limits.push("A light node has only its own member's records; ask a full node.");

  return { items, more: heights.length > MAX_INDEX_ENTRIES, limits };
}

/** Searches the mempool, and the outbox, which also remembers own transactions that expired or were pruned. */
function findOutsideBlocks({ access: { core } }: Queries, prefix: string): Match[] {
  const own = (core.outbox?.list() ?? []).map(({ transaction, status, block }) => ({
    transaction,
    blockHeight: status === 'final' ? block!.height : null,
  }));
  const pending = core.mempool.list().map(({ transaction }) => ({ transaction, blockHeight: null }));

  return [...own, ...pending]
    .map(
      ({ transaction, blockHeight }): Match => ({
        kind: 'transaction',
        id: transactionIdHex(transaction),
        blockHeight,
      }),
    )
    .filter(({ id }) => id.startsWith(prefix));
}

/** Finds a transaction by its whole id, even if it was dropped or only another node of the testnet has it. */
async function findByTimeline(queries: Queries, id: string): Promise<Match[]> {
  try {
    const { block } = await getTimeline(queries, { id, local: false });
    return [{ kind: 'transaction', id, blockHeight: block?.height ?? null }];
  } catch (error) {
    if (hasCode(error, 'TX_NOT_FOUND', 'HISTORY_NOT_KEPT')) return [];
    throw error;
  }
}

/** Finds the blocks that were refused or orphaned, and the dropped transactions of the orphaned ones. */
function findOrphans({ access }: Queries, prefix: string): Match[] {
  const blocks = access.reorgs().flatMap(({ blocks }) => blocks);
  const dropped = blocks
    .flatMap(({ transactions }) => transactions)
    .filter((id) => id.startsWith(prefix) && access.transactionStatus(id).status === 'dropped');

  return [
    ...[...access.refusedBlocks(), ...blocks]
      .filter(({ hash }) => hash.startsWith(prefix))
      .map(({ hash, height }): Match => ({ kind: 'block', id: hash, blockHeight: height })),
    ...dropped.map((id): Match => ({ kind: 'transaction', id, blockHeight: null })),
  ];
}

async function search(queries: Queries, { query, kind }: Params<'chain_search'>): Promise<Found> {
  const { chain } = queries.access.core;
  const isWanted = (one: Kind): boolean => kind === undefined || kind === one;
  const mayBeId = looksLikeId({ query, kind });

  // A bare number is a height, unless a member is asked for.
  const mayBeMember = kind === 'member' || (kind === undefined && !/^\d+$/.test(query));
  const named = [
    ...(isWanted('block') ? findByHeight(chain, query, mayBeId) : []),
    ...(mayBeMember ? findMember(queries, query) : []),
  ];
  const prefix = parseIdPrefix(query);
  if (prefix === null || kind === 'member' || (named.length > 0 && !mayBeId)) {
    return { items: named, more: false, limits: [] };
  }

  const nothing: Found = { items: [], more: false, limits: [] };
  const blocks = isWanted('block') ? findBlocksByHash(chain, prefix) : nothing;
  // The mempool comes first: a transaction may move from there into a block while the index is read.
  const outside = isWanted('transaction') ? findOutsideBlocks(queries, prefix) : [];
  const stored = kind === 'block' ? nothing : await findInBlocks(queries, prefix);

  const matches = [...named, ...blocks.items, ...stored.items, ...outside, ...findOrphans(queries, prefix)];
  if (matches.length === 0 && prefix.length === ID_DIGITS && isWanted('transaction')) {
    matches.push(...(await findByTimeline(queries, prefix)));
  }

  const distinct = new Map<string, Match>();
  for (const match of matches)
    if (isWanted(match.kind) && !distinct.has(match.id)) distinct.set(match.id, match);

  return {
    items: [...distinct.values()].slice(0, MAX_MATCHES),
    more: (stored.more && prefix.length < ID_DIGITS) || distinct.size > MAX_MATCHES,
    limits: [...blocks.limits, ...stored.limits],
  };
}

export async function searchChain(
  queries: Queries,
  { query, kind }: Params<'chain_search'>,
): Promise<Result<'chain_search'>> {
  return { ...(await search(queries, { query: query.trim(), kind })), asOf: asOf(queries.access) };
}
