/** A queue of actions in virtual time: earliest first, ties in scheduling order. */
export interface Scheduler {
  nowMs(): number;
  /** Runs `action` after a delay; returns an id for `cancel`. */
  after(delayMs: number, action: () => void): number;
  /** Like `after`, but cheaper for a delay that many actions share, because they fall due in FIFO order. */
  afterUsual(delayMs: number, action: () => void): number;
  cancel(id: number): void;
  /** Runs the next action; false when there is none before or at `limitMs`. */
  runNext(limitMs: number): boolean;
  /** Moves the clock to `limitMs` after everything due until then has run. */
  runUntil(limitMs: number): void;
  size(): number;
}

interface Entry {
  atMs: number;
  id: number;
  action: () => void;
}

/** FIFO queue of actions with the same delay, starting at `head`. */
interface Lane {
  readonly delayMs: number;
  entries: (Entry | undefined)[];
  head: number;
}

/** Maximum consumed entries that a lane keeps before it is compacted. */
const MAX_DONE = 1024;

function takeFrom(lane: Lane): Entry {
  const entry = lane.entries[lane.head]!;
  lane.entries[lane.head++] = undefined;
  if (lane.head > MAX_DONE) {
    lane.entries = lane.entries.slice(lane.head);
    lane.head = 0;
  }
  return entry;
}

export function createScheduler(startMs = 0): Scheduler {
  const lanes: Lane[] = [];
  const heap: Entry[] = [];
  const cancelled = new Set<number>();
  let nowMs = startMs;
  let nextId = 1;

  const isBefore = (a: Entry, b: Entry) => a.atMs < b.atMs || (a.atMs === b.atMs && a.id < b.id);
  const swap = (i: number, j: number) => {
    const held = heap[i]!;
    heap[i] = heap[j]!;
    heap[j] = held;
  };
  const push = (entry: Entry): void => {
    heap.push(entry);
    let i = heap.length - 1;
    while (i > 0) {
      const parent = (i - 1) >> 1;
      if (!isBefore(heap[i]!, heap[parent]!)) break;
      swap(i, parent);
      i = parent;
    }
  };
  const pop = (): Entry => {
    const top = heap[0]!;
    const last = heap.pop()!;
    if (heap.length === 0) return top;
    heap[0] = last;
    let i = 0;
    for (;;) {
      const left = 2 * i + 1;
      let least = i;
      if (left < heap.length && isBefore(heap[left]!, heap[least]!)) least = left;
      if (left + 1 < heap.length && isBefore(heap[left + 1]!, heap[least]!)) least = left + 1;
      if (least === i) return top;
      swap(i, least);
      i = least;
    }
  };
  /** Takes the earliest entry that is due by the limit. */
  const take = (limitMs: number): Entry | null => {
    let next = heap[0];
    let from: Lane | null = null;
    for (const lane of lanes) {
      const first = lane.entries[lane.head];
      if (first === undefined || (next !== undefined && isBefore(next, first))) continue;
      next = first;
      from = lane;
    }
    if (next === undefined || next.atMs > limitMs) return null;
    return from === null ? pop() : takeFrom(from);
  };
  const runNext = (limitMs: number): boolean => {
    for (let entry = take(limitMs); entry !== null; entry = take(limitMs)) {
      if (cancelled.size > 0 && cancelled.delete(entry.id)) continue;
      nowMs = entry.atMs;
      entry.action();
      return true;
    }
    return false;
  };

  return {
    nowMs: () => nowMs,
    after(delayMs, action) {
      const id = nextId++;
      push({ atMs: nowMs + Math.max(0, delayMs), id, action });
      return id;
    },
    afterUsual(delayMs, action) {
      let lane = lanes.find((known) => known.delayMs === delayMs);
      if (lane === undefined) {
        lane = { delayMs, entries: [], head: 0 };
        lanes.push(lane);
      }
      const id = nextId++;
      lane.entries.push({ atMs: nowMs + Math.max(0, delayMs), id, action });
      return id;
    },
    cancel: (id) => void cancelled.add(id),
    runNext,
    runUntil(limitMs) {
      while (runNext(limitMs)) {
        // Runs all actions that are due by the limit, in order.
      }
      nowMs = Math.max(nowMs, limitMs);
    },
    size: () => lanes.reduce((sum, { entries, head }) => sum + entries.length - head, heap.length),
  };
}
