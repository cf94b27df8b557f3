/**
 * The launcher's side of the paced clock. In each round it sends a pace to every process and awaits the responses. A pace
 * reaches only a little beyond its round, so the clock stands while any process, or the launcher, lags.
 */
import type { ChildProcess } from 'node:child_process';
import { setTimeout as delay } from 'node:timers/promises';
import { chainMsAt, type Pace, readMachineMs } from '../../node/platform/time/clock.ts';
import type { PaceMessage, PaceReport } from '../../node/platform/time/launcher-link.ts';
import { createPaceControl } from './pace-control.ts';

/** Real ms: the shortest round, how far ahead a pace is published, and how long it lasts. */
const ROUND_MS = 200;
const LEAD_MS = 40;
const LEASE_MS = 320;
/** A process that is silent for this long is taken to be paused, and holds the clock no longer. */
const SILENCE_MS = 10_000;

export interface PacerOptions {
  /** The chain time at which the clock stands until `setMaxRate`. */
  readonly startMs: number;
  readonly steps: number;
  readonly fullNodes: number;
  readonly spacingMs: number;
  readonly hasFaults: () => boolean;
  /** Default: 10 s. */
  readonly silenceMs?: number;
}

export interface Pacer {
  /** Paces a process that was started with an IPC channel, until it exits. */
  attach(child: ChildProcess): void;
  /** 0 stops the clock. */
  setMaxRate(rate: number): void;
  nowMs(): number;
  /** Chain time per real time since the clock began to run. */
  meanRate(): number;
  stop(): Promise<void>;
}

interface Follower {
  readonly child: ChildProcess;
  /** Takes the pending response; null if none is awaited. */
  onReport: ((report: PaceReport | null) => void) | null;
}

/** The pace that continues `pace` without a jump. Chain time never passes the system's. */
export function continuePace(pace: Pace, rate: number, now: { realMs: number; systemMs: number }): Pace {
  const realMs = now.realMs + LEAD_MS;
  const chainMs = chainMsAt(pace, realMs);
  const roomMs = now.systemMs + LEAD_MS - chainMs;
  const allowed = Math.max(0, Math.min(rate, 1 + roomMs / LEASE_MS));

  return { realMs, chainMs, rate: allowed, untilMs: chainMs + allowed * LEASE_MS };
}

function takeReport(follower: Follower, report: PaceReport | null): void {
  follower.onReport?.(report);
  follower.onReport = null;
}

/** Resolves with null if the process exits or stays silent. */
function sendPace(follower: Follower, message: PaceMessage, silenceMs: number): Promise<PaceReport | null> {
  return new Promise((resolve) => {
    const timer = setTimeout(resolve, silenceMs, null);
    follower.onReport = (report) => {
      clearTimeout(timer);
      resolve(report);
    };

    follower.child.send(message, (error) => {
      if (error !== null) takeReport(follower, null);
    });
  });
}

export function startPacer(options: PacerOptions): Pacer {
  const { startMs, steps, silenceMs = SILENCE_MS } = options;
  const followers = new Set<Follower>();
  const chooseRate = createPaceControl(options.fullNodes, options.spacingMs);
  let pace: Pace = { realMs: readMachineMs(), chainMs: startMs, rate: 0, untilMs: startMs };
  let maxRate = 0;
  let releasedMs: number | null = null;
  let isStopped = false;

  const runRounds = async (): Promise<void> => {
    while (!isStopped) {
      const sentMs = readMachineMs();
      const listening = [...followers].filter(({ onReport }) => onReport === null);
      const responses = await Promise.all(listening.map((one) => sendPace(one, { pace, steps }, silenceMs)));
      const responseMs = readMachineMs() - sentMs;
      await delay(Math.max(0, ROUND_MS - responseMs));

      const reports = responses.filter((report) => report !== null);
      const rate = chooseRate({ responseMs, reports, maxRate, hasFaults: options.hasFaults() });
      pace = continuePace(pace, rate, { realMs: readMachineMs(), systemMs: Date.now() });
    }
  };
  const rounds = runRounds();
  const nowMs = (): number => chainMsAt(pace, readMachineMs());

  return {
    attach(child) {
      const follower: Follower = { child, onReport: null };
      child.on('message', (report: PaceReport) => {
        if (followers.has(follower)) return takeReport(follower, report);

        followers.add(follower);
        void sendPace(follower, { pace, steps }, silenceMs);
      });
      child.once('disconnect', () => {
        followers.delete(follower);
        takeReport(follower, null);
      });
    },
    setMaxRate(rate) {
      maxRate = rate;
      releasedMs ??= readMachineMs();
    },
    nowMs,
    meanRate: () => (releasedMs === null ? 0 : (nowMs() - startMs) / (readMachineMs() - releasedMs)),
    stop() {
      isStopped = true;
      for (const follower of followers) takeReport(follower, null);
      return rounds;
    },
  };
}
