/** `dist/compare-worker.mjs`: runs all schemes on the seed in each message. */

import '../../../platform/util/polyfill.ts';
import { parentPort, workerData } from 'node:worker_threads';
import { installHasher } from '../../../platform/crypto/hasher.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';
import { type CompareChoice, compareSeed } from './run.ts';
import type { SeedReply } from './threads.ts';

async function answer(seed: string): Promise<SeedReply<unknown>> {
  try {
    const { results } = await compareSeed(workerData as CompareChoice, seed, new AbortController().signal);
    return { results };
  } catch (error) {
    if (!(error instanceof WattmeshError)) throw error;

    const { code, message, remedy, details } = error;
    return { error: { code, message, remedy, details } };
  }
}

await installHasher();
parentPort!.on('message', async (seed: string) => parentPort!.postMessage(await answer(seed)));
