/** Chooses a write's window, and refuses one that a node which is behind can no longer keep. */

import { isProven } from '../../../chain/core/light/proven-state.ts';
import { windowOf } from '../../../chain/core/mempool.ts';
import { isUrgent } from '../../../chain/core/outbox/machine.ts';
import { openSteps, orderWindow } from '../../../chain/market/windows.ts';
import { kindOf } from '../../../chain/protocol/codec.ts';
import { isDecree } from '../../../chain/protocol/kinds.ts';
import type { TransactionBody, TransactionKind } from '../../../chain/protocol/types.ts';
import { adviseWait } from '../../../platform/time/waiting.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';
import { requireDiskSpace } from '../../access/disk-space.ts';
import { genesisOf, type NodeAccess, tipState } from '../../access/node-access.ts';
import { hasFellowMiners, reportSync } from '../../access/sync-report.ts';

/** The kinds that need no sync: a stalled chain needs them, and its next block has the old market clock. */
const REPAIRS: ReadonlySet<TransactionKind> = new Set(['authority', 'upgrade']);

/** Reads the node's wall clock, corrected to its peers' if it is so slow that it stops the sync. */
export function readOwnClockMs(access: NodeAccess): number {
  const ownMs = access.nowMs() + (access.dev?.clockSkewMs() ?? 0);
  const offset = access.clockOffset?.();
  const isSlow = offset?.state === 'wrong' && reportSync(access).cause === 'clock';
  return isSlow ? ownMs - offset.offsetMs : ownMs;
}

/** Whether the chain may be ahead of this node. A sole miner's tip is the chain's, whatever its peers do. */
function mayBeBehind(access: NodeAccess): boolean {
  return hasFellowMiners(access) && reportSync(access).state !== 'in-sync';
}

function createSyncError(access: NodeAccess, consequence: string): WattmeshError {
  const sync = reportSync(access);
  return new WattmeshError({
    code: 'NODE_NOT_IN_SYNC',
    message: `this node is not in sync (${sync.detail}), and ${consequence}`,
    remedy: `nothing was submitted; ${sync.remedy ?? adviseWait()}, and repeat it once "wattmesh status" shows the node in sync`,
    details: { sync },
  });
}

/** Checks that the node has a state, which a light node lacks until a full node answers. Throws NODE_NOT_IN_SYNC. */
export function requireState(access: NodeAccess): void {
  if (!isProven(tipState(access))) throw createSyncError(access, 'has received no state since its start');
}

/** Whether the tip is older than one of this node's final decrees, so that its next number is spent. */
function lacksOwnDecree({ core: { chain, outbox } }: NodeAccess): boolean {
  return (outbox?.list() ?? []).some(
    ({ status, block, transaction }) =>
      status === 'final' && block!.height > chain.tip().height && isDecree(kindOf(transaction.body)),
  );
}

/** Whether this node is not in sync, and its own clock has closed a transaction's window. */
export function hasMissedWindow(access: NodeAccess, body: TransactionBody): boolean {
  return readOwnClockMs(access) >= windowOf(access.core.chain.rules, body).untilMs && mayBeBehind(access);
}

/** Checks that the tip is recent enough to judge a transaction's window and number. Throws NODE_NOT_IN_SYNC. */
export function checkSync(access: NodeAccess, body: TransactionBody): void {
  const kind = kindOf(body);
  if (isUrgent({ body }) || REPAIRS.has(kind)) return;

  // A node that stores no blocks has a stale tip, even if its outbox still finds room.
  requireDiskSpace(access, 'nothing was submitted');

  if (hasMissedWindow(access, body)) {
    throw createSyncError(access, `by its clock step ${body.step} has closed`);
  }

  const { fromMs } = windowOf(access.core.chain.rules, body);
  const isBeyondTip = isDecree(kind)
    ? lacksOwnDecree(access)
    : fromMs > access.core.clockMs() + genesisOf(access).params.orderWindowMs;
  if (isBeyondTip && mayBeBehind(access))
    throw createSyncError(access, 'lacks the blocks to check this write');
}

/**
 * The steps that take orders, latest first. A node that is behind counts from its own clock once that has closed them all,
 * as far ahead as its mempool allows.
 */
export function listOpenSteps(access: NodeAccess, findStepWindow = orderWindow): number[] {
  const genesis = genesisOf(access);
  const listAt = (clockMs: number): number[] => {
    const { first, end } = openSteps(genesis, clockMs);
    const steps = Array.from({ length: end - first }, (_, index) => end - 1 - index);
    return steps.filter((step) => clockMs < findStepWindow(genesis, step).untilMs);
  };

  const tipMs = access.core.clockMs();
  const nowMs = readOwnClockMs(access);
  const steps = listAt(tipMs);
  if (steps.some((step) => nowMs < findStepWindow(genesis, step).untilMs) || !mayBeBehind(access))
    return steps;
  return listAt(Math.min(nowMs, tipMs + genesis.params.orderWindowMs));
}

/** The open step whose order window closes last, which gives a new transaction the most time to be included. */
export function lastOpenStep(access: NodeAccess): number {
  const [step] = listOpenSteps(access);
  if (step !== undefined) return step;

  throw new WattmeshError({
    code: 'TX_WINDOW_NOT_OPEN',
    message: 'the first order window has not opened',
    remedy: `${adviseWait()}, and retry; "wattmesh market step 0" shows when it opens`,
  });
}
