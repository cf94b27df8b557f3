/** For tests only: the kit's paced clock, for daemons on folders that a test makes itself. */
import { afterAll } from 'vitest';
import { startPacer } from '../launcher/pacer.ts';
import { type Daemon, startDaemon } from './daemon.ts';
import { untilChain } from './until-chain.ts';

/** Chain time never passes the system's, so it starts this far behind. */
const HEAD_START_MS = 3_600_000;
/** The pacer does not see a miner's thread, which loses hashes if it waits for more than 600 ms of chain time. */
const MAX_RATE = 4;
const DEMO_SPACING_MS = 2000;

export interface PacedDaemons {
  /** The time for the genesis. */
  readonly startMs: number;
  startDaemon(dataDir: string): Promise<Daemon>;
  /** Runs the clock as fast as the daemons keep up, until the condition holds. */
  untilChain(...wait: Parameters<typeof untilChain>): Promise<void>;
  /** Runs the clock in real time, for a command that waits for blocks itself. */
  atRealSpeed<T>(work: () => Promise<T>): Promise<T>;
}

/**
 * Starts a paced clock for daemons; call it at the top of a test file. The clock stands between waits, so no window
 * closes while a command runs.
 */
export function paceDaemons(fullNodes: number): PacedDaemons {
  const startMs = Date.now() - HEAD_START_MS;
  const pacer = startPacer({
    startMs,
    steps: undefined,
    fullNodes,
    spacingMs: DEMO_SPACING_MS,
    hasFaults: () => false,
  });
  afterAll(pacer.stop);

  async function runClock<T>(maxRate: number, work: () => Promise<T>): Promise<T> {
    pacer.setMaxRate(maxRate);
    try {
      return await work();
    } finally {
      await pacer.stand();
    }
  }

  return {
    startMs,
    startDaemon: (dataDir) => startDaemon(dataDir, { pacer }),
    untilChain: (...wait) => runClock(MAX_RATE, () => untilChain(...wait)),
    atRealSpeed: (work) => runClock(1, work),
  };
}
