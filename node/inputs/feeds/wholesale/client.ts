/** Keeps the day-ahead prices around an instant, with a cache and back-off. It never estimates a price. */

import { DAY_MS, HOUR_MS, MINUTE_MS, QUARTER_MS } from '../../../platform/util/time.ts';
import { TableError } from '../../tables/table.ts';
import type { ResponseCache } from '../weather/cache.ts';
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
  /** Fetches prices if some are missing in or soon after the interval, unless backing off. */
  refresh(startMs: number, lengthMs: number): Promise<void>;
  /** Why the last request left prices missing; free of credentials. */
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
    const reason = details?.status === undefined ? message : `HTTP status ${details.status}`;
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
  let failed: { reason: string; count: number; isOver(): boolean } | null = null;
  let pending: Promise<void> | null = null;
  let licence: string | null = null;
  let isDeprecated = false;

  const backOff = ({ reason, notBeforeMs }: Failure): void => {
    const atMs = ports.nowMs();
    const count = failed?.count ?? 0;
    const ownMs = Math.min(FIRST_BACKOFF_MS * 2 ** count, MAX_BACKOFF_MS);
    const waitMs = Math.min(Math.max(ownMs, (notBeforeMs ?? 0) - atMs), DAY_MS);
    failed = {
      reason: service.redact(reason).slice(0, 300),
      count: count + 1,
      isOver: startBackOff(ports, waitMs),
    };
    warn(`day-ahead prices are incomplete: ${failed.reason}`);
  };
  const update = async (startMs: number, spanMs: number): Promise<void> => {
    const dayMs = Math.floor(startMs / DAY_MS) * DAY_MS;
    const reply = await request(options, dayMs);
    if (signal.aborted) return;
    if ('reason' in reply) return backOff(reply);
    if (reply.licence !== licence && reply.licence?.includes('CC BY') === false) {
      warn(`the licence of these prices may forbid sharing them: ${reply.licence.slice(0, 300)}`);
    }
    licence = reply.licence;
    isDeprecated = reply.isDeprecated ?? false;
    store.merge(reply.prices, dayMs, ports.nowMs());
    if (store.meanOver(startMs, spanMs) === null) backOff({ reason: NOT_PUBLISHED });
    else failed = null;
  };

  return {
    meanOver: store.meanOver,
    failure: () => failed?.reason ?? null,
    isDeprecated: () => isDeprecated,
    async refresh(startMs, lengthMs) {
      const spanMs = Math.max(lengthMs, LOOK_AHEAD_MS);
      const isWaiting = failed !== null && !failed.isOver();
      if (isWaiting || store.meanOver(startMs, spanMs) !== null) return;
      pending ??= update(startMs, spanMs).finally(() => {
        pending = null;
      });
      await pending;
    },
  };
}
