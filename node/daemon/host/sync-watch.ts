/** Samples the progress of a sync, and tells the operator of one that takes long. */

import { markBug } from '../../platform/util/bugs.ts';
import { genesisOf, type NodeAccess } from '../access/node-access.ts';
import { createProgressMeter, type ProgressMeter } from '../access/sync-progress.ts';
import { readSyncedHeight, reportSync } from '../access/sync-report.ts';
import type { SyncProgress, SyncReport } from '../rpc/schema/node.ts';
import type { Assembly } from './assembly.ts';

const SAMPLE_MS = 2500;
const REPEAT_MS = 30_000;

/** Says nothing of a sync that ends before its speed is known, and gives each remedy once. */
function createAnnouncer(say: (message: string) => void): (report: SyncReport) => void {
  let saidMs: number | null = null;
  let saidRemedy: string | null = null;

  return ({ state, detail, remedy, progress }) => {
    const nowMs = performance.now();
    const isOver = state === 'in-sync';
    const hasEstimate = typeof progress?.remainingMs === 'number';
    const isDue = saidMs === null ? hasEstimate : isOver || nowMs - saidMs >= REPEAT_MS;
    if (!isDue) return;

    say(detail);
    saidMs = isOver ? null : nowMs;
    if (remedy === null || remedy === saidRemedy) return;

    say(remedy);
    saidRemedy = remedy;
  };
}

/** Returns a function that gives the latest progress; null unless the node is catching up. */
export function watchSync(
  { log, options, teardown }: Assembly,
  access: NodeAccess,
): () => SyncProgress | null {
  const { spacingMs } = genesisOf(access).params;
  let startHeight = readSyncedHeight(access);
  let meter: ProgressMeter | null = null;
  let progress: SyncProgress | null = null;

  const announce = createAnnouncer((message) => {
    log.info(message);
    options.onWaiting?.(`${access.config.name}: ${message}`);
  });

  const sample = (): void => {
    const { state, targetHeight } = reportSync(access);
    const height = readSyncedHeight(access);
    progress = null;

    if (state === 'in-sync') {
      startHeight = height;
      meter = null;
    } else if (state === 'stuck') {
      meter?.pause();
    } else {
      meter ??= createProgressMeter(startHeight, spacingMs);
      progress = meter.measure({ atMs: performance.now(), height, targetHeight });
    }

    announce(reportSync(access));
  };

  const timer = setInterval(() => {
    try {
      sample();
    } catch (err) {
      log.error(markBug(err), 'cannot measure the sync');
    }
  }, SAMPLE_MS).unref();

  teardown.add('sync watch', () => clearInterval(timer));
  return () => progress;
}
