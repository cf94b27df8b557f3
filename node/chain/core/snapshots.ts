/** Decides which states to write, so that a restart replays a bounded number of blocks, and which blocks to prune. */
import type { HeaderNode } from '../consensus/header-chain.ts';
import type { Chain } from './chain.ts';

/** Heights between snapshots. */
export const SNAPSHOT_INTERVAL = 64;
/** Heights between the states kept in held history, which can span years. */
const HELD_INTERVAL = 4096;

/** The number of blocks by which the base advances, and thus the most that a node holds beyond `keepBlocks`. */
export function computePruningStride(keepBlocks: number): number {
  const blocks = Math.min(keepBlocks, Math.max(4096, keepBlocks / 16));
  return Math.max(1, Math.ceil(blocks / SNAPSHOT_INTERVAL)) * SNAPSHOT_INTERVAL;
}

export interface SnapshotPlan {
  write: HeaderNode[];
  drop: HeaderNode[];
  /** Where a restart begins: the highest snapshot that no reorganisation in memory can undo. */
  restart: HeaderNode;
  /** Blocks up to this height can be pruned: its state is kept, so later blocks can be re-executed. */
  baseHeight: number;
}

export interface Snapshots {
  /** Blocks with a timestamp from `fromMs` on are not pruned; null: `keepBlocks` alone decides. */
  hold(fromMs: number | null): void;
  plan(chain: Chain, connected: readonly HeaderNode[]): SnapshotPlan;
  /** Records a snapshot downloaded from peers as written. */
  adopt(node: HeaderNode): void;
  /** The snapshots on disk above a height. */
  above(height: number): HeaderNode[];
}

/**
 * Tracks the snapshots on disk; `initial` lists those found at startup. With `keepBlocks`, at least that many blocks
 * are kept, and one state per stride is retained until it becomes the base.
 */
export function createSnapshots(initial: readonly HeaderNode[], keepBlocks: number | null): Snapshots {
  let written: HeaderNode[] = [...initial];
  let holdFromMs = Number.POSITIVE_INFINITY;
  const stride = keepBlocks === null ? null : computePruningStride(keepBlocks);

  return {
    adopt: (node) => void written.push(node),
    above: (height) => written.filter((node) => node.height > height),
    plan(chain, connected) {
      const write = connected.filter((node) => node.height % SNAPSHOT_INTERVAL === 0);
      written.push(...write);

      const tipHeight = chain.tip().height;
      // After losing blocks, the tip may be within the reorganisation depth of the base; restart from the base anyway.
      const floor = Math.max(chain.final().height, chain.lowestFork(), chain.baseHeight());
      let restart = chain.genesis;
      let baseHeight = chain.baseHeight();
      for (const node of written) {
        if (node.height > floor || chain.mainChainAt(node.height) !== node) continue;
        if (node.height >= restart.height) restart = node;
        // A deep fork needs the blocks and a state below it, and may be anywhere above the final block.
        if (keepBlocks !== null && node.height <= Math.min(tipHeight - keepBlocks, chain.final().height)) {
          baseHeight = Math.max(baseHeight, node.height);
        }
      }

      const unheldHeight = baseHeight;
      const prunable = written.filter(
        (node) =>
          node.height <= unheldHeight &&
          node.timestampMs < holdFromMs &&
          chain.mainChainAt(node.height) === node,
      );
      baseHeight = Math.max(chain.baseHeight(), ...prunable.map(({ height }) => height));

      const isKept = (node: HeaderNode): boolean => {
        if (node.height >= restart.height) return true;
        if (chain.mainChainAt(node.height) !== node || node.height < baseHeight) return false;
        if (node.height === baseHeight) return true;
        if (stride === null) return false;
        const strides = node.height < unheldHeight ? Math.ceil(HELD_INTERVAL / stride) : 1;
        return node.height % (strides * stride) === 0;
      };

      const drop = written.filter((node) => !isKept(node));
      written = written.filter(isKept);
      return { write, drop, restart, baseHeight };
    },
    hold(fromMs) {
      holdFromMs = fromMs ?? Number.POSITIVE_INFINITY;
    },
  };
}
