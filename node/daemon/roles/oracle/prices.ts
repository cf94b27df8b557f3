/** A node's price file, which is extended externally and reloaded whenever it changes. */
import { statSync } from 'node:fs';
import { MAX_WHOLESALE_MICRO_EUR_PER_KWH } from '../../../chain/market/observations.ts';
import { loadWholesaleFile } from '../../../inputs/feeds/wholesale/load.ts';
import type { PriceReadOptions } from '../../../inputs/feeds/wholesale/options.ts';
import { type PriceSeries, priceSeries } from '../../../inputs/feeds/wholesale/series.ts';
import type { Logger } from '../../../platform/log/logger.ts';
import { calendarText } from '../../../platform/time/local-time.ts';
import type { PriceProblem } from './oracle.ts';

/** A file modified this recently may be incomplete. */
const UNFINISHED_MS = 2000;
/** Warn this long before the last price ends. The auction publishes each day's prices half a day ahead. */
export const SOON_MS = 6 * 3_600_000;

const ENDS_SOON = 'the price file ends soon: extend it, or this oracle will stop reporting';
const NO_PRICE = 'the price file has no price for this time: oracle reports are paused';

export interface PriceFileOptions extends PriceReadOptions {
  readonly path: string;
  /** The clock to compare file modification times with, UTC ms. */
  readonly nowMs: () => number;
  /** The community's time zone, for warnings. */
  readonly timeZone: string;
  readonly log: Pick<Logger, 'warn'>;
}

export interface PriceSource {
  /** Mean price over an interval (default: an instant), integer microEUR/kWh; null unless the source covers all of it. */
  at(utcMs: number, lengthMs?: number): number | null;
  /** As `at`, for a plan: a missing price is no problem. */
  peek(utcMs: number, lengthMs: number): number | null;
  /** Looks for the prices of an interval in the background. */
  prefetch(utcMs: number, lengthMs: number): void;
  /** Current problems with the source and with the intervals requested last. */
  problems(): PriceProblem[];
  /** Resolves when the current background refresh ends. */
  settled(): Promise<void>;
}

/** A fingerprint that changes when the file is written. */
function readVersion(path: string): { readonly name: string; readonly writtenMs: number } {
  try {
    const { ino, size, mtimeMs } = statSync(path);
    return { name: `${ino} ${size} ${mtimeMs}`, writtenMs: mtimeMs };
  } catch {
    // A missing file is a version too: the subsequent read reports the error.
    return { name: 'missing', writtenMs: 0 };
  }
}

export type Interval = readonly [startMs: number, lengthMs: number];

function checkCoverage(series: PriceSeries, requests: readonly Interval[], timeZone: string): PriceProblem[] {
  const [start, end] = [series.startMs, series.endMs].map((ms) => calendarText(ms, timeZone));
  const append = 'append newer prices to the file named by feeds.prices';

  const extreme = requests.find(
    (request) => Math.abs(series.meanOver(...request) ?? 0) > MAX_WHOLESALE_MICRO_EUR_PER_KWH,
  );
  if (extreme !== undefined) {
    const message = `the price at ${calendarText(extreme[0], timeZone)} is beyond the chain's limit and is not reported`;
    return [{ code: 'PRICE_FILE_GAP', message, remedy: 'correct the price, or set feeds.priceUnit' }];
  }

  const missing = requests.find((request) => series.meanOver(...request) === null);
  if (missing === undefined) {
    if (requests.every(([startMs]) => series.endMs - startMs > SOON_MS)) return [];
    return [{ code: 'PRICE_FILE_ENDS_SOON', message: `the price file ends at ${end}`, remedy: append }];
  }

  const [startMs, lengthMs] = missing;
  const step = calendarText(startMs, timeZone);
  const message = `the price file runs from ${start} to ${end} and has no price for the step at ${step}`;
  if (startMs + lengthMs > series.endMs) return [{ code: 'PRICE_FILE_ENDED', message, remedy: append }];

  const remedy =
    startMs < series.startMs
      ? 'add earlier prices, or set feeds.pricesFromMs'
      : 'fill the gaps that "wattmesh inspect prices" lists';
  return [{ code: 'PRICE_FILE_GAP', message, remedy }];
}

const unreadable = (error: Error): PriceProblem => ({
  code: 'PRICE_FILE_UNREADABLE',
  message: `the price file has changed and cannot be read: ${error.message}`,
  remedy: 'correct the file and check it with "wattmesh inspect prices"',
});

/**
 * Each query checks the file for changes in the background, because an oracle cannot block; later queries see the
 * result. If the file becomes unreadable, the known prices are kept. Throws PRICE_FILE_MISSING, PRICE_FILE_FORMAT.
 */
export async function openPriceFile({
  path,
  nowMs,
  timeZone,
  log,
  ...options
}: PriceFileOptions): Promise<PriceSource> {
  const read = async () => priceSeries(await loadWholesaleFile(path, options));
  // Taken before reading, so that a concurrent write counts as a change.
  let version = readVersion(path);
  let series = await read();
  let lastLogged: string | null = null;
  let readProblems: PriceProblem[] = [];
  // The oracle retries a missing step before each new one, so the last two requests include any open gap.
  let requests: Interval[] = [];
  let reloading: Promise<void> | null = null;

  const reloadIfChanged = async (): Promise<void> => {
    const found = readVersion(path);
    // A file that was modified a moment ago may still be half written.
    if (found.name === version.name || Math.abs(nowMs() - found.writtenMs) < UNFINISHED_MS) return;

    version = found;
    try {
      series = await read();
      lastLogged = null;
      readProblems = [];
    } catch (err) {
      readProblems = [unreadable(err as Error)];
      log.warn({ err, path }, 'the price file has changed and cannot be read: keeping the previous prices');
    }
  };

  const prefetch = (): void => {
    reloading ??= reloadIfChanged().finally(() => {
      reloading = null;
    });
  };

  const warn = (text: string, utcMs: number): void => {
    if (lastLogged === text) return;
    lastLogged = text;
    const [at, until] = [utcMs, series.endMs].map((ms) => new Date(ms).toISOString());
    log.warn({ path, at, until }, text);
  };

  return {
    at(utcMs, lengthMs = 1) {
      requests = [...requests.slice(-1), [utcMs, lengthMs]];
      prefetch();

      const found = series.meanOver(utcMs, lengthMs);
      if (found === null) warn(NO_PRICE, utcMs);
      else if (series.endMs - utcMs <= SOON_MS) warn(ENDS_SOON, utcMs);
      return found;
    },
    peek: (utcMs, lengthMs) => series.meanOver(utcMs, lengthMs),
    prefetch,
    problems: () => [...readProblems, ...checkCoverage(series, requests, timeZone)],
    settled: async () => {
      await reloading;
    },
  };
}
