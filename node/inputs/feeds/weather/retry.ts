/** HTTP requests to the weather and price services, with retries and rate-limit handling. */
import pRetry from 'p-retry';
import type { WattmeshError } from '../../../platform/util/errors.ts';
import { DAY_MS, HOUR_MS, MINUTE_MS } from '../../../platform/util/time.ts';
import { badRedirect, type Route, refused, unreachable } from './failures.ts';

/** I/O dependencies of a request. */
export interface RequestPorts {
  /** Follows no redirect. */
  readonly fetch: (url: string, options: { signal: AbortSignal }) => Promise<Response>;
  /** The environment variable of the proxy that `fetch` uses for a URL, if it uses one. */
  readonly nameProxy?: (url: string) => string | undefined;
  readonly nowMs: () => number;
  /** Resolves after a time, or when the signal is aborted. */
  readonly sleep: (durationMs: number, signal: AbortSignal) => Promise<void>;
}

export interface RetryLimits {
  /** At least 1. */
  readonly attempts: number;
  /** The first retry waits one to two times this long; each further one doubles it. */
  readonly firstPauseMs: number;
  readonly longestPauseMs: number;
  readonly timeoutMs: number;
  readonly maxBytes: number;
}

export const RETRY_LIMITS: RetryLimits = {
  attempts: 4,
  firstPauseMs: 500,
  longestPauseMs: 30_000,
  timeoutMs: 15_000,
  maxBytes: 4_000_000,
};

/** The response body, or the failure and the earliest retry time. */
export type RequestResult =
  { readonly text: string } | { readonly problem: WattmeshError; readonly notBeforeMs: number | null };

/** Delay in ms from a Retry-After header (RFC 9110, 10.2.3: seconds or a date); null if absent or invalid. */
export function retryAfterMs(header: string | null, nowMs: number): number | null {
  if (header === null) return null;
  if (/^\d{1,9}$/.test(header.trim())) return Number(header) * 1000;
  const atMs = Date.parse(header);
  return Number.isNaN(atMs) ? null : Math.max(0, atMs - nowMs);
}

const QUOTA_PERIOD_MS: Record<string, number> = { minutely: MINUTE_MS, hourly: HOUR_MS, daily: DAY_MS };

/**
 * Time until the quota named in a 429 body resets; null if it names none. Open-Meteo sends no Retry-After, and clears
 * its counters during the first minute of each UTC period.
 */
function quotaResetMs(body: string, nowMs: number): number | null {
  const period = /\b(minutely|hourly|daily) API request limit/i.exec(body)?.[1];
  if (period === undefined) return null;
  const periodMs = QUOTA_PERIOD_MS[period.toLowerCase()]!;
  return periodMs - (nowMs % periodMs) + MINUTE_MS;
}

/**
 * Returns a test for the end of a back-off. A wall clock that is set cannot prolong it, but may end it: a service's
 * Retry-After date was read against that clock.
 */
export function startBackOff({ nowMs }: RequestPorts, waitMs: number): () => boolean {
  const wallMs = nowMs();
  const monoMs = performance.now();
  return () => performance.now() - monoMs >= waitMs || Math.abs(nowMs() - wallMs) >= waitMs;
}

async function textOf(response: Response, maxBytes: number): Promise<string> {
  if (Number(response.headers.get('content-length') ?? 0) > maxBytes) {
    await response.body?.cancel();
    throw new Error(`the response exceeds ${maxBytes} bytes`);
  }
  if (response.body === null) return '';
  const chunks: Uint8Array[] = [];
  let bytes = 0;
  // Leaving the loop by an error cancels the stream.
  for await (const chunk of response.body as AsyncIterable<Uint8Array>) {
    bytes += chunk.byteLength;
    if (bytes > maxBytes) throw new Error(`the response exceeds ${maxBytes} bytes`);
    chunks.push(chunk);
  }
  return Buffer.concat(chunks).toString('utf8');
}

class FailedAttempt extends Error {
  readonly problem: WattmeshError;
  readonly isRetryable: boolean;
  /** The delay that the service requested. */
  readonly waitMs: number | null;

  constructor(problem: WattmeshError, isRetryable: boolean, waitMs: number | null) {
    super(problem.message);
    this.problem = problem;
    this.isRetryable = isRetryable;
    this.waitMs = waitMs;
  }
}

const REDIRECT_STATUSES: readonly number[] = [301, 302, 303, 307, 308];
/** As in `fetch`. */
const MAX_REDIRECTS = 20;

/** The URL that a redirect leads to. Throws FailedAttempt if it must not be followed. */
function resolveRedirect(route: Route, location: string, count: number): string {
  const refuse = (how: string) => new FailedAttempt(badRedirect(route, how), false, null);
  if (count > MAX_REDIRECTS) throw refuse('in a loop');

  const next = URL.parse(location, route.url);
  if (next === null || !/^https?:$/.test(next.protocol) || next.username !== '' || next.password !== '')
    throw refuse('to an unusable address');

  // The new address may repeat the query, with its token.
  const isDowngrade = new URL(route.url).protocol === 'https:' && next.protocol === 'http:';
  if (isDowngrade) throw refuse('from HTTPS to unencrypted HTTP');

  return next.href;
}

interface Answer {
  readonly route: Route;
  readonly response: Response;
  readonly text: string;
}

/** Follows redirects, and reads the body. Throws FailedAttempt. */
async function fetchAnswer(
  firstUrl: string,
  ports: RequestPorts,
  maxBytes: number,
  signal: AbortSignal,
): Promise<Answer> {
  for (let url = firstUrl, count = 1; ; count++) {
    const route = { url, proxy: ports.nameProxy?.(url) };
    let location: string | null;

    try {
      const response = await ports.fetch(url, { signal });
      location = REDIRECT_STATUSES.includes(response.status) ? response.headers.get('location') : null;
      if (location === null) return { route, response, text: await textOf(response, maxBytes) };
      await response.body?.cancel();
    } catch (cause) {
      throw new FailedAttempt(unreachable(route, cause), true, null);
    }

    url = resolveRedirect(route, location, count);
  }
}

/** Returns the response body; throws FailedAttempt. */
async function attempt(
  url: string,
  ports: RequestPorts,
  limits: RetryLimits,
  signal: AbortSignal,
): Promise<string> {
  // The reason of an AbortSignal.timeout would not name the limit.
  const timeout = new AbortController();
  const expire = () => timeout.abort(new Error(`timeout after ${limits.timeoutMs / 1000} s`));
  const timer = setTimeout(expire, limits.timeoutMs).unref();
  const answer = fetchAnswer(url, ports, limits.maxBytes, AbortSignal.any([signal, timeout.signal]));
  const { route, response, text } = await answer.finally(() => clearTimeout(timer));
  if (response.ok) return text;

  const { status, headers } = response;
  const nowMs = ports.nowMs();
  const waitMs = retryAfterMs(headers.get('retry-after'), nowMs) ?? quotaResetMs(text, nowMs);
  const isTransient = status === 408 || status >= 500 || (status === 429 && waitMs !== null);
  const isRetryable = isTransient && (waitMs ?? 0) <= limits.longestPauseMs;
  throw new FailedAttempt(refused(route, status, text), isRetryable, waitMs);
}

/**
 * Requests `url` up to `attempts` times with exponential backoff, on top of any delay that the service requests. A
 * delay beyond `longestPauseMs` is returned as `notBeforeMs`. Failures and an aborted signal are returned, not thrown.
 */
export async function requestWithRetry(
  url: string,
  ports: RequestPorts,
  limits: RetryLimits,
  signal: AbortSignal,
): Promise<RequestResult> {
  try {
    const text = await pRetry(() => attempt(url, ports, limits, signal), {
      retries: limits.attempts - 1,
      minTimeout: limits.firstPauseMs,
      maxTimeout: limits.longestPauseMs,
      randomize: true,
      unref: true,
      signal,
      async shouldRetry({ error }) {
        if (!(error instanceof FailedAttempt && error.isRetryable)) return false;
        if (error.waitMs !== null) await ports.sleep(error.waitMs, signal);
        return true;
      },
    });
    return { text };
  } catch (error) {
    if (signal.aborted)
      return { problem: unreachable({ url, proxy: undefined }, 'stopped'), notBeforeMs: null };
    if (!(error instanceof FailedAttempt)) throw error;
    return {
      problem: error.problem,
      notBeforeMs: error.waitMs === null ? null : ports.nowMs() + error.waitMs,
    };
  }
}
