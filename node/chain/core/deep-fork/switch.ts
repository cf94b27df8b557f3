/** The batch that makes an executed deep fork the stored main chain. */
import type { HeaderNode } from '../../consensus/header-chain.ts';
import type { StateStore } from '../../protocol/state-store.ts';
import { type Chain, listSideBranch } from '../chain.ts';
import type { AbandonedBranch, Now } from '../events.ts';
import type { Machine } from '../machine.ts';
import type { Mempool } from '../mempool.ts';
import { buildWitnessRecord } from '../persist.ts';
import { ownJustified } from './competing-branch.ts';

/** A block and the state after it. */
export interface Executed {
  readonly node: HeaderNode;
  readonly state: StateStore;
}

/**
 * Emits the batch that commits a deep fork as the main chain. The blocks from `fork` to `tip` must already be queued
 * for writing.
 */
export function switchBranch(
  machine: Machine,
  { fork, tip, restart }: { fork: HeaderNode; tip: HeaderNode; restart: Executed },
): void {
  const { chain } = machine;
  const final = chain.final();
  const { height, id } = restart.node;

  // A miner must retain every justified block that it has built on (ADR 14).
  const justifiesLess = chain.justifiedHeight(tip) < ownJustified(chain);

  machine.switchBatch = machine.nextBatch++;
  machine.effects.push({
    type: 'persist',
    batch: {
      batch: machine.switchBatch,
      blocks: [],
      snapshots: height === 0 ? [] : [{ height, id, state: restart.state.serialize() }],
      dropSnapshots: machine.snapshots.above(fork.height).map(({ height, id }) => ({ height, id })),
      commit: {
        tipId: tip.id,
        tipHeight: tip.height,
        finalHeight: final.height,
        finalId: final.id,
        snapshotHeight: height,
        baseHeight: chain.baseHeight(),
      },
      authored: null,
      forgetAuthored: [],
      abandoned: describeAbandonedBranch(machine, fork),
      ...buildWitnessRecord(
        chain,
        justifiesLess ? listSideBranch(chain, findLowestJustifier(chain), fork.height) : [],
      ),
    },
  });
}

export function describeAbandonedBranch(
  { chain, mempool, now }: { chain: Chain; mempool: Mempool; now: Now },
  fork: HeaderNode,
): AbandonedBranch {
  const { height, id } = chain.tip();
  const pending = mempool.list().map(({ transaction }) => transaction);
  const firstId = chain.mainChainAt(fork.height + 1)!.id;
  return { forkHeight: fork.height, tipHeight: height, tipId: id, firstId, atMs: now.wallMs, pending };
}

/** The witness, or else the first main-chain block that justifies as much as the tip. */
function findLowestJustifier(chain: Chain): HeaderNode {
  if (chain.witness() !== chain.tip()) return chain.witness();

  const justified = ownJustified(chain);
  let node = chain.mainChainAt(justified)!;
  while (chain.justifiedHeight(node) < justified) node = chain.mainChainAt(node.height + 1)!;
  return node;
}
