import type { Miner } from './miner.ts';

/** Starts the worker thread with the first job: most members never become miners. */
export function onStandby(miner: Miner, onFailure: (error: unknown) => void): Miner {
  let phase: 'idle' | 'started' | 'stopped' = 'idle';
  return {
    ...miner,
    start: async () => {},
    stop() {
      phase = 'stopped';
      return miner.stop();
    },
    mine(job) {
      miner.mine(job);
      if (phase !== 'idle') return;
      phase = 'started';
      miner.start().catch((error) => {
        // Stopping rejects a start that is still in progress.
        if (phase !== 'stopped') onFailure(error);
      });
    },
  };
}
