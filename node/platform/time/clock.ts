/** Chain time: the system clock, or the clock that a testnet's launcher paces (docs/adr/0051-paced-clock.md). */
import { createJumpingClock, type JumpingClock } from './jumping-clock.ts';

/** From `realMs` on, chain time runs from `chainMs` at `rate`. It stands at `untilMs` until the next pace arrives. */
export interface Pace {
  /** On the clock of `readMachineMs`. */
  readonly realMs: number;
  /** Unix ms. */
  readonly chainMs: number;
  readonly rate: number;
  readonly untilMs: number;
  /** The process holds the whole testnet, and moves its time to `untilMs` by itself, as soon as its work allows. */
  readonly jumps?: true;
}

export interface Clock {
  /** Whole Unix ms. */
  wallMs(): number;
  /** Ms since an arbitrary origin; never decreases. */
  monoMs(): number;
  /** Calls `run` once after `delayMs` of chain time; returns the function that cancels it. */
  after(delayMs: number, run: () => void): () => void;
  /** Like `after`, but messages keep moving while the clock stands. */
  delayMessage(delayMs: number, send: () => void): () => void;
  /** Whether the clock jumps over idle time. */
  jumps(): boolean;
  /** A jumping clock waits for this work, which it cannot see because another thread does it. */
  hold(work: Promise<unknown>): void;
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

function startPaced(pace: Pace): PacedState {
  return { previous: pace, latest: pace, lastReadMs: pace.chainMs, timers: new Set(), alarm: undefined };
}

function afterRealTime(delayMs: number, run: () => void): () => void {
  const timer = setTimeout(run, delayMs);
  return () => clearTimeout(timer);
}

/** A message's real delay is at most its chain time divided by this. */
const LEAST_MESSAGE_RATE = 0.5;

export function createClock(): Clock {
  const listeners = new Set<(pace: Pace) => void>();
  let latest: Pace | null = null;
  let paced: PacedState | null = null;
  let jumping: JumpingClock | null = null;
  let originMs = 0;

  const read = (): number => jumping?.nowMs() ?? readPaced(paced!);

  return {
    wallMs: () => (latest === null ? Date.now() : Math.floor(read())),
    monoMs: () => (latest === null ? performance.now() : read() - originMs),
    after(delayMs, run) {
      if (jumping !== null) return jumping.after(delayMs, run, false);
      if (paced !== null) return addTimer(paced, delayMs, run);
      return afterRealTime(Math.max(0, Math.ceil(delayMs)), run);
    },
    delayMessage(delayMs, send) {
      // A router keeps a message for some seconds of real time, however slowly the clock runs.
      const rate = latest?.rate ?? 1;
      const isSlow = rate > 0 && rate < LEAST_MESSAGE_RATE;
      if (jumping !== null && !isSlow) return jumping.after(delayMs, send, true);
      return afterRealTime(delayMs / Math.max(LEAST_MESSAGE_RATE, rate), send);
    },
    jumps: () => jumping !== null,
    hold: (work) => jumping?.hold(work),
    pace: () => latest,
    follow(pace) {
      if (latest === null) originMs = pace.chainMs - performance.now();
      latest = pace;
      if (pace.jumps) jumping ??= createJumpingClock(pace.chainMs);

      if (jumping !== null) {
        // Without its launcher, the process is about to end.
        jumping.setLimit(pace.jumps && pace.rate > 0 ? pace.untilMs : null);
      } else {
        paced ??= startPaced(pace);
        paced.previous = paced.latest;
        paced.latest = pace;
        setAlarm(paced);
      }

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
