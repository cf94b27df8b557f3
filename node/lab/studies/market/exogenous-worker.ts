/** The worker thread that simulates a study's homes while the market runs the earlier days. */
import { parentPort, workerData } from 'node:worker_threads';
import { createHomes, type ExogenousOptions, type ExogenousSeries } from './exogenous-series.ts';

/** The buffers of `exogenous` are in shared memory. */
export interface ExogenousThreadData {
  readonly options: ExogenousOptions;
  readonly exogenous: ExogenousSeries;
}

const { options, exogenous } = workerData as ExogenousThreadData;
const draw = createHomes(options, exogenous);
parentPort!.on('message', (untilStep: number) => {
  draw(untilStep);
  parentPort!.postMessage(untilStep);
});
