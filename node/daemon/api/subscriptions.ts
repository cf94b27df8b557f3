/** Subscription events emitted when the tip changes. */

import { digestReceipts } from '../../chain/accounting/digest.ts';
import type { Notice } from '../../chain/core/events.ts';
import { openSteps } from '../../chain/market/windows.ts';
import { type NodeAccess, tipState } from '../access/node-access.ts';
import type { RpcServer } from '../rpc/server.ts';
import type { ReorgRecord } from '../store/chain/reorg-record.ts';
import { readSummary } from './blocks.ts';
import { findFirstListedStep } from './history/step-blocks.ts';
import { queriesOf } from './queries.ts';
import { describeReorganisation } from './reorgs.ts';
import { determinePhase, readStepState } from './steps.ts';

export interface Events {
  /** Notifies subscribers of new blocks, changed steps and reorganisations, in order. */
  onTip(notice: Extract<Notice, { type: 'tip' }>): void;
}

export function createEvents(
  access: NodeAccess,
  server: Pick<RpcServer, 'emit' | 'stats'>,
  onError: (error: unknown) => void,
): Events {
  // The first block may already settle the oldest open step.
  const stages = new Map<number, string>([[tipState(access).market().nextToSettle, 'unknown']]);
  let queue: Promise<void> = Promise.resolve();
  // Event data is read from disk, so skip it without clients; it would slow down syncing.
  const hasClients = () => server.stats().clients > 0;

  const announce = async (
    notice: Extract<Notice, { type: 'tip' }>,
    reorg: ReorgRecord | undefined,
  ): Promise<void> => {
    if (reorg !== undefined) server.emit('reorg', describeReorganisation(reorg));

    for (const { node } of notice.connected) {
      if (!hasClients()) break;
      server.emit('newBlock', await readSummary(queriesOf(access), node));
    }

    const replaced = hasClients() ? await listReplacedSteps(access, notice) : [];
    const changed = new Set([...replaced, ...updateStages(access, stages)]);
    for (const step of [...changed].sort((a, b) => a - b)) {
      if (hasClients() && step >= (await findFirstListedStep(access)))
        server.emit('newStep', await readStepState(access, step));
    }
  };

  return {
    onTip(notice) {
      // Read at once: another reorganisation may come before this one's turn.
      const reorg = notice.disconnected.length > 0 ? access.reorgs()[0] : undefined;
      queue = queue.then(() => announce(notice, reorg)).catch(onError);
    },
  };
}

/** The steps that either branch of a reorganisation cleared or settled. Their results can change within one phase. */
async function listReplacedSteps(
  access: NodeAccess,
  { connected, disconnected }: Extract<Notice, { type: 'tip' }>,
): Promise<number[]> {
  if (disconnected.length === 0) return [];

  const steps: number[] = [];
  for (const { node } of [...disconnected, ...connected]) {
    const found = await queriesOf(access).walk.find(node);
    if (found !== null) steps.push(...digestReceipts(found.receipts).steps.keys());
  }
  return steps;
}

/** Notes how far each unsettled step has come, and returns the steps for which that has changed. */
function updateStages(access: NodeAccess, stages: Map<number, string>): number[] {
  const { end } = openSteps(access.core.chain.rules.genesis, access.core.clockMs());
  const { nextToClear, nextToSettle } = tipState(access).market();
  const first = Math.min(nextToSettle, ...stages.keys());
  const last = Math.max(end - 1, ...stages.keys());

  const changed: number[] = [];
  for (let step = first; step <= last; step++) {
    const phase = determinePhase(access, step);
    const stage = step < nextToClear ? `${phase}, cleared` : phase;
    if (stages.get(step) !== stage) changed.push(step);
    if (phase === 'settled') stages.delete(step);
    else stages.set(step, stage);
  }

  return changed;
}
