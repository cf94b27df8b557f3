/** A subscription to blocks that outlives connections. Events only prompt it to read the main chain, so none can be lost. */
import type { WattmeshError } from '../../platform/util/errors.ts';
import type { RpcClient } from './client.ts';
import {
  checkSubscription,
  explainChange,
  keepFollowing,
  type ResumedSubscription,
  type ResumeOptions,
  requireSameChain,
} from './client-resume.ts';
import type { TopicData } from './schema/rpc.ts';

type Block = TopicData<'newBlock'>;
type Page = { items: Block[]; nextFrom: number | null };

/** The blocks that were delivered before, and that the next one replaces. */
export type Replaced = Pick<
  TopicData<'reorg'>,
  'depth' | 'forkHeight' | 'forkHash' | 'oldHeight' | 'oldHash'
>;
type OnBlock = (block: Block, replaced: Replaced | null) => void;

interface FollowOptions extends ResumeOptions {
  fromHeight: number | undefined;
  /** Called whenever the node has no further block. If it finds the node unreachable, that counts as an outage. */
  onCaughtUp?(): Promise<void>;
}

const PAGE_BLOCKS = 100;
const REMEMBERED_BLOCKS = 10_000;
/** A connection can die without closing. */
const SILENCE_MS = 5000;

const explainDeepFork = (): WattmeshError =>
  explainChange(
    "the node's chain went back to before the blocks that were followed",
    'follow it again; to get every block that is new, start at an earlier height',
  );

/** Finds the highest block up to `from` that the node shares with `hashes`, a run of blocks by height; null if none. */
async function findCommonHeight(
  client: RpcClient,
  hashes: ReadonlyMap<number, string>,
  from: number,
): Promise<number | null> {
  let next: number | null = from;
  while (next !== null && hashes.has(next)) {
    const page: Page = await client.call('chain_getBlocks', {
      from: next,
      limit: PAGE_BLOCKS,
      order: 'desc',
    });

    // A parent's hash also stands for a block that the node has pruned.
    for (const { height, hash, parent } of page.items) {
      if (hashes.get(height) === hash) return height;
      if (height > 0 && hashes.get(height - 1) === parent) return height - 1;
    }
    next = page.nextFrom;
  }

  return null;
}

/**
 * Returns a function that delivers the main-chain blocks that are new since its last call, from the fork after a
 * reorganisation. `recent` are the blocks up to `fromHeight` or the tip, newest first.
 */
function createBlockReader(
  client: RpcClient,
  { fromHeight, recent }: { fromHeight: number | undefined; recent: readonly Block[] },
  deliver: OnBlock,
): (signal: AbortSignal) => Promise<void> {
  /** The branch that the follower knows, up to `lastHeight`. */
  const hashes = new Map<number, string>();
  const firstHeight = fromHeight ?? recent.at(-1)?.height ?? 0;
  let lastHeight = firstHeight;

  const remember = (block: Block): void => {
    // The first block's ancestors show that it was replaced before the node is back at its height.
    if (hashes.size === 0) {
      for (const { height, parent } of recent[0]?.hash === block.hash ? recent : [block])
        hashes.set(height - 1, parent);
    }
    for (; lastHeight > block.height; lastHeight--) hashes.delete(lastHeight);

    lastHeight = block.height;
    hashes.set(lastHeight, block.hash).delete(lastHeight - REMEMBERED_BLOCKS);
  };

  // A subscription from the tip also delivers what replaces the latest blocks.
  if (fromHeight === undefined && recent[0] !== undefined) remember(recent[0]);

  const differs = (height: number, hash: string): boolean => (hashes.get(height) ?? hash) !== hash;

  const findReplaced = ({ height, parent }: Block): Replaced | null => {
    const oldHash = hashes.get(lastHeight);
    if (height > lastHeight || oldHash === undefined) return null;

    const forkHeight = height - 1;
    return { depth: lastHeight - forkHeight, forkHeight, forkHash: parent, oldHeight: lastHeight, oldHash };
  };

  /** The height of a known block that the node has replaced, as far as its page from `from` shows; else null. */
  const findConflict = async ([first]: readonly Block[], from: number): Promise<number | null> => {
    if (first !== undefined) return differs(from - 1, first.parent) ? from - 1 : null;

    // A lower tip alone shows nothing: a node that syncs again has one too, and gets the same blocks back.
    const [tip] = (await client.call('chain_getBlocks', { from, limit: 1, order: 'desc' })).items;
    return tip !== undefined && differs(tip.height, tip.hash) ? tip.height : null;
  };

  return async (signal) => {
    let from: number | null = lastHeight;
    while (from !== null && !signal.aborted) {
      const page: Page = await client.call('chain_getBlocks', { from, limit: PAGE_BLOCKS, order: 'asc' });

      const conflict = await findConflict(page.items, from);
      if (conflict !== null) {
        const common = await findCommonHeight(client, hashes, conflict);
        if (common === null || common < firstHeight - 1) throw explainDeepFork();
        from = common + 1;
        continue;
      }

      for (const block of page.items) {
        if (signal.aborted || hashes.get(block.height) === block.hash) continue;

        const replaced = findReplaced(block);
        remember(block);
        deliver(block, replaced);
      }

      from = page.nextFrom;
    }
  };
}

/** A sleep that `ring` ends, also if it rang before. */
function createAlarm(): { ring(): void; sleep(ms: number): Promise<void> } {
  let wake: () => void;
  const arm = (): Promise<void> =>
    new Promise((resolve) => {
      wake = resolve;
    });
  let rung = arm();

  return {
    ring: () => wake(),
    async sleep(ms) {
      const timer = setTimeout(wake, ms);
      await rung;
      clearTimeout(timer);
      rung = arm();
    },
  };
}

/** Takes over `client`. Rejects if the node cannot serve the first block; `closed` rejects if it later cannot continue. */
export async function followBlocks(
  client: RpcClient,
  onBlock: OnBlock,
  options: FollowOptions,
): Promise<ResumedSubscription> {
  const { genesisHash } = await client.call('node_info');
  const { fromHeight } = options;
  const { items } = await client.call('chain_getBlocks', {
    from: fromHeight,
    limit: PAGE_BLOCKS,
    order: 'desc',
  });

  const readBlocks = createBlockReader(client, { fromHeight, recent: items }, onBlock);

  await checkSubscription(client, 'newBlock');

  const alarm = createAlarm();
  return keepFollowing(client, options, async (signal) => {
    let isOpen = true;
    const { closed } = await client.subscribe('newBlock', alarm.ring);
    void closed.then(() => {
      isOpen = false;
      alarm.ring();
    });

    await requireSameChain(client, genesisHash);
    while (isOpen && !signal.aborted) {
      await readBlocks(signal);
      await options.onCaughtUp?.();
      await alarm.sleep(SILENCE_MS);
    }
  });
}
