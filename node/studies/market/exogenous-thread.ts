/** Nature drawn in a thread of its own, ahead of the market: on two cores a long study waits for the market alone. */
import { Worker } from 'node:worker_threads';
import { emptyNature, type Nature, type NatureOptions } from './exogenous-series.ts';
import type { NatureThreadData } from './exogenous-worker.ts';

export interface NatureThread {
  /** Begins to draw; loads and PV are 0 until they are reached, those of the past too. Called once. */
  draw(options: NatureOptions): Nature;
  /** Waits until the past and all steps before `step` are drawn; throws what stopped the thread. */
  reached(step: number): Promise<void>;
  close(): void;
}

const shared = (length: number): Uint32Array =>
  new Uint32Array(new SharedArrayBuffer(length * Uint32Array.BYTES_PER_ELEMENT));

/** `workerUrl`: the thread's program; by default it lies beside the caller's bundle. */
export function createNatureThread(
  workerUrl = new URL('./exogenous-worker.mjs', import.meta.url),
): NatureThread {
  let worker: Worker | null = null;
  let steps = 0;
  let drawn = 0;
  let failure: unknown = null;
  let wake = (): void => {};
  return {
    draw(options) {
      const nature = emptyNature(options, shared);
      steps = options.steps;
      worker = new Worker(workerUrl, {
        workerData: { options, nature } satisfies NatureThreadData,
        execArgv: [],
      });
      worker.on('message', (step: number) => {
        drawn = step;
        wake();
      });
      worker.on('error', (error) => {
        failure = error;
        wake();
      });
      return nature;
    },
    async reached(step) {
      while (drawn < Math.min(step, steps)) {
        if (failure !== null) throw failure;
        await new Promise<void>((resolve) => {
          wake = resolve;
        });
      }
    },
    close: () => void worker?.terminate(),
  };
}
