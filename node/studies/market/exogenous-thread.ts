/** Nature drawn in a thread of its own, ahead of the market: on two cores a long study waits for the market alone. */
import { Worker } from 'node:worker_threads';
import { type ExogenousOptions, type ExogenousSeries, emptyExogenousSeries } from './exogenous-series.ts';
import type { ExogenousThreadData } from './exogenous-worker.ts';

export interface ExogenousThread {
  /** Begins to draw; loads and PV are 0 until they are reached, those of the past too. Called once. */
  draw(options: ExogenousOptions): ExogenousSeries;
  /** Waits until the past and all steps before `step` are drawn; throws what stopped the thread. */
  reached(step: number): Promise<void>;
  close(): void;
}

const shared = (length: number): Uint32Array =>
  new Uint32Array(new SharedArrayBuffer(length * Uint32Array.BYTES_PER_ELEMENT));

/** `workerUrl`: the thread's program; by default it lies beside the caller's bundle. */
export function createExogenousThread(
  workerUrl = new URL('./exogenous-worker.mjs', import.meta.url),
): ExogenousThread {
  let worker: Worker | null = null;
  let steps = 0;
  let drawn = 0;
  let failure: unknown = null;
  let wake = (): void => {};
  return {
    draw(options) {
      const exogenous = emptyExogenousSeries(options, shared);
      steps = options.steps;
      worker = new Worker(workerUrl, {
        workerData: { options, exogenous } satisfies ExogenousThreadData,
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
      return exogenous;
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
