/** Collects the headers of every branch that a testnet's nodes follow or have left. */

import { WattmeshError } from '../../platform/util/errors.ts';
import { callOf, type RpcCall } from '../rpc/client-pool.ts';
import { MAX_LIMIT } from '../rpc/schema/common.ts';
import type { LabNode } from '../rpc/schema/lab.ts';
import type { Result } from '../rpc/schema/methods.ts';
import { LONG_BRANCH, type SeenBlock, type SeenBlocks, walkBack } from './branches.ts';

const ANSWER_LIMIT_MS = 3000;
/** Heights kept below the highest tip: over an hour at the demo's pace. */
const KEPT_HEIGHTS = 2000;
/** Heights read below the final block, so that the picture is full from the start. */
const CONTEXT_HEIGHTS = 12;
const REORGS_READ = 50;

type Reorg = Result<'chain_getReorgs'>[number];
type Blocks = Map<string, SeenBlock>;
/** A node that has answered. */
export type Follower = LabNode & { url: string; hash: string; height: number; finalHeight: number };

function keep(blocks: Blocks, items: readonly SeenBlock[]): void {
  for (const { height, hash, parent, author } of items) {
    blocks.set(hash, { ...blocks.get(hash), height, hash, parent, author });
  }
}

/** Reads the node's main chain down to `floor`, except for the parts that are known. False: it has changed meanwhile. */
async function readChain(blocks: Blocks, call: RpcCall, node: Follower, floor: number): Promise<boolean> {
  // Usually one or two blocks are missing.
  for (let limit = 3; ; limit = Math.min(MAX_LIMIT, 4 * limit)) {
    const lowest = [...walkBack(blocks, node.hash)].at(-1);
    const missing = lowest === undefined ? node : { hash: lowest.parent, height: lowest.height - 1 };
    if (missing.height < floor) return true;

    const page = { from: missing.height, limit: Math.min(limit, missing.height - floor + 1) };
    keep(blocks, (await call('chain_getHeaders', page)).items);
    if (!blocks.has(missing.hash)) return false;
  }
}

/** Records the branch that a node has left. Finality deletes such a branch from the node, which leaves only its ends. */
async function readDropped(blocks: Blocks, call: RpcCall, node: Follower, reorg: Reorg, lastTip: string) {
  const { oldHash, oldHeight, forkHash, forkHeight } = reorg;
  const listAbove = (hash: string) => [...walkBack(blocks, hash)].filter(({ height }) => height > forkHeight);
  const isLinked = (hash: string): boolean => listAbove(hash).at(-1)?.parent === forkHash;

  if (!isLinked(oldHash) && oldHeight > node.finalHeight && !node.roles.includes('light')) {
    const depth = Math.min(MAX_LIMIT, Math.max(node.height, oldHeight) - forkHeight + CONTEXT_HEIGHTS);
    keep(blocks, (await call('chain_getTree', { depth })).items);
  }

  if (!isLinked(oldHash)) {
    const isSameBranch = isLinked(lastTip) && !listAbove(node.hash).some(({ hash }) => hash === lastTip);
    const parent = isSameBranch && blocks.get(lastTip)!.height < oldHeight ? lastTip : forkHash;
    keep(blocks, [{ height: oldHeight, hash: oldHash, parent, author: null }]);
  }

  const tip = blocks.get(oldHash)!;
  tip.leftBy = (tip.leftBy ?? new Set<string>()).add(node.name);
}

/** The node's reorganisations that are not recorded yet. `before` is its last answer. */
async function readReorgs(blocks: Blocks, call: RpcCall, node: Follower, before: Follower | undefined) {
  // A node counts its reorganisations from its start.
  if (node.reorgs === (before?.pid === node.pid ? before.reorgs : 0)) return [];

  const reorgs = await call('chain_getReorgs', { limit: REORGS_READ });
  return reorgs.filter(({ oldHash }) => !blocks.get(oldHash)?.leftBy?.has(node.name));
}

export interface BlockLog {
  readonly blocks: SeenBlocks;
  /** Reads what is new, and returns the tips of the nodes that are not too far behind to be placed. */
  update(nodes: readonly Follower[]): Promise<Map<string, string>>;
}

export function createBlockLog(): BlockLog {
  const blocks: Blocks = new Map();
  const read = new Map<string, Follower>();

  /** `linked` collects the tips whose chains are known down to `floor`. */
  const readNode = async (
    node: Follower,
    oldest: number,
    floor: number,
    linked: Set<string>,
  ): Promise<void> => {
    const call = callOf({ url: node.url, timeoutMs: ANSWER_LIMIT_MS });
    const before = read.get(node.name);
    const reorgs = (await readReorgs(blocks, call, node, before)).filter(
      ({ forkHeight }) => forkHeight >= oldest,
    );

    if (reorgs.length > 0 || !linked.has(node.hash)) {
      const lowest = Math.min(floor, ...reorgs.map(({ forkHeight }) => forkHeight));
      if (!(await readChain(blocks, call, node, lowest))) return;
      linked.add(node.hash);
    }

    for (const reorg of reorgs) await readDropped(blocks, call, node, reorg, before?.hash ?? '');
    read.set(node.name, node);
  };

  return {
    blocks,
    async update(nodes) {
      const top = Math.max(0, ...nodes.map(({ height }) => height));
      const oldest = Math.max(0, top - KEPT_HEIGHTS);
      for (const { hash, height } of blocks.values()) if (height < oldest) blocks.delete(hash);

      // Every followed branch forks above the lowest final block. The chains must also join what was read earlier.
      const near = nodes.filter(({ height }) => height >= oldest);
      const wanted = near.map(({ finalHeight }) => finalHeight - CONTEXT_HEIGHTS);
      const floor = Math.max(
        oldest,
        Math.min(...wanted, ...Array.from(blocks.values(), ({ height }) => height)),
      );

      // One after another: most nodes then have nothing to add.
      const linked = new Set<string>();
      for (const node of near) {
        await readNode(node, oldest, floor, linked).catch((error: unknown) => {
          // A node that has just stopped is reported as such in the next round, which also reads what is missing.
          if (!(error instanceof WattmeshError)) throw error;
        });
      }

      const placed = near.filter(({ hash }) => linked.has(hash));
      for (const { hash, height } of placed)
        if (top - height >= LONG_BRANCH) blocks.get(hash)!.wasBehind = true;
      return new Map(placed.map(({ name, hash }) => [name, hash]));
    },
  };
}
