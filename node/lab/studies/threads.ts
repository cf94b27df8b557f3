/** Spreads the seeds of a study over this thread and workers. */

import { once } from 'node:events';
import { availableParallelism } from 'node:os';
import { Worker } from 'node:worker_threads';
import { measureMemoryBytes } from '../../platform/files/machine-memory.ts';
import { WattmeshError } from '../../platform/util/errors.ts';
import { locateProgram } from '../../platform/util/program-url.ts';
import { SEMI_SPACE_MB } from '../../platform/util/runtime-settings.ts';

export interface SeedThreads {
  /** Workers besides this thread. */
  readonly count: number;
  readonly workerUrl: URL;
}

/** A worker's reply. An error loses its class and code between threads, so its fields are sent. */
export type SeedReply<T> = { results: T } | { error: ConstructorParameters<typeof WattmeshError>[0] };

/** Each thread optimises the code again and holds a community of its own. */
const MIN_SEEDS_PER_THREAD = 3;
const MAX_THREADS = 4;

/** A thread takes about 300 MB for the default studies. The rest is left for larger ones and for other programs. */
const MEMORY_PER_THREAD_BYTES = 1e9;

const RESOURCE_LIMITS = { maxYoungGenerationSizeMb: 3 * SEMI_SPACE_MB.study };

export function planThreads(
  seeds: number,
  { cores, memoryBytes } = { cores: availableParallelism(), memoryBytes: measureMemoryBytes() },
): SeedThreads {
  const threads = Math.min(
    cores,
    MAX_THREADS,
    Math.floor(seeds / MIN_SEEDS_PER_THREAD),
    Math.floor(memoryBytes / MEMORY_PER_THREAD_BYTES),
  );
  return { count: Math.max(0, threads - 1), workerUrl: locateProgram('compare-worker') };
}

interface SeedWork<T> {
  readonly threads: SeedThreads | undefined;
  readonly workerData: unknown;
  readonly signal: AbortSignal;
  /** Always gets the first seed. */
  runHere(seed: string, signal: AbortSignal): Promise<T>;
  onSeed(seed: string): void;
}

/** Results and `onSeed` follow the order of the seeds. The first failure stops all threads. */
export async function mapSeeds<T>(seeds: readonly string[], work: SeedWork<T>): Promise<T[]> {
  const { threads, workerData } = work;
  const failure = new AbortController();
  const signal = AbortSignal.any([work.signal, failure.signal]);
  const results: T[] = [];
  let next = 0;
  let reported = 0;

  async function takeSeeds(run: SeedWork<T>['runHere']): Promise<void> {
    for (let i = next++; i < seeds.length; i = next++) {
      results[i] = await run(seeds[i]!, signal);
      while (reported in results) work.onSeed(seeds[reported++]!);
    }
  }

  async function runWorker(): Promise<void> {
    const worker = new Worker(threads!.workerUrl, {
      workerData,
      execArgv: [],
      resourceLimits: RESOURCE_LIMITS,
    });
    await takeSeeds(async (seed) => {
      worker.postMessage(seed);
      const [reply] = (await once(worker, 'message', { signal })) as [SeedReply<T>];
      if ('error' in reply) throw new WattmeshError(reply.error);
      return reply.results;
    }).finally(() => worker.terminate());
  }

  const runs = [takeSeeds(work.runHere), ...Array.from({ length: threads?.count ?? 0 }, runWorker)];
  await Promise.all(runs.map((run) => run.catch((error: unknown) => failure.abort(error))));

  signal.throwIfAborted();
  return results;
}
