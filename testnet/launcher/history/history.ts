/** Tells what happened in a testnet, from its folder alone. The command, the test kit and a chaos report all use this. */
import { MIN_PREFIX_DIGITS, parseIdPrefix } from '../../../node/daemon/rpc/block-names.ts';
import type { Manifest } from '../../../node/inputs/community/manifest.ts';
import { partitionPoint } from '../../../node/platform/util/binary-search.ts';
import { WattmeshError } from '../../../node/platform/util/errors.ts';
import { listNames } from '../../../node/platform/util/list-names.ts';
import { sum } from '../../../node/platform/util/sums.ts';
import { usageError } from '../../../node/platform/util/usage-error.ts';
import {
  describeReorg,
  explainOpenBlock,
  type Followed,
  followTransactions,
  listBlockLife,
  listDrops,
  listLives,
  listLosses,
  listWriteIds,
} from './chain.ts';
import type { TestnetEvent, TestnetHistory } from './events.ts';
import { listStalls } from './finality.ts';
import { listLifecycle } from './lifecycle.ts';
import { mergeSightings, type Sighting } from './merge.ts';
import { type Traced, traceChains } from './moves.ts';
import { shortenId } from './names.ts';
import { listRefusals } from './refusals.ts';
import { compareStamps, type Entry, listEntries, readSources, type Sources } from './sources.ts';
import { listStrandings } from './stranding.ts';

export interface HistoryOptions {
  /** The id of a block, a client's write or an orphaned transaction, or its first digits: tell only its life. */
  id?: string | undefined;
  /** Also tell the races of one block that undid no client's write. */
  all?: boolean | undefined;
}

const MAX_CANDIDATES = 10;
const NOTHING_OMITTED = { blocks: 0, agentTransactions: 0, races: 0 };

/** Finds the one block or transaction that the journals know by this prefix. Throws USAGE, ID_NOT_FOUND, ID_AMBIGUOUS. */
function findSubject(sources: Traced, query: string): { id: string; kind: 'block' | 'transaction' } {
  const prefix = parseIdPrefix(query);
  if (prefix === null) {
    throw usageError(
      `"${query}" is no id`,
      `give the id of a block or a transaction, or at least its first ${MIN_PREFIX_DIGITS} hex digits`,
    );
  }

  const matches = new Map<string, 'block' | 'transaction'>();
  const offer = (id: string, kind: 'block' | 'transaction'): void =>
    void (id.startsWith(prefix) && matches.set(id, kind));

  for (const id of listWriteIds(sources)) offer(id, 'transaction');
  for (const [, { hash }] of listEntries(sources, 'tip')) offer(hash, 'block');
  for (const [, { block }] of listEntries(sources, 'invalid')) offer(block.hash, 'block');
  for (const hash of sources.blocks.keys()) offer(hash, 'block');
  for (const { blocks } of listDrops(sources)) {
    for (const { hash, transactions = [] } of blocks) {
      offer(hash, 'block');
      for (const id of transactions) offer(id, 'transaction');
    }
  }

  const found = [...matches].map(([id, kind]) => ({ id, kind }));
  if (found.length === 1) return found[0]!;

  if (found.length === 0) {
    throw new WattmeshError({
      code: 'ID_NOT_FOUND',
      message: `no block, client's write or orphaned transaction in the history matches "${query}"`,
      remedy: [
        ...sources.notes,
        `a running node also finds the agents' transactions: wattmesh chain show ${prefix}`,
      ].join('\n'),
    });
  }

  const candidates = found.slice(0, MAX_CANDIDATES).map(({ id, kind }) => `  ${id}  ${kind}`);
  throw new WattmeshError({
    code: 'ID_AMBIGUOUS',
    message: `several ids match "${query}"`,
    remedy: [
      'type more digits:',
      ...candidates,
      ...(found.length > MAX_CANDIDATES ? ['  and others'] : []),
    ].join('\n'),
  });
}

function listReorgs(sources: Traced, writes: Followed): Sighting[] {
  return listDrops(sources).map((each) => describeReorg(sources, each, writes));
}

/** Whether a node held its dropped tip while a fault ended. Then that fault undid the block, and no race. */
function followsFault({ actions, journals }: Sources, { stamp, nodes, content }: Sighting): boolean {
  const end = actions.findLast(
    (action) => (action.kind === 'end' || action.kind === 'down') && compareStamps(action, stamp) <= 0,
  );
  if (end === undefined) return false;

  const entries = journals.findLast(({ node }) => node === nodes[0])!.entries;
  const count = partitionPoint(0, entries.length, (i) => compareStamps(entries[i]!, end) < 0);
  const before = entries.slice(0, count);
  return before.findLast((entry) => entry.event === 'tip')?.hash === content.reorg!.blocks.at(-1)?.hash;
}

function tellLife(sources: Traced, query: string): { events: TestnetEvent[]; notes: string[] } {
  const { id, kind } = findSubject(sources, query);
  const writeIds = listWriteIds(sources);
  const writes = followTransactions(sources, writeIds);

  const followed = kind === 'block' ? writes : followTransactions(sources, new Set([id]));
  const isItsBlock = (hash: string): boolean => (kind === 'block' ? hash === id : followed.has(hash));
  const reorgs = listReorgs(sources, writes).filter(({ content }) =>
    content.reorg!.blocks.some(({ hash }) => isItsBlock(hash)),
  );
  if (kind === 'transaction')
    return { events: mergeSightings([...reorgs, ...listLives(sources, new Set([id]), followed)]), notes: [] };

  const ofWrites = listLives(sources, writeIds, writes).filter(({ content }) => content.block?.hash === id);
  const events = mergeSightings([
    ...listLosses(sources, id),
    ...listRefusals(sources, id),
    ...reorgs,
    ...listBlockLife(sources, id),
    ...ofWrites,
  ]);
  const isOpen = !events.some(({ type }) => type === 'final' || type === 'reorg' || type === 'refusal');
  return { events, notes: isOpen ? explainOpenBlock(sources, id) : [] };
}

/** Counts all blocks, and the transactions of the block that stood last at each height. */
function countOrdinary(sources: Sources, writes: Followed): Omit<TestnetHistory['omitted'], 'races'> {
  const hashes = new Set<string>();
  const byHeight = new Map<number, Entry<'tip'>>();

  for (const [, tip] of listEntries(sources, 'tip')) {
    hashes.add(tip.hash);
    if (tip.height === undefined || tip.transactionCount === undefined) continue;
    if (tip.atMs >= (byHeight.get(tip.height)?.atMs ?? 0)) byHeight.set(tip.height, tip);
  }

  const counts = [...byHeight.values()].map(
    ({ hash, transactionCount }) => transactionCount! - (writes.get(hash)?.ids.size ?? 0),
  );
  return { blocks: hashes.size, agentTransactions: sum(counts) };
}

/** Only the node that accepted a write follows it to its end. */
function describeUnfinished(events: readonly TestnetEvent[], stopped: readonly string[]): string[] {
  const open = new Set<string>();
  for (const { type, id, nodes } of events) {
    if (type === 'accepted' && nodes.every((node) => stopped.includes(node))) open.add(id!);
    if (type === 'final' || type === 'dropped' || type === 'unknown') open.delete(id!);
  }

  const ids = listNames([...open].map(shortenId));
  return open.size === 0 ? [] : [`no outcome was recorded for ${ids} before the accepting node stopped`];
}

/** Throws the errors of an `id` that names nothing, or several things. */
export function readHistory(
  { dir, manifest }: { dir: string; manifest: Manifest },
  { id, all = false }: HistoryOptions = {},
): TestnetHistory {
  const sources = traceChains(readSources(dir, manifest));
  const lifecycle = listLifecycle(sources);
  const listNotes = (events: TestnetEvent[]) => [
    ...sources.notes,
    ...describeUnfinished(events, lifecycle.stopped),
  ];
  if (id !== undefined) {
    const { events, notes } = tellLife(sources, id);
    return { events, omitted: { ...NOTHING_OMITTED }, notes: [...listNotes(events), ...notes] };
  }

  const writeIds = listWriteIds(sources);
  const writes = followTransactions(sources, writeIds);
  const reorgs = listReorgs(sources, writes);
  const isNotable = (each: Sighting): boolean => {
    const { depth, writes: undone, wasLost } = each.content.reorg!;
    return depth > 1 || undone.length > 0 || wasLost || followsFault(sources, each);
  };
  const shown = new Set(reorgs.flatMap((each) => (all || isNotable(each) ? each.key : [])));
  const isShown = ({ key }: Sighting): boolean => shown.has(key);
  const races = new Set(reorgs.flatMap((each) => (isShown(each) ? [] : each.key))).size;

  const events = mergeSightings([
    ...lifecycle.sightings,
    ...listLosses(sources),
    ...listRefusals(sources),
    ...listStrandings(sources),
    ...reorgs.filter(isShown),
    ...listLives(sources, writeIds, writes),
    ...listStalls(sources, manifest),
  ]);
  return { events, omitted: { ...countOrdinary(sources, writes), races }, notes: listNotes(events) };
}
