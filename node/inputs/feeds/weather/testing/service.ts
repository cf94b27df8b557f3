/** A mock weather service and clock: scripted responses, and sleeps that return immediately. */
import { RETRY_LIMITS, type RequestPorts } from '../retry.ts';

export const NO_BACKOFF = { ...RETRY_LIMITS, firstPauseMs: 0 };

export interface TestService {
  readonly ports: RequestPorts;
  /** Requested URLs, in order. */
  readonly asked: string[];
  /** Pauses taken, ms. */
  readonly pauses: number[];
  advance(ms: number): void;
}

export type TestAnswer = string | Error | { status: number; text?: string; retryAfter?: string };

/** Returns the responses in order, then repeats the last. */
export function createTestService(answers: readonly TestAnswer[], startMs: number): TestService {
  let nowMs = startMs;
  const asked: string[] = [];
  const pauses: number[] = [];
  const ports: RequestPorts = {
    async fetch(url, { signal }) {
      signal.throwIfAborted();
      const answer = answers[Math.min(asked.length, answers.length - 1)]!;
      asked.push(url);
      if (answer instanceof Error) throw answer;
      if (typeof answer === 'string') return new Response(answer);
      const headers = answer.retryAfter === undefined ? {} : { 'retry-after': answer.retryAfter };
      return new Response(answer.text ?? '', { status: answer.status, headers });
    },
    nowMs: () => nowMs,
    async sleep(durationMs) {
      pauses.push(durationMs);
      nowMs += durationMs;
    },
  };
  return {
    ports,
    asked,
    pauses,
    advance(ms) {
      nowMs += ms;
    },
  };
}

const isoMinute = (utcMs: number): string => new Date(utcMs).toISOString().slice(0, 16);

/** An hourly response in the service's format, with one value per hour from `startMs`. */
export function hourlyAnswer(
  startMs: number,
  values: Readonly<Record<string, readonly (number | null)[]>>,
  offsetSeconds = 0,
): string {
  const count = Object.values(values)[0]!.length;
  const time = Array.from({ length: count }, (_, i) =>
    isoMinute(startMs + offsetSeconds * 1000 + i * 3_600_000),
  );
  return JSON.stringify({
    latitude: 45.07,
    longitude: 7.68,
    utc_offset_seconds: offsetSeconds,
    timezone: 'GMT',
    hourly_units: { time: 'iso8601' },
    hourly: { time, ...values },
  });
}
