/** Remembers skipped compactions, and repeats them until they succeed. */
import type { CompactionSkip, Store } from './interface.ts';

const RETRY_MS = 60_000;

export interface CompactionRetry extends Required<Pick<Store, 'compact' | 'skippedCompaction'>> {
  stop(): void;
}

/** `after` calls back after a delay, and returns a function that cancels the call. */
export function createCompactionRetry(
  attempt: NonNullable<Store['compact']>,
  after: (delayMs: number, action: () => void) => () => void,
): CompactionRetry {
  const pending = new Map<string, { from: Uint8Array; to: Uint8Array; skip: CompactionSkip }>();
  let cancel: (() => void) | null = null;
  let isStopped = false;

  async function compact(from: Uint8Array, to: Uint8Array): Promise<CompactionSkip | null> {
    const name = `${from.toHex()}-${to.toHex()}`;
    const skip = await attempt(from, to);
    if (skip === null) pending.delete(name);
    else pending.set(name, { from, to, skip });
    schedule();
    return skip;
  }

  function schedule(): void {
    if (pending.size > 0 && !isStopped) cancel ??= after(RETRY_MS, () => void retry());
  }

  async function retry(): Promise<void> {
    for (const entry of [...pending.values()]) {
      const skip = await compact(entry.from, entry.to).catch(
        (error: unknown): CompactionSkip => ({ reason: 'failed', error }),
      );
      if (skip === null) continue;
      // The other ranges would fail in the same way.
      for (const other of pending.values()) other.skip = skip;
      break;
    }
    cancel = null;
    schedule();
  }

  return {
    compact: (from, to) => compact(Uint8Array.from(from), Uint8Array.from(to)),
    skippedCompaction: () => pending.values().next().value?.skip ?? null,
    stop() {
      isStopped = true;
      cancel?.();
    },
  };
}
