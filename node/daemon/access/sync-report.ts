/** The node's sync status in words. Readiness, warnings, `doctor`, the metrics and the dashboard all read it here. */

import type { SyncStatus } from '../../chain/core/sync-status.ts';
import { isClockManual } from '../../platform/time/waiting.ts';
import { SET_CLOCK } from '../roles/clock/offset.ts';
import type { SyncReport } from '../rpc/schema/node.ts';
import type { NodeAccess } from './node-access.ts';
import { blameRefusal, findBlockingRefusal, type RefusalAccess } from './open-refusals.ts';
import { type BanAccess, explainBans } from './own-bans.ts';
import { adviseOnStranding, describeStranding, type StrandingAccess } from './stranding.ts';
import { describeProgress, isLongSync } from './sync-progress.ts';

type SyncAccess = Pick<NodeAccess, 'config' | 'store' | 'rejoinNote' | 'syncProgress'> &
  RefusalAccess &
  StrandingAccess &
  BanAccess;
type SyncExplanation = Pick<SyncReport, 'state' | 'cause' | 'detail' | 'remedy' | 'progress'>;

const CHECKPOINT_REMEDY =
  'connect it to a node that keeps all blocks (p2p.seeds); or run wattmesh chain checkpoint on a node that you trust, and restart this one with wattmesh start --from-checkpoint HEIGHT:HASH';

/**
 * A node that has blocks ignores a checkpoint while its peers can serve it, so its database has to go. Moving that by
 * hand would lose a miner's record of signatures.
 */
const SKIP_BLOCKS_REMEDY =
  'wait, or, unless this node does the billing, skip the older blocks and their statements: ' +
  'on a node that you trust, run wattmesh chain checkpoint; ' +
  'stop this node, run wattmesh data resync, and start it with --from-checkpoint HEIGHT:HASH; ' +
  'you then trust whoever gave you the checkpoint for the whole chain up to it';

/** A disagreement about the rules looks like one of these. */
const CONNECTION_CAUSES: readonly SyncReport['cause'][] = ['no-peers', 'silent-peers', 'no-progress'];

/** A chain's only miner needs no peers, and neither does the view of a stopped testnet. */
export function hasFellowMiners({ core, config }: Pick<NodeAccess, 'core' | 'config'>): boolean {
  return !config.review && core.chain.miners(core.chain.tip()).some(({ member }) => member !== config.member);
}

/** The tip of a light node, or of one that awaits a snapshot, moves only once it has a state. */
export function readSyncedHeight({ core: { chain }, config, store }: SyncAccess): number {
  const awaitsSnapshot = chain.tip().height === 0 && config.chain.start === 'snapshot';
  return (store.isLight || awaitsSnapshot ? chain.bestHeader() : chain.tip()).height;
}

function describeLag(access: SyncAccess, { targetHeight }: SyncStatus): string {
  const height = readSyncedHeight(access);
  return targetHeight > height ? `at block ${height} of ${targetHeight}` : `at block ${height}`;
}

function explainCatchingUp(access: SyncAccess, at: string): Omit<SyncExplanation, 'state' | 'cause'> {
  const progress = access.syncProgress?.();
  if (!progress) return { detail: `catching up, ${at}`, remedy: null };

  return {
    progress,
    detail: `catching up, ${at}: ${describeProgress(progress)}`,
    remedy: isLongSync(progress) ? SKIP_BLOCKS_REMEDY : null,
  };
}

function explainStatus(access: SyncAccess, status: SyncStatus): SyncExplanation {
  const { state, cause, isBehind, gap, stranding } = status;
  const at = describeLag(access, status);
  const stuck = (why: string, remedy: string): SyncExplanation => ({
    state,
    cause,
    detail: `stuck ${at}: ${why}`,
    remedy,
  });
  // A miner without peers still extends its own branch.
  const cutOff = (why: string, remedy: string): SyncExplanation => ({
    ...stuck(why, remedy),
    detail: `cut off ${at}: ${why}`,
  });
  const inSync: SyncExplanation = { state: 'in-sync', cause: null, detail: `in sync ${at}`, remedy: null };

  const diskFull = access.store.waiting();
  if (diskFull !== null && isBehind)
    return { ...stuck('the disk is full', diskFull.remedy), state: 'stuck', cause: 'disk-full' };

  if (cause === 'safe-mode') {
    return stuck(
      `safe mode: ${access.core.chain.safeMode()}`,
      'see "Safe mode" in docs/guides/troubleshooting.md',
    );
  }
  if (stranding !== undefined) {
    return stuck(describeStranding(access, stranding), adviseOnStranding(access, stranding));
  }
  if (gap !== null) {
    const why = `its peers have pruned the blocks that it needs (it lacks block ${gap.neededHeight}, and their oldest is ${gap.offeredHeight})`;
    return stuck(why, access.rejoinNote?.() ?? CHECKPOINT_REMEDY);
  }
  if (cause === 'clock') {
    return stuck(
      "its peers' newer blocks are dated ahead of this computer's clock",
      `compare this computer's time with its peers'; where it is wrong, ${SET_CLOCK}`,
    );
  }
  if (cause === 'no-progress') {
    return stuck(
      'its peers have a longer chain, but no blocks arrive',
      "check this computer's internet connection, which must carry at least 8 kbit/s, and run wattmesh doctor on the peers",
    );
  }

  if (!isBehind && !hasFellowMiners(access)) return inSync;
  if (cause === 'no-peers') {
    const bans = explainBans(access);
    return bans === undefined
      ? cutOff('no full node among the peers', 'check the internet connection and p2p.seeds')
      : cutOff(bans.detail, bans.remedy);
  }
  if (cause === 'silent-peers') {
    return cutOff(
      'no full node among the peers answers',
      "check this computer's internet connection, and that its peers are running; it reconnects by itself",
    );
  }
  if (state === 'in-sync') return inSync;

  if (isBehind) return { state, cause, ...explainCatchingUp(access, at) };
  return { state, cause, detail: `${at}, waiting for the first answer of a peer`, remedy: null };
}

export function reportSync(access: SyncAccess): SyncReport {
  const { chain, sync } = access.core;
  const status = sync.status();
  const explanation = explainStatus(access, status);

  // Synchronising needs the chain's timers.
  const needsTime = explanation.state === 'catching-up' && isClockManual();
  const refused = CONNECTION_CAUSES.includes(explanation.cause) ? findBlockingRefusal(access) : undefined;
  return {
    ...explanation,
    ...(needsTime && { remedy: 'advance the clock: wattmesh testnet advance --blocks 1' }),
    ...(refused && { remedy: blameRefusal(refused.height) }),
    height: chain.tip().height,
    headerHeight: chain.bestHeader().height,
    targetHeight: status.targetHeight,
  };
}
