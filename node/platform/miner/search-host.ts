/** Runs the search loop on the chain clock: in a worker thread or, in a paced testnet, on the main thread. */
import { setImmediate as nextTurn } from 'node:timers/promises';
import { chainClock } from '../time/clock.ts';
import { reportHashLag } from '../time/launcher-link.ts';
import type { FromWorker, ToWorker, WorkerSettings } from './messages.ts';
import { createMiningLoop } from './mining-loop.ts';
import { loadBatchHasher } from './native-hash.ts';
import { createSearcher } from './search.ts';
import type { Supervisor, SupervisorOptions } from './supervisor.ts';
import { createTokenBucket } from './token-bucket.ts';

/**
 * Chain ms of allowance that a paced miner makes up for while it has a job. Its node's other work delays the search, and
 * the pacer slows the clock long before this much is owed.
 */
const PACED_BACKLOG_MS = 8000;

interface Search {
  readonly ready: FromWorker;
  take(order: ToWorker): void;
}

export async function startSearch(
  settings: WorkerSettings,
  send: (message: FromWorker) => void,
): Promise<Search> {
  const counter = new BigUint64Array(settings.counter);
  const now = chainClock.monoMs;
  const hasher = await loadBatchHasher(settings.hasher ?? undefined);

  const backlogMs = chainClock.pace() === null ? 0 : PACED_BACKLOG_MS;
  const bucket = createTokenBucket(settings.hashesPerSecond, now(), settings.sliceMs, backlogMs);
  const loop = createMiningLoop({
    searcher: createSearcher(hasher.hashInto),
    bucket,
    now,
    onHashes: (hashes) => void Atomics.add(counter, 0, BigInt(hashes)),
    onFound: send,
  });

  // On a jumping clock, miners that start together would stay in phase and find rival blocks at the same instant.
  const vary = (delayMs: number): number => (chainClock.jumps() ? delayMs * (0.5 + Math.random()) : delayMs);
  let isScheduled = false;

  const run = (): void => {
    const delayMs = loop.step();
    isScheduled = delayMs !== null;

    // setImmediate lets messages be handled between slices; a 0 ms timer would idle for a millisecond.
    if (delayMs === 0) setImmediate(run);
    else if (delayMs !== null) chainClock.after(vary(delayMs), run);

    // A miner that owes hashes holds a jumping clock, and slows any other paced one.
    const lagMs = delayMs === 0 ? bucket.unspentMs(now()) : 0;
    if (lagMs > 0 && chainClock.jumps()) chainClock.hold(nextTurn());
    reportHashLag(lagMs);
  };

  return {
    ready: { type: 'ready', hasher: hasher.name, passedOver: hasher.passedOver },
    take(order) {
      if (order.type === 'job') bucket.setRate(order.job.hashesPerSecond ?? settings.hashesPerSecond, now());
      loop.setJob(order.type === 'job' ? order.job : null);
      if (isScheduled || order.type === 'cancel') return;

      isScheduled = true;
      if (chainClock.jumps()) chainClock.after(Math.random() * settings.sliceMs, run);
      else run();
    },
  };
}

/**
 * Stands in for the worker thread in a paced testnet. A thread would need every pace, which costs more than its hashes,
 * and a jumping clock could not wait for it.
 */
export function createInlineSupervisor({ settings, onMessage }: SupervisorOptions): Supervisor {
  let starting: Promise<void> | null = null;
  let search: Search | null = null;

  return {
    start() {
      // The receiver of a nonce sets the next job, which must not happen within the step that found it.
      starting ??= startSearch(settings(), (found) => queueMicrotask(() => onMessage(found))).then(
        (started) => {
          search = started;
          onMessage(started.ready);
        },
      );
      chainClock.hold(starting);
      return starting;
    },
    async stop() {
      await Promise.allSettled([starting]);
      search?.take({ type: 'cancel' });
      search = null;
      starting = null;
    },
    post: (message) => search?.take(message),
  };
}
