/** Applies `chain.keepBlocks` to a light node, after storing its member's statement for the steps that it loses. */

import type { HeaderNode } from '../../../chain/consensus/header-chain.ts';
import { isProven } from '../../../chain/core/light/proven-state.ts';
import { computePruningStride } from '../../../chain/core/snapshots.ts';
import { stepAt } from '../../../chain/market/windows.ts';
import { equalBytes } from '../../../platform/util/bytes.ts';
import { genesisOf } from '../../access/node-access.ts';
import { concernsBilling } from '../../store/chain/index/terms.ts';
import { firstUnopenedStep } from '../history/base.ts';
import { blockAt, clockOf } from '../history/branch.ts';
import { narrowToMember, readOutcomes } from '../history/outcomes.ts';
import { TOTALS_INTERVAL } from '../history/running-totals.ts';
import { readEntries } from '../history/statement-entries.ts';
import type { View } from '../history/view.ts';
import type { Queries } from '../queries.ts';
import { type KeptStep, splitBalance, writeKeptSteps } from './kept-steps.ts';
import { describeReading } from './statement-rows.ts';
import { labelSimulated } from './statement-simulated.ts';

const STEPS_PER_BATCH = 256;

/** Chooses the highest block up to which the node can prune; null if the base stays. */
async function chooseBase({ access }: Queries, view: View, keepBlocks: number): Promise<HeaderNode | null> {
  const { chain } = access.core;
  const stride = computePruningStride(keepBlocks);
  const finalHeight = Math.min(view.tip.height, chain.finalOnDisk().height);
  const limit = Math.min(view.tip.height - keepBlocks, finalHeight);

  for (let height = limit - (limit % stride); height > view.base.node.height; height -= stride) {
    // Steps that were open at the base cannot be summed without it, so final stored totals must cover them.
    const { nextToSettle } = await view.totals(finalHeight - (finalHeight % TOTALS_INTERVAL));
    const node = blockAt(chain, view.tip, height);
    if (firstUnopenedStep(access, node) <= nextToSettle) return node;
  }
  return null;
}

async function collectSteps(
  queries: Queries,
  view: View,
  { member, fromStep, untilStep }: Record<'member' | 'fromStep' | 'untilStep', number>,
): Promise<KeptStep[]> {
  const { access } = queries;
  const steps = new Map<number, KeptStep>();
  for (let step = fromStep; step < untilStep; step++) {
    steps.set(step, { step, openingNanoEur: 0n, posted: [], readings: [], settled: [], actions: [] });
  }

  const start = await view.boundary(fromStep);
  const end = await view.boundary(untilStep);
  for await (const node of view.blocks('results', start.startHeight, end.endHeight)) {
    const { linesOf, receipts } = await readEntries(queries, node, await view.policies(node));
    const pruned = { height: node.height, idHex: node.idHex };
    for (const line of linesOf(member)) steps.get(line.step)?.posted.push({ node: pruned, line });

    const own = receipts.settlements.filter((line) => line.member === member);
    const { readings } = await labelSimulated(
      access,
      member,
      own.map((line) => describeReading(queries, node, line)),
    );

    for (const reading of readings) steps.get(reading.step)?.readings.push(reading);
    for (const outcome of narrowToMember(await readOutcomes(queries, node, view.policies), member)) {
      steps.get(outcome.step)?.settled.push(outcome);
    }

    const current = steps.get(Math.max(0, stepAt(genesisOf(access), clockOf(node))));
    for (const action of receipts.actions) {
      if (action.member !== member || action.posting !== undefined || !concernsBilling(action)) continue;
      current?.actions.push({ kind: action.kind, member, fromStep: action.fromStep });
    }
  }

  let balance = (await splitBalance(queries, view, member, fromStep)).earlier;
  for (const kept of steps.values()) {
    kept.openingNanoEur = balance;
    for (const { line } of kept.posted) balance += line.amountNanoEur;
  }

  return [...steps.values()];
}

/** Finds the node's member by its key, or else in its settings; null if it has no account yet. */
function findOwnMember({ access: { config, signer } }: Queries, { state }: View): number | null {
  for (let member = 0; signer !== null && member < state.memberCount(); member++) {
    if (equalBytes(state.member(member).key, signer.publicKey)) return member;
  }
  return config.member;
}

/**
 * Stores the statement of a light node's old blocks, then deletes them. If storing fails, it throws and deletes
 * nothing. It does nothing on a full node.
 */
export async function pruneLightNode(queries: Queries, view: View): Promise<void> {
  const { access } = queries;
  const { store, config, core } = access;
  if (store.pruneFacts === undefined || config.chain.keepBlocks === null || !isProven(view.state)) return;

  const base = await chooseBase(queries, view, config.chain.keepBlocks);
  if (base === null) return;

  const member = findOwnMember(queries, view);
  const endStep = firstUnopenedStep(access, base);
  for (
    let fromStep = view.base.firstStep;
    member !== null && fromStep < endStep;
    fromStep += STEPS_PER_BATCH
  ) {
    const untilStep = Math.min(endStep, fromStep + STEPS_PER_BATCH);
    const steps = await collectSteps(queries, view, { member, fromStep, untilStep });
    await writeKeptSteps(queries, member, steps);
  }

  core.chain.raiseBase(base.height);
  await store.pruneFacts(base.height);
}
