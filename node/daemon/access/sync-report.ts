/** The node's sync status in words. Readiness, warnings, `doctor`, the metrics and the dashboard all read it here. */
import type { SyncStatus } from '../../chain/core/sync-status.ts';
import { SET_CLOCK } from '../roles/clock/offset.ts';
import type { SyncReport } from '../rpc/schema/node.ts';
import type { NodeAccess } from './node-access.ts';

type SyncAccess = Pick<NodeAccess, 'core' | 'config' | 'store' | 'rejoinNote'>;
type SyncExplanation = Pick<SyncReport, 'state' | 'cause' | 'detail' | 'remedy'>;

const CHECKPOINT_REMEDY =
  'connect it to a node that keeps all blocks (p2p.seeds); or run wattmesh chain checkpoint on a node that you trust, and restart this one with wattmesh start --from-checkpoint HEIGHT:HASH';

/** A chain's only miner needs no peers, and neither does the view of a stopped testnet. */
export function hasFellowMiners({ core, config }: Pick<NodeAccess, 'core' | 'config'>): boolean {
  return !config.review && core.chain.miners(core.chain.tip()).some(({ member }) => member !== config.member);
}

function describeLag({ core: { chain }, store }: SyncAccess, { targetHeight }: SyncStatus): string {
  // A light node's tip moves only once it has the newest state.
  const { height } = store.isLight ? chain.bestHeader() : chain.tip();
  return targetHeight > height ? `at block ${height} of ${targetHeight}` : `at block ${height}`;
}

function explainStatus(access: SyncAccess, status: SyncStatus): SyncExplanation {
  const { state, cause, isBehind, gap } = status;
  const at = describeLag(access, status);
  const stuck = (why: string, remedy: string): SyncExplanation => ({
    state,
    cause,
    detail: `stuck ${at}: ${why}`,
    remedy,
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
  if (cause === 'no-peers')
    return stuck('no full node among the peers', 'check the internet connection and p2p.seeds');
  if (cause === 'silent-peers') {
    return stuck(
      'no full node among the peers answers',
      "check this computer's internet connection, and that its peers are running; it reconnects by itself",
    );
  }
  if (state === 'in-sync') return inSync;

  const detail = isBehind ? `catching up, ${at}` : `${at}, waiting for the first answer of a peer`;
  return { state, cause, detail, remedy: null };
}

export function reportSync(access: SyncAccess): SyncReport {
  const { chain, sync } = access.core;
  const status = sync.status();
  return {
    ...explainStatus(access, status),
    height: chain.tip().height,
    headerHeight: chain.bestHeader().height,
    targetHeight: status.targetHeight,
  };
}
