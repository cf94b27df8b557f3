/** Generates the exogenous series in a worker thread, ahead of the market, so that on two cores it adds no run time. */

import { Worker } from 'node:worker_threads';
import { stepsPerDay } from '../../../chain/market/windows.ts';
import { isMeasured } from '../../../home/household/model.ts';
import { locateProgram } from '../../../platform/util/program-url.ts';
import {
  createHomes,
  type ExogenousOptions,
  type ExogenousSeries,
  emptyExogenousSeries,
  STRIDE,
} from './exogenous-series.ts';
import type { ExogenousThreadData } from './exogenous-worker.ts';

export interface ExogenousThread extends Disposable {
  /** Starts generation. Load and PV, including the past, are 0 until `reached` resolves. Call once. */
  draw(options: ExogenousOptions): ExogenousSeries;
  /** Waits until the past and the `KEPT_DAYS` before `step` can be read; rethrows the worker's error. */
  reached(step: number): Promise<void>;
}

/** A study reads from a few steps back to three days ahead. Older steps are overwritten. */
const KEPT_DAYS = 5;

const shared = (length: number): Uint32Array =>
  new Uint32Array(new SharedArrayBuffer(length * Uint32Array.BYTES_PER_ELEMENT));

/** `workerUrl` is the worker's script; by default it is next to the caller's bundle. */
export function createExogenousThread(workerUrl = locateProgram('exogenous-worker')): ExogenousThread {
  let worker: Worker | null = null;
  let steps = 0;
  let drawn = 0;
  let requested = 0;
  let request = (untilStep: number): void => worker!.postMessage(untilStep);
  let failure: unknown = null;
  let wake = (): void => {};

  return {
    draw(options) {
      steps = options.steps;
      const heldSteps = Math.min(steps, KEPT_DAYS * stepsPerDay(options.genesis) + 2 * STRIDE);
      const exogenous = emptyExogenousSeries(options, shared, heldSteps);

      // A thread would need its own copy of the measured series.
      if (options.models.some(isMeasured)) {
        const draw = createHomes(options, exogenous);
        request = (untilStep) => {
          draw(untilStep);
          drawn = untilStep;
        };
        return exogenous;
      }

      worker = new Worker(workerUrl, {
        workerData: { options, exogenous } satisfies ExogenousThreadData,
        execArgv: [],
        resourceLimits: { maxYoungGenerationSizeMb: 4 },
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
      while (requested < Math.min(step + STRIDE, steps)) {
        requested = Math.min(steps, requested + STRIDE);
        request(requested);
      }

      while (drawn < Math.min(step, steps)) {
        if (failure !== null) throw failure;
        await new Promise<void>((resolve) => {
          wake = resolve;
        });
      }
    },
    [Symbol.dispose]: () => void worker?.terminate(),
  };
}
