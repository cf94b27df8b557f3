/** Connects a policy to the regulator's node, real or simulated. */

import type { HeaderNode } from '../../../chain/consensus/header-chain.ts';
import type { Chain } from '../../../chain/core/chain.ts';
import { MAX_REORG_DEPTH } from '../../../chain/core/limits.ts';
import { findAnnounceableSteps } from '../../../chain/market/incentives.ts';
import { kindOf } from '../../../chain/protocol/codec.ts';
import type { RegulatorAction } from '../../../chain/protocol/receipts.ts';
import type { TransactionBody } from '../../../chain/protocol/types.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';
import { type NodeAccess, tipState } from '../../access/node-access.ts';
import type { Regulator } from '../../roles/policy/regulator.ts';
import { tipAuthorities } from '../authorities.ts';
import { readBlock } from '../blocks.ts';
import { blockAt, blocksFrom, findFirstHeightAt } from '../history/branch.ts';
import { createReceiptWalk, type ReceiptWalk } from '../receipt-walk.ts';
import { storeWrite } from '../submit.ts';
import { explainRefusal } from '../writes/refusals.ts';
import { signBody } from '../writes/signing.ts';
import { hasMissedWindow } from '../writes/windows.ts';
import { listWaitingDecrees } from './decree-queue.ts';
import { requireRegulatorKey } from './decrees.ts';

/** Returns a reader of the actions above a height. It reads each block once, however long finality is stalled. */
function trackActions(chain: Chain, walk: ReceiptWalk) {
  /** Ascending: the blocks with actions, and those that a reorganisation can still replace. */
  let read: { node: HeaderNode; actions: readonly RegulatorAction[] }[] = [];
  // Only actions decreed by this process matter, and they cannot end up in a deeper block.
  const startHeight = chain.tip().height - MAX_REORG_DEPTH;

  return async (aboveHeight: number, tip: HeaderNode): Promise<RegulatorAction[]> => {
    const isOnBranch = ({ height, idHex }: HeaderNode) =>
      height <= tip.height && blockAt(chain, tip, height).idHex === idHex;
    read = read.filter(({ node }) => node.height > aboveHeight);
    while (read.length > 0 && !isOnBranch(read.at(-1)!.node)) read.pop();

    const readHeight = read.at(-1)?.node.height ?? Math.max(aboveHeight, startHeight);
    for (const node of blocksFrom(chain, readHeight + 1, tip)) {
      read.push({ node, actions: (await walk.receipts(node)).receipts.actions });
    }

    read = read.filter(
      ({ node, actions }) => actions.length > 0 || node.height >= tip.height - MAX_REORG_DEPTH,
    );
    return read.flatMap(({ actions }) => actions);
  };
}

/** The highest of a block and its ancestors that lies on a tip's branch. */
function rewindToBranch(chain: Chain, node: HeaderNode, tip: HeaderNode): HeaderNode {
  let common = node;
  while (common.height > tip.height || blockAt(chain, tip, common.height).idHex !== common.idHex)
    common = common.parent!;
  return common;
}

/** Passes each announcement on a tip's branch to `note`, starting with the oldest that can affect a future step. */
function trackAnnouncements(access: NodeAccess, note: (body: TransactionBody) => void) {
  const { chain } = access.core;
  const { genesis } = chain.rules;
  let read: HeaderNode | null = null;

  return async (tip: HeaderNode): Promise<void> => {
    if (read === null) {
      const clockMs = access.core.clockMs();
      const { first, end } = findAnnounceableSteps(genesis, clockMs);
      const sinceMs = clockMs - (end - first + 1) * genesis.params.stepMs;
      read = blockAt(chain, tip, findFirstHeightAt(chain, sinceMs, tip) - 1);
    }

    read = rewindToBranch(chain, read, tip);
    for (const node of blocksFrom(chain, Math.max(read.height, chain.baseHeight()) + 1, tip)) {
      for (const { body } of (await readBlock(access, node)).transactions)
        if (kindOf(body) === 'announce') note(body);
      read = node;
    }
  };
}

/**
 * Returns a function to call after new blocks, one call at a time. It feeds blocks to the policy, then signs and
 * submits its transactions. If it throws, the next call retries. Throws REGULATOR_KEY_*, POLICY_UNSUPPORTED.
 */
export function followChain(access: NodeAccess, regulator: Regulator): () => Promise<void> {
  const { chain } = access.core;
  const { signer } = requireRegulatorKey(access);
  if (tipAuthorities(access).regulatorThreshold > 1 || access.config.roles.includes('light')) {
    throw new WattmeshError({
      code: 'POLICY_UNSUPPORTED',
      message: 'a policy file needs a full node whose regulator key can sign alone',
      remedy: 'remove "policyFile" from node.json',
    });
  }

  const walk = createReceiptWalk(chain, access.store);
  let observedHeight = chain.final().height;
  // A founded community's members must not be punished for a block that may still be dropped.
  const observeTip = chain.rules.genesis.membersOnly ? undefined : regulator.observeTip;
  let observedTip = chain.final();
  const startHeight = chain.tip().height;

  const actionsAbove = trackActions(chain, walk);
  const readAnnouncements =
    regulator.noteAnnouncement && trackAnnouncements(access, regulator.noteAnnouncement);

  return async () => {
    const tip = chain.tip();
    const final = chain.final();
    if (observeTip !== undefined) {
      observedTip = rewindToBranch(chain, observedTip, tip);
      for (const node of blocksFrom(chain, Math.max(observedTip.height, chain.baseHeight()) + 1, tip)) {
        const block = { id: node.id, height: node.height, isReplayed: node.height <= startHeight };
        observeTip((await walk.receipts(node)).receipts, tipState(access), block, access.core.clockMs());
        observedTip = node;
      }
    }

    for (const node of blocksFrom(chain, Math.max(observedHeight, chain.baseHeight()) + 1, final)) {
      const { receipts } = await walk.receipts(node);
      regulator.observe(receipts, tipState(access), node.id, access.core.clockMs());
      observedHeight = node.height;
    }

    const unconfirmed = await actionsAbove(Math.max(final.height, chain.baseHeight()), tip);
    await readAnnouncements?.(tip);
    // The tip moved during the reads; the call for the new tip issues the decrees.
    if (chain.tip() !== tip) return;

    // One batch at a time keeps the sequence numbers free of gaps. Decrees queued behind an expired one need its number
    // to be reused.
    const taken = new Set(listWaitingDecrees(access).map(({ sequence }) => sequence));
    if (taken.has(tipState(access).market().adminSequence)) return;

    for (const body of regulator.decrees(tipState(access), access.core.clockMs(), unconfirmed)) {
      // A later tip issues it again.
      if (taken.has(body.sequence) || hasMissedWindow(access, body)) return;
      await storeWrite(access, signBody(access, signer, body), { explain: explainRefusal });
    }
  };
}
