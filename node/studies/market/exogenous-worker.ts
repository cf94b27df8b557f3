/** The thread in which the homes of a study live while the market of their first days is already held. */
import { parentPort, workerData } from 'node:worker_threads';
import { createHomes, type ExogenousOptions, type ExogenousSeries } from './exogenous-series.ts';

/** `exogenous` lies in memory that both threads see. */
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
