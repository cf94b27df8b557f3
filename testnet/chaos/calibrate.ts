/** Measures the machine's current speed: timings from an overloaded machine are meaningless. */
import { closeSync, fsyncSync, openSync, rmSync, writeFileSync } from 'node:fs';
import { availableParallelism, loadavg } from 'node:os';
import { join } from 'node:path';
import { monitorEventLoopDelay } from 'node:perf_hooks';
import { nearestRankQuantile } from '../../node/platform/util/statistics.ts';

export interface Calibration {
  /** Measured over 50 synced 4 KiB writes in the testnet's folder. */
  diskSyncP99Ms: number;
  /** Timer lag of this process while the scenario ran. */
  timerLagP99Ms: number;
  /** The machine's one-minute load average per core. */
  loadPerCore: number;
  /** The machine was fast enough for timings to count. */
  sane: boolean;
}

const TIMER_MS = 10;
const SYNCS = 50;
const BYTES = 4096;
/** Above these limits, a timing target measures the machine rather than the nodes. */
const MAX_DISK_SYNC_MS = 250;
const MAX_TIMER_LAG_MS = 250;
const MAX_LOAD_PER_CORE = 4;

/** The `q` quantile by nearest rank; 0 for an empty list. */
export function quantile(values: readonly number[], q: number): number {
  return values.length === 0 ? 0 : nearestRankQuantile(values, q);
}

function measureSyncP99Ms(dir: string): number {
  const path = join(dir, 'calibration.tmp');
  const file = openSync(path, 'w');
  const block = Buffer.alloc(BYTES, 1);

  const times: number[] = [];
  try {
    for (let i = 0; i < SYNCS; i++) {
      const startMs = performance.now();
      writeFileSync(file, block);
      fsyncSync(file);
      times.push(performance.now() - startMs);
    }
  } finally {
    closeSync(file);
    rmSync(path, { force: true });
  }

  return quantile(times, 0.99);
}

/** Measures until the returned function is called. */
export function startCalibration(dir: string): () => Calibration {
  const lag = monitorEventLoopDelay({ resolution: TIMER_MS });
  lag.enable();

  return () => {
    lag.disable();
    // The histogram holds whole delays, which include the timer's own period.
    const timerLagP99Ms = Math.max(0, lag.percentile(99) / 1e6 - TIMER_MS);
    const diskMs = measureSyncP99Ms(dir);
    const loadPerCore = loadavg()[0]! / availableParallelism();

    return {
      diskSyncP99Ms: Math.round(diskMs * 10) / 10,
      timerLagP99Ms: Math.round(timerLagP99Ms * 10) / 10,
      loadPerCore: Math.round(loadPerCore * 10) / 10,
      sane:
        diskMs <= MAX_DISK_SYNC_MS && timerLagP99Ms <= MAX_TIMER_LAG_MS && loadPerCore <= MAX_LOAD_PER_CORE,
    };
  };
}
