/** Tracks corrupt records, found at start-up or by verification, and repairs them while the node runs. */

import type { CoreEvent } from '../../../chain/core/events.ts';
import { ifReadable } from '../../../chain/core/header-archive.ts';
import type { Core } from '../../../chain/core/node.ts';
import type { Logger } from '../../../platform/log/logger.ts';
import { nullIfDamaged } from '../../../platform/storage/store-errors.ts';
import { markBug } from '../../../platform/util/bugs.ts';
import { fromHex } from '../../../platform/util/bytes.ts';
import { hasCode } from '../../../platform/util/errors.ts';
import { createScrub, type ScrubParts } from './archive/scrub.ts';
import type { ChainStore } from './chain-store.ts';
import { checkRecords, type Damage, type DamageRecord, type Unread, unreadOf } from './stored-records.ts';
import { type ChainVerification, regenerateReceipts, verifyChain } from './verify-chain.ts';

export interface Repair {
  /** Checks the records that start-up skipped and repairs corrupt ones, in the background. */
  start(): void;
  /** Whether every record has been read since the start. */
  hasReadAll(): boolean;
  /** Call when a block refetched from a peer has been stored. */
  onRepaired(height: number): void;
  /** Re-executes the chain from disk. A corrupt record is refetched or regenerated afterwards. */
  verify(options: { to: number }): Promise<ChainVerification>;
  damage(): readonly DamageRecord[];
  stop(): void;
}

/** Polling interval while waiting for missing bodies. */
const RETRY_MS = 500;
const BLOCK_RULES: ReadonlySet<string> = new Set([
  'STORE_RECORD_DAMAGED',
  'BLOCK_RECORD_MISSING',
  'BLOCK_RECORD_WRONG',
]);

interface RepairState {
  readonly core: Core;
  readonly store: ChainStore;
  readonly dispatch: (event: CoreEvent) => void;
  readonly log: Logger;
  readonly records: DamageRecord[];
  /** Null: every record has been read since the start. */
  unread: Unread | null;
  timer: NodeJS.Timeout | null;
  isRepairing: boolean;
  /** A repair was requested after the current run began. */
  isRequested: boolean;
  isStopped: boolean;
}

export function createRepair(
  found: { damage: readonly Damage[]; unreadTo: number } & Partial<
    Pick<ScrubParts, 'archive' | 'refetchFacts'>
  >,
  parts: Pick<RepairState, 'core' | 'store' | 'dispatch' | 'log'> & Partial<Pick<ScrubParts, 'peers'>>,
): Repair {
  const { chain } = parts.core;
  const { archive, refetchFacts } = found;

  // A chain that fits the window is checked in one go; a longer one is left to the scrub.
  const isShort = chain.archivedHeight() === 0;
  const stopping = new AbortController();
  const onBodyDamage = (damage: Damage[]) => handleDamage(repair, damage);
  const scrub =
    archive && createScrub({ peers: () => [], ...parts, archive, chain, refetchFacts, onBodyDamage });

  const repair: RepairState = {
    ...parts,
    records: found.damage.map((damage) => ({ ...damage, repaired: isReplaced(damage) })),
    unread: isShort ? unreadOf(chain, found.unreadTo) : null,
    timer: null,
    isRepairing: false,
    isRequested: false,
    isStopped: false,
  };

  return {
    start() {
      checkUnreadRecords(repair)
        .then(() => scrub?.run(stopping.signal, { atOnce: !isShort }))
        .catch((error: unknown) => {
          // Reads fail when the store closes at shutdown; the next start checks these records.
          if (!repair.isStopped) repair.log.error(markBug(error), 'records cannot be read');
        });
    },
    hasReadAll: () => (isShort ? repair.unread === null : scrub?.passes() !== 0),
    onRepaired(height) {
      for (const record of repair.records) {
        if (record.height === height && record.what === 'block') record.repaired = true;
      }
      repair.log.info({ height }, 'corrupt block refetched from a peer');
    },
    async verify({ to }) {
      const result = await verifyChain(repair.core.chain, repair.store, { to, shouldRepair: false });
      if (recordFailure(repair, result)) scheduleRepair(repair, 0);
      return result;
    },
    damage() {
      for (const record of repair.records) {
        // Fill in the unknown hash of a lost block once it has been refetched.
        if (record.what === 'block' && record.height !== null) {
          record.hash ??= ifReadable(() => chain.mainChainAt(record.height!))?.idHex ?? null;
        }
      }
      return [...repair.records, ...(scrub?.damage() ?? [])];
    },
    stop() {
      repair.isStopped = true;
      stopping.abort();
      if (repair.timer !== null) clearTimeout(repair.timer);
    },
  };
}

/** Checks the unread records and handles their damage like damage found at start-up. */
async function checkUnreadRecords(repair: RepairState): Promise<void> {
  handleDamage(repair, repair.unread === null ? [] : await checkRecords(repair.store.raw, repair.unread));
}

function handleDamage(repair: RepairState, found: readonly Damage[]): void {
  const { log, dispatch } = repair;
  if (repair.isStopped) return;

  // The first check's findings may predate a repair; the scrub's are current.
  const noted = repair.records.filter(({ repaired }) => repair.unread !== null || !repaired);
  const known = new Set(noted.map(({ what, hash }) => `${what} ${hash}`));
  const baseHeight = repair.core.chain.baseHeight();
  for (const damage of found) {
    // Already found by a verification, or pruned in the meantime.
    if (known.has(`${damage.what} ${damage.hash}`) || (damage.height ?? baseHeight + 1) <= baseHeight)
      continue;
    log.warn({ damage }, 'corrupt record');
    repair.records.push({ ...damage, repaired: false });
    if (damage.what === 'block' && damage.height !== null)
      dispatch({ type: 'damaged', height: damage.height });
  }

  repair.unread = null;
  scheduleRepair(repair, 0);
}

/** The next block writes a new commit record, and a restart without a snapshot begins at genesis. */
function isReplaced({ what }: Damage): boolean {
  return what === 'tip' || what === 'snapshot';
}

/** Records the corrupt record that made a verification fail. Returns false if there is none. */
function recordFailure(repair: RepairState, { firstFailure }: ChainVerification): boolean {
  if (firstFailure === null) return false;
  const { rule, height, hash, message: reason } = firstFailure;
  if (rule !== 'RECEIPTS_RECORD' && !BLOCK_RULES.has(rule)) return false;

  const what = rule === 'RECEIPTS_RECORD' ? 'receipts' : 'block';
  const known = repair.records.some((r) => r.what === what && r.hash === hash && !r.repaired);
  if (!known) repair.records.push({ what, height, hash, reason, repaired: false });
  if (what === 'block') repair.dispatch({ type: 'damaged', height });
  return true;
}

/** As `repairRecords`. A store that is closed on a full disk opens again once there is space, so that is worth a retry. */
async function tryRepair(repair: RepairState): Promise<boolean> {
  try {
    return await repairRecords(repair);
  } catch (error) {
    if (hasCode(error, 'STORE_NO_SPACE')) return false;
    throw error;
  }
}

function scheduleRepair(repair: RepairState, delayMs: number): void {
  repair.isRequested = true;
  if (repair.isRepairing || repair.isStopped || repair.records.every((record) => record.repaired)) return;

  repair.isRepairing = true;
  const run = async (): Promise<void> => {
    repair.isRequested = false;
    const isDone = await tryRepair(repair).finally(() => {
      repair.isRepairing = false;
    });
    if (!isDone || repair.isRequested) scheduleRepair(repair, RETRY_MS);
  };

  repair.timer = setTimeout(() => {
    run().catch((error: unknown) => repair.log.error(markBug(error), 'cannot repair records'));
  }, delayMs);
  repair.timer.unref();
}

/** A chain that fits the window is verified whole. A longer one is scrubbed, so only lost receipts need execution. */
function execute(
  { core: { chain }, store }: RepairState,
  open: readonly DamageRecord[],
): Promise<ChainVerification | null> {
  if (chain.archivedHeight() === 0)
    return verifyChain(chain, store, { to: chain.tip().height, shouldRepair: true });

  const heights = open.flatMap(({ what, height }) =>
    what === 'receipts' && height !== null ? [height] : [],
  );
  return regenerateReceipts(chain, store, heights);
}

/** Rewrites records by re-executing the chain. Returns true if there is nothing left to retry. */
async function repairRecords(repair: RepairState): Promise<boolean> {
  const { core, log, records } = repair;
  const open = records.filter((record) => !record.repaired);
  const highest = Math.max(0, ...open.map((record) => record.height ?? 0));
  // Bodies are still being fetched from peers.
  if (core.repairsLeft() > 0 || core.chain.tip().height < highest) return false;

  const result = await execute(repair, open);
  if (result?.ok === false) {
    if (recordFailure(repair, result)) return false;
    // The scrub repairs the header, then schedules another run.
    if (result.firstFailure?.rule === 'HEADER_RECORD') return true;
    log.error({ failure: result.firstFailure }, 'cannot repair records: the stored chain is invalid');
    return true;
  }

  for (const record of open) {
    if (!(await isBlockStored(repair, record))) continue;
    await repairUnverified(repair, record);
    record.repaired = true;
  }

  if (open.some((record) => !record.repaired)) return false;
  log.info({ records: open.length }, 'all records repaired');
  return true;
}

/** False while the main chain's header or block at a record's height is unreadable; requests such a block. */
async function isBlockStored(
  { core, store, dispatch }: RepairState,
  { height }: DamageRecord,
): Promise<boolean> {
  if (height === null || height <= core.chain.baseHeight()) return true;
  const node = ifReadable(() => core.chain.mainChainAt(height));
  if (!node) return false;
  if ((await nullIfDamaged(store.block(height, node.id))) !== null) return true;

  dispatch({ type: 'damaged', height });
  return false;
}

/** Handles records that verification does not read: separate header records and those of abandoned branches. */
async function repairUnverified(
  { core, store }: RepairState,
  { what, height, hash }: DamageRecord,
): Promise<void> {
  if (hash === null || what === 'tip' || what === 'snapshot') return;

  // Look up by height first: the archive's id index may be corrupt too.
  const main = height === null ? null : ifReadable(() => core.chain.mainChainAt(height));
  if (main === undefined) return;

  const node = main?.idHex === hash ? main : core.chain.node(hash);
  if (node === undefined || core.chain.mainChainAt(node.height) !== node) {
    if (node === undefined) await store.discard(what, { height: height ?? 0, id: fromHex(hash)! });
    return;
  }

  if (what !== 'header') return;
  const block = await store.block(node.height, node.id);
  if (block !== null) await store.rewrite({ height: node.height, id: node.id, block });
}
