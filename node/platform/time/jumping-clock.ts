/**
 * Chain time in a process that holds a whole testnet (docs/adr/0058-single-process.md). It stands while anything in the
 * process works, and then jumps to the next timer. Work therefore takes no chain time, however slow the machine is.
 */

/** A message over the loopback interface, and what its arrival defers, show within this many turns of the event loop. */
const QUIET_TURNS = 3;
/** Timers within this much chain time fire together. */
const GRAIN_MS = 20;
/** Real ms of unbroken work after which the clock moves by one grain, so that a flood of requests cannot stop it. */
const MAX_BUSY_MS = 1000;

interface Timer {
  readonly dueMs: number;
  readonly run: () => void;
  /** It delays a message, so it also fires while the clock stands. */
  readonly isMessage: boolean;
}

export interface JumpingClock {
  nowMs(): number;
  after(delayMs: number, run: () => void, isMessage: boolean): () => void;
  /** The clock may move up to this time; null: it stands. */
  setLimit(untilMs: number | null): void;
  /** The clock waits for this work. */
  hold(work: Promise<unknown>): void;
}

interface State {
  nowMs: number;
  untilMs: number | null;
  readonly timers: Set<Timer>;
  holds: number;
  events: number;
  quietTurns: number;
  /** Real time; null while the clock has nothing to do. */
  busySinceMs: number | null;
  isScheduled: boolean;
}

/** The socket and file events that this thread has handled. */
const countIoEvents = (): number => performance.nodeTiming.uvMetricsInfo.events;

function schedule(state: State): void {
  if (state.isScheduled) return;
  state.isScheduled = true;
  setImmediate(takeTurn, state);
}

function findNextMs({ timers }: State, counts: (timer: Timer) => boolean): number {
  let nextMs = Number.POSITIVE_INFINITY;
  for (const timer of timers) if (timer.dueMs < nextMs && counts(timer)) nextMs = timer.dueMs;
  return nextMs;
}

function fire({ timers }: State, isDue: (timer: Timer) => boolean): void {
  const due = [];
  for (const timer of timers) if (isDue(timer)) due.push(timer);

  // An earlier timer may cancel a later one.
  for (const timer of due.sort((a, b) => a.dueMs - b.dueMs)) if (timers.delete(timer)) timer.run();
}

function hasWork(state: State): boolean {
  const { untilMs, nowMs } = state;
  return untilMs === null
    ? Number.isFinite(findNextMs(state, ({ isMessage }) => isMessage))
    : nowMs < untilMs;
}

function jump(state: State, mostMs: number): void {
  if (state.untilMs === null) {
    const nextMs = findNextMs(state, ({ isMessage }) => isMessage);
    return fire(state, ({ isMessage, dueMs }) => isMessage && dueMs <= nextMs + GRAIN_MS);
  }

  const nextMs = Math.ceil(findNextMs(state, () => true) / GRAIN_MS) * GRAIN_MS;
  state.nowMs = Math.max(state.nowMs, Math.min(nextMs, state.untilMs, state.nowMs + mostMs));
  fire(state, ({ dueMs }) => dueMs <= state.nowMs);
}

function takeTurn(state: State): void {
  state.isScheduled = false;
  if (!hasWork(state)) {
    state.busySinceMs = null;
    return;
  }

  const events = countIoEvents();
  state.quietTurns = events === state.events && state.holds === 0 ? state.quietTurns + 1 : 0;
  state.events = events;
  state.busySinceMs ??= performance.now();

  const isQuiet = state.quietTurns >= QUIET_TURNS;
  if (!isQuiet && performance.now() - state.busySinceMs < MAX_BUSY_MS) {
    // The end of the last hold schedules a turn, as does each new limit.
    if (state.holds === 0) schedule(state);
    return;
  }

  state.quietTurns = 0;
  state.busySinceMs = null;
  schedule(state);
  jump(state, isQuiet ? Number.POSITIVE_INFINITY : GRAIN_MS);
}

export function createJumpingClock(startMs: number): JumpingClock {
  const state: State = {
    nowMs: startMs,
    untilMs: null,
    timers: new Set(),
    holds: 0,
    events: 0,
    quietTurns: 0,
    busySinceMs: null,
    isScheduled: false,
  };

  const release = (): void => {
    if (--state.holds === 0) schedule(state);
  };

  return {
    nowMs: () => state.nowMs,
    after(delayMs, run, isMessage) {
      const timer = { dueMs: state.nowMs + Math.max(1, delayMs), run, isMessage };
      state.timers.add(timer);
      if (isMessage) schedule(state);
      return () => void state.timers.delete(timer);
    },
    setLimit(untilMs) {
      state.untilMs = untilMs;
      schedule(state);
    },
    hold(work) {
      state.holds++;
      work.then(release, release);
    },
  };
}
