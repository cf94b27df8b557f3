/** Group commit: writes that arrive while a batch is being written share the next batch and its sync. */
import type { WriteProgress } from '../../platform/storage/write-progress.ts';

export type Op = { type: 'put'; key: Uint8Array; value: Uint8Array } | { type: 'del'; key: Uint8Array };

export interface GroupCommit {
  /** Resolves when the operations are on disk; after a failed write this and every later call rejects with it. */
  commit(ops: readonly Op[]): Promise<void>;
  /** Operations that are not on disk yet. */
  waiting(): number;
  /** Counts the unfinished calls of `commit`, and the finished batches. */
  progress(): WriteProgress;
  /** Duration of the latest writes, ms, oldest first; at most 4096. */
  syncMs(): readonly number[];
  /** Resolves when no writes are pending. */
  idle(): Promise<void>;
}

const MAX_SAMPLES = 4096;

interface Waiter {
  ops: readonly Op[];
  resolve(): void;
  reject(error: unknown): void;
}

/** `write` stores one batch atomically; `finish` may append operations that must be in the same batch. */
export function createGroupCommit(options: {
  write(ops: readonly Op[]): Promise<void>;
  finish?(): readonly Op[];
  nowMs(): number;
}): GroupCommit {
  let queue: Waiter[] = [];
  let count = 0;
  let writing = 0;
  let finished = 0;
  let running: Promise<void> | null = null;
  let failure: { error: unknown } | null = null;
  const samples: number[] = [];

  async function run(): Promise<void> {
    // Yield once, so that messages from the same network chunk form one group.
    await null;
    while (queue.length > 0 && failure === null) {
      const group = queue;
      queue = [];
      writing = group.length;

      const ops: Op[] = [];
      for (const waiter of group) for (const op of waiter.ops) ops.push(op);
      ops.push(...(options.finish?.() ?? []));

      const startedMs = options.nowMs();
      try {
        await options.write(ops);
        samples.push(options.nowMs() - startedMs);
        if (samples.length > MAX_SAMPLES) samples.shift();
        for (const waiter of group) waiter.resolve();
      } catch (error) {
        failure = { error };
        for (const waiter of group) waiter.reject(error);
      }

      count -= group.reduce((sum, waiter) => sum + waiter.ops.length, 0);
      writing = 0;
      finished += 1;
    }

    if (failure !== null) {
      for (const waiter of queue) waiter.reject(failure.error);
      queue = [];
      count = 0;
    }

    running = null;
  }

  return {
    commit(ops) {
      // After one failed write, nothing is acknowledged until the store is reopened.
      if (failure !== null) return Promise.reject(failure.error);
      return new Promise((resolve, reject) => {
        queue.push({ ops, resolve, reject });
        count += ops.length;
        running ??= run();
      });
    },
    waiting: () => count,
    progress: () => ({ pending: writing + queue.length, finished }),
    syncMs: () => samples,
    async idle() {
      while (running !== null) await running;
    },
  };
}
