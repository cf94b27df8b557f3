/**
 * Tells when pauses of trading have covered most of a day. The answer is slow to change back, because a meter that
 * reports on change pauses every night and trades every day. Times are on the calendar.
 */
import { sumBy } from '../../../platform/util/sums.ts';
import { DAY_MS, HOUR_MS } from '../../../platform/util/time.ts';
import type { MeterNotes } from './meter-notes.ts';

/** Paused time within the last day above which the pause is long, and below which it no longer is. */
export const LONG_PAUSE_MS = DAY_MS / 2;
const OVER_MS = DAY_MS / 4;
/** Trading for this long shows a repair at once, unless the meter has managed that within `REMEMBERED_MS` too. */
const REPAIRED_MS = 2 * HOUR_MS;
const REMEMBERED_MS = 2 * DAY_MS;

export interface LongPause {
  /** Call it several times per step: a whole step without a call counts as the node's own downtime. */
  note(nowMs: number, isPaused: boolean): void;
  isLong(): boolean;
}

export function trackLongPause(stepMs: number, notes: MeterNotes | undefined): LongPause {
  let { isLong, spans, tradedMs } = notes?.read().pauses ?? { isLong: false, spans: [], tradedMs: null };
  let notedMs: number | null = null;
  let savedMs = Number.NEGATIVE_INFINITY;
  let tradingMs = 0;

  function addPause(fromMs: number, untilMs: number): void {
    const last = spans.at(-1);
    const isContinued = last?.untilMs === fromMs;
    spans = isContinued ? spans.with(-1, { fromMs: last.fromMs, untilMs }) : [...spans, { fromMs, untilMs }];
    tradingMs = 0;
  }

  function addTrading(elapsedMs: number, nowMs: number): void {
    tradingMs += elapsedMs;
    if (tradingMs < REPAIRED_MS) return;

    if (tradedMs === null || Math.abs(nowMs - tradedMs) > REMEMBERED_MS) spans = [];
    tradedMs = nowMs;
  }

  return {
    isLong: () => isLong,
    note(nowMs, isPaused) {
      const fromMs = notedMs;
      notedMs = nowMs;
      if (fromMs === null || nowMs <= fromMs || nowMs - fromMs > stepMs) return;

      if (isPaused) addPause(fromMs, nowMs);
      else addTrading(nowMs - fromMs, nowMs);

      const dayStartMs = nowMs - DAY_MS;
      spans = spans.filter(({ untilMs }) => untilMs > dayStartMs && untilMs <= nowMs);
      const pausedMs = sumBy(spans, (span) => span.untilMs - Math.max(span.fromMs, dayStartMs));

      const wasLong = isLong;
      isLong = pausedMs > (wasLong ? OVER_MS : LONG_PAUSE_MS);
      if (isLong === wasLong && !(isPaused && Math.abs(nowMs - savedMs) >= stepMs)) return;

      savedMs = nowMs;
      notes?.write({ pauses: { isLong, spans, tradedMs } });
    },
  };
}
