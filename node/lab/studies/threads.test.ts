import { expect, it } from 'vitest';
import { mapSeeds, planThreads } from './threads.ts';

const WORKER = `import { parentPort, workerData } from 'node:worker_threads';
parentPort.on('message', (seed) => {
  if (seed === 'crash') throw new Error('crashed');
  const error = { code: 'USAGE', message: 'bad seed', remedy: 'none' };
  parentPort.postMessage(seed === 'bad' ? { error } : { results: workerData + seed });
});`;

function run(seeds: string[], onSeed = (_: string) => {}, signal = new AbortController().signal) {
  const threads = { count: 1, workerUrl: new URL(`data:text/javascript,${encodeURIComponent(WORKER)}`) };
  return mapSeeds(seeds, { threads, workerData: 'worker ', signal, onSeed, runHere: async (seed) => seed });
}

it('keeps the order of the seeds, although the worker finishes last', async () => {
  const reported: string[] = [];
  expect(await run(['1', '2', '3'], (seed) => reported.push(seed))).toEqual(['1', 'worker 2', '3']);
  expect(reported).toEqual(['1', '2', '3']);
});

it("throws a worker's error with its code, its crash, or the reason for an interruption", async () => {
  await expect(run(['1', 'bad'])).rejects.toMatchObject({ name: 'WattmeshError', code: 'USAGE' });
  await expect(run(['1', 'crash'])).rejects.toThrow('crashed');

  const controller = new AbortController();
  await expect(run(['1', '2'], () => controller.abort('stop'), controller.signal)).rejects.toBe('stop');
});

it.each([
  [30, 16, 32e9, 3],
  [30, 2, 32e9, 1],
  [5, 16, 32e9, 0],
  [30, 16, 2.1e9, 1],
  [30, 16, 0.5e9, 0],
])('gives %i seeds on %i cores with %i bytes %i workers', (seeds, cores, memoryBytes, workers) => {
  expect(planThreads(seeds, { cores, memoryBytes }).count).toBe(workers);
});
