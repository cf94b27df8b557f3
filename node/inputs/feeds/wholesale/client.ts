/** Keeps the day-ahead prices around an instant, with a cache and back-off. It never estimates a price. */

import { DAY_MS, HOUR_MS, MINUTE_MS, QUARTER_MS } from '../../../platform/util/time.ts';
import { TableError } from '../../tables/table.ts';
import type { ResponseCache } from '../weather/cache.ts';
import { formatProxy } from '../weather/failures.ts';
import {
  RETRY_LIMITS,
  type RequestPorts,
  type RetryLimits,
  requestWithRetry,
  startBackOff,
} from '../weather/retry.ts';
import type { PriceReply } from './energy-charts.ts';
import { openPriceStore } from './price-store.ts';
import type { PriceService } from './services.ts';

/** The next day is published about 11 hours before it begins. */
export const LOOK_AHEAD_MS = 9 * HOUR_MS;
export const NOT_PUBLISHED = 'not published yet';
export const FLAT = 'one price is given for most of a day';
/** Services correct prices that they have published. */
const RECHECK_MS = 2 * HOUR_MS;
const FIRST_BACKOFF_MS = 5 * MINUTE_MS;
const MAX_BACKOFF_MS = 2 * QUARTER_MS;

export interface PriceClientOptions {
  readonly service: PriceService;
  readonly ports: RequestPorts;
  readonly cache: ResponseCache;
  readonly signal: AbortSignal;
  readonly limits?: RetryLimits | undefined;
  readonly warn: (message: string) => void;
}

export interface PriceClient {
  /** Integer microEUR/kWh; null unless the whole interval is known. */
  meanOver(startMs: number, lengthMs: number): number | null;
  /** The first quarter-hour of the interval whose price is doubted, because it hardly changes all day. */
  findFlat(startMs: number, lengthMs: number): number | undefined;
  /** Fetches prices if they are old, or missing or doubted in or soon after the interval, unless backing off. */
  refresh(startMs: number, lengthMs: number): Promise<void>;
  /** Why the last request left prices missing or doubted; free of credentials. */
  failure(): string | null;
  /** Whether the last reply announced the end of the endpoint. */
  isDeprecated(): boolean;
}

interface Failure {
  readonly reason: string;
  readonly notBeforeMs?: number | null;
}

async function request(options: PriceClientOptions, dayMs: number): Promise<PriceReply | Failure> {
  const { service, ports, limits = RETRY_LIMITS, signal } = options;
  const reply = await requestWithRetry(service.url(dayMs, dayMs + 2 * DAY_MS), ports, limits, signal);
  if ('problem' in reply) {
    const { details, message } = reply.problem;
    // An error body may quote part of the URL.
    const reason =
      details?.status === undefined ? message : `HTTP status ${details.status}${formatProxy(details.proxy)}`;
    return { reason, notBeforeMs: reply.notBeforeMs };
  }
  if (reply.text.trim() === '') return { reason: 'the reply is empty' };
  try {
    return service.parse(reply.text);
  } catch (error) {
    if (!(error instanceof TableError)) throw error;
    return { reason: `unusable reply: ${error.message}` };
  }
}

export function createPriceClient(options: PriceClientOptions): PriceClient {
  const { service, ports, signal, warn } = options;
  const store = openPriceStore(options.cache, service.name, warn);
  /** `isHarmless`: the request only checked prices that are known. */
  let failed: { reason: string; count: number; isHarmless: boolean; isOver(): boolean } | null = null;
  let pending: Promise<void> | null = null;
  let licence: string | null = null;
  let isDeprecated = false;

  function findGap(startMs: number, spanMs: number): string | null {
    if (store.meanOver(startMs, spanMs) === null) return NOT_PUBLISHED;
    return store.findFlat(startMs, spanMs) === undefined ? null : FLAT;
  }

  function backOff({ reason, notBeforeMs }: Failure, isHarmless = false): void {
    const atMs = ports.nowMs();
    const count = failed?.count ?? 0;
    const ownMs = Math.min(FIRST_BACKOFF_MS * 2 ** count, MAX_BACKOFF_MS);
    const waitMs = Math.min(Math.max(ownMs, (notBeforeMs ?? 0) - atMs), DAY_MS);

    failed = {
      reason: service.redact(reason).slice(0, 300),
      count: count + 1,
      isHarmless,
      isOver: startBackOff(ports, waitMs),
    };
    warn(`day-ahead prices ${isHarmless ? 'cannot be checked again' : 'are incomplete'}: ${failed.reason}`);
  }

  async function update(startMs: number, spanMs: number): Promise<void> {
    const dayMs = Math.floor(startMs / DAY_MS) * DAY_MS;
    const reply = await request(options, dayMs);
    if (signal.aborted) return;
    if ('reason' in reply) return backOff(reply, findGap(startMs, spanMs) === null);

    if (reply.licence !== licence && reply.licence?.includes('CC BY') === false) {
      warn(`the licence of these prices may forbid sharing them: ${reply.licence.slice(0, 300)}`);
    }
    licence = reply.licence;
    isDeprecated = reply.isDeprecated ?? false;
    store.merge(reply.prices, dayMs, ports.nowMs());

    const reason = findGap(startMs, spanMs);
    if (reason === null) failed = null;
    else backOff({ reason });
  }

  return {
    meanOver: store.meanOver,
    findFlat: store.findFlat,
    failure: () => (failed === null || failed.isHarmless ? null : failed.reason),
    isDeprecated: () => isDeprecated,
    async refresh(startMs, lengthMs) {
      const spanMs = Math.max(lengthMs, LOOK_AHEAD_MS);
      const hasGap = findGap(startMs, spanMs) !== null;
      if (failed !== null && hasGap) failed.isHarmless = false;

      const isWaiting = failed !== null && !failed.isOver();
      const isFresh = Math.abs(ports.nowMs() - store.fetchedMs()) < RECHECK_MS;
      if (isWaiting || (isFresh && !hasGap)) return;

      pending ??= update(startMs, spanMs).finally(() => {
        pending = null;
      });
      await pending;
    },
  };
}
