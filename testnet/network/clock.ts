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
  /** Default: as fast as the nodes keep up. */
  run(maxRate?: number): void;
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
    run: (maxRate = speed) => pacer.setMaxRate(Math.min(speed, maxRate)),
    stand: pacer.stand,
  };
}
