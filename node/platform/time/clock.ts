/** Chain time: the system clock, or the clock that a testnet's launcher paces (docs/adr/0051-paced-clock.md). */

/** From `realMs` on, chain time runs from `chainMs` at `rate`. It stands at `untilMs` until the next pace arrives. */
export interface Pace {
  /** On the clock of `readMachineMs`. */
  readonly realMs: number;
  /** Unix ms. */
  readonly chainMs: number;
  readonly rate: number;
  readonly untilMs: number;
}

export interface Clock {
  /** Whole Unix ms. */
  wallMs(): number;
  /** Ms since an arbitrary origin; never decreases. */
  monoMs(): number;
  /** Calls `run` once after `delayMs` of chain time; returns the function that cancels it. */
  after(delayMs: number, run: () => void): () => void;
  /** The latest pace; null on the system clock. */
  pace(): Pace | null;
  /** Adopts a pace. The first one must come before the clock is used. */
  follow(pace: Pace): void;
  /** Returns the function that unsubscribes. */
  onPace(listener: (pace: Pace) => void): () => void;
}

/** Monotonic ms with the same origin in all processes of this machine. */
export function readMachineMs(): number {
  const [seconds, nanoseconds] = process.hrtime();
  return seconds * 1000 + nanoseconds / 1e6;
}

export function chainMsAt({ realMs, chainMs, rate, untilMs }: Pace, atRealMs: number): number {
  return Math.min(untilMs, chainMs + rate * Math.max(0, atRealMs - realMs));
}

/** When a pace reaches a chain time; infinite if it never does. */
function realMsAt({ realMs, chainMs, rate, untilMs }: Pace, atChainMs: number): number {
  if (atChainMs <= chainMs) return realMs;
  return atChainMs > untilMs ? Number.POSITIVE_INFINITY : realMs + (atChainMs - chainMs) / rate;
}

interface PacedState {
  /** Applies until `latest` begins: a pace is published a moment ahead. */
  previous: Pace;
  latest: Pace;
  readonly originMs: number;
  lastReadMs: number;
  readonly timers: Set<{ readonly dueMs: number; readonly run: () => void }>;
  /** One system timer serves the earliest of `timers`. */
  alarm: NodeJS.Timeout | undefined;
}

function readPaced(state: PacedState): number {
  const realMs = readMachineMs();
  const pace = realMs < state.latest.realMs ? state.previous : state.latest;

  // If a slower pace arrives late, this process is ahead, and waits for the others.
  state.lastReadMs = Math.max(state.lastReadMs, chainMsAt(pace, realMs));
  return state.lastReadMs;
}

function setAlarm(state: PacedState): void {
  clearTimeout(state.alarm);

  let dueMs = Number.POSITIVE_INFINITY;
  for (const timer of state.timers) dueMs = Math.min(dueMs, timer.dueMs);

  const { previous, latest } = state;
  const realMs =
    dueMs <= latest.chainMs ? Math.min(latest.realMs, realMsAt(previous, dueMs)) : realMsAt(latest, dueMs);
  const delayMs = dueMs <= state.lastReadMs ? 0 : Math.max(0, Math.ceil(realMs - readMachineMs()));
  if (Number.isFinite(delayMs)) state.alarm = setTimeout(runDueTimers, delayMs, state);
}

function runDueTimers(state: PacedState): void {
  const nowMs = readPaced(state);
  const due = [...state.timers].filter(({ dueMs }) => dueMs <= nowMs).sort((a, b) => a.dueMs - b.dueMs);

  try {
    // An earlier timer may cancel a later one.
    for (const timer of due) if (state.timers.delete(timer)) timer.run();
  } finally {
    setAlarm(state);
  }
}

function addTimer(state: PacedState, delayMs: number, run: () => void): () => void {
  // At least 1 ms, so that a timer which sets itself again does not spin while the clock stands.
  const timer = { dueMs: readPaced(state) + Math.max(1, delayMs), run };
  state.timers.add(timer);
  if (timer.dueMs <= Math.max(state.latest.untilMs, state.previous.untilMs)) setAlarm(state);

  return () => void state.timers.delete(timer);
}

export function createClock(): Clock {
  const listeners = new Set<(pace: Pace) => void>();
  let paced: PacedState | null = null;

  return {
    wallMs: () => (paced === null ? Date.now() : Math.floor(readPaced(paced))),
    monoMs: () => (paced === null ? performance.now() : readPaced(paced) - paced.originMs),
    after(delayMs, run) {
      if (paced !== null) return addTimer(paced, delayMs, run);

      const timer = setTimeout(run, Math.max(0, Math.ceil(delayMs)));
      return () => clearTimeout(timer);
    },
    pace: () => paced?.latest ?? null,
    follow(pace) {
      paced ??= {
        previous: pace,
        latest: pace,
        originMs: pace.chainMs - performance.now(),
        lastReadMs: pace.chainMs,
        timers: new Set(),
        alarm: undefined,
      };
      paced.previous = paced.latest;
      paced.latest = pace;
      setAlarm(paced);

      for (const listener of listeners) listener(pace);
    },
    onPace(listener) {
      listeners.add(listener);
      return () => void listeners.delete(listener);
    },
  };
}

/** The clock of all nodes and meters in this thread. Transport timeouts and log times use the system's instead. */
export const chainClock = createClock();

/** Calls `run` every `intervalMs` of chain time; returns the function that stops it. */
export function repeatEvery(intervalMs: number, run: () => void): () => void {
  const tick = (): void => {
    cancel = chainClock.after(intervalMs, tick);
    run();
  };
  let cancel = chainClock.after(intervalMs, tick);

  return () => cancel();
}

/** Waits for `delayMs` of chain time; rejects when the signal aborts. */
export function sleepOnChain(delayMs: number, signal: AbortSignal): Promise<void> {
  return new Promise((resolve, reject) => {
    signal.throwIfAborted();

    const abort = (): void => {
      cancel();
      reject(signal.reason);
    };
    const cancel = chainClock.after(delayMs, () => {
      signal.removeEventListener('abort', abort);
      resolve();
    });
    signal.addEventListener('abort', abort, { once: true });
  });
}
