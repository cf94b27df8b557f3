/** A testnet's clock, as its owner sees it: paced, or the system's. */
import { existsSync } from 'node:fs';
import { readProcessState } from '../../node/daemon/testnet-support/survey.ts';
import { presetOf } from '../../node/inputs/community/configured.ts';
import { type Pacer, startPacer } from '../launcher/pacer.ts';
import { faultsPath, type Testnet } from '../launcher/state.ts';

export interface Pacing {
  /** The highest rate. */
  speed: number;
  /** Agents and meters stop after this many steps; default: never. */
  steps?: number | undefined;
  /** Default: the genesis time. */
  startMs?: number | undefined;
}

/** Under real time, `run` and `stand` do nothing. */
export interface TestnetClock {
  readonly pacer: Pacer | undefined;
  nowMs(): number;
  /** By default as fast as the nodes keep up. Until the next call, no block is mined above `lastHeight`. */
  run(maxRate?: number, lastHeight?: number): void;
  stand(): Promise<void>;
}

export function startClock({ dir, manifest }: Testnet, pacing: Pacing | null): TestnetClock {
  if (pacing === null) return { pacer: undefined, nowMs: Date.now, run: () => {}, stand: async () => {} };

  const { speed, steps, startMs = manifest.timeMs } = pacing;
  const pacer = startPacer({
    startMs,
    steps,
    fullNodes: manifest.nodes.filter(({ roles }) => !roles.includes('light')).length,
    spacingMs: presetOf(manifest).params.spacingMs,
    hasFaults: () => existsSync(faultsPath(dir)),
    isPaused: (pid) => readProcessState(pid) === 'paused',
  });

  return {
    pacer,
    nowMs: pacer.nowMs,
    run(maxRate = speed, lastHeight = undefined) {
      pacer.setLastHeight(lastHeight);
      pacer.setMaxRate(Math.min(speed, maxRate));
    },
    stand() {
      // A miner that lags could still find a block after the clock has stopped.
      pacer.setLastHeight(0);
      return pacer.stand();
    },
  };
}
