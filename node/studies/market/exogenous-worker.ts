/** The thread in which the homes of a study live while the market of their first days is already held. */
import { parentPort, workerData } from 'node:worker_threads';
import { createHomes, type ExogenousOptions, type ExogenousSeries } from './exogenous-series.ts';

/** `exogenous` lies in memory that both threads see. */
export interface ExogenousThreadData {
  readonly options: ExogenousOptions;
  readonly exogenous: ExogenousSeries;
}

/** Each home lives through so many steps before the next one's turn. */
const STRIDE = 336;

const { options, exogenous } = workerData as ExogenousThreadData;
const draw = createHomes(options, exogenous);
for (let step = 0; step < options.steps; ) {
  step = Math.min(options.steps, step + STRIDE);
  draw(step);
  parentPort!.postMessage(step);
}
