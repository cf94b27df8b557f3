/** Subscription events emitted when the tip changes. */

import type { Notice } from '../../chain/core/events.ts';
import { openSteps } from '../../chain/market/windows.ts';
import type { NodeAccess } from '../access/node-access.ts';
import { tipState } from '../access/node-access.ts';
import type { StepPhase } from '../rpc/schema/shared.ts';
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
  const phases = new Map<number, StepPhase>();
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

    for (const step of updatePhases(access, phases)) {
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

/** Updates `phases`, and returns the steps whose phase has changed, oldest first. */
function updatePhases(access: NodeAccess, phases: Map<number, StepPhase>): number[] {
  const { end } = openSteps(access.core.chain.rules.genesis, access.core.clockMs());
  const settled = tipState(access).market().nextToSettle;
  const first = Math.min(settled, ...phases.keys());

  const changed: number[] = [];
  for (let step = first; step < end; step++) {
    const phase = determinePhase(access, step);
    if (phases.get(step) !== phase) changed.push(step);
    if (phase === 'settled') phases.delete(step);
    else phases.set(step, phase);
  }

  return changed;
}
