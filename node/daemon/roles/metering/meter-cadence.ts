/** Tells whether a meter reports often enough for every step to get its own reading. Times are on the calendar. */
import type { PauseMark } from './pause-mark.ts';

/** A step is closed half a step after its end, so a longer gap can leave one without a reading. */
export const MAX_GAP_STEPS = 1.5;
/** Messages closer together than this may be parts of one report, or a queue that drains. */
export const REPORT_STEPS = 0.25;

/** `slow`: it has reported after a gap, but not yet a second time. */
export type Cadence = 'steady' | 'silent' | 'slow';

export interface CadenceTracker {
  onReading(nowMs: number): void;
  /** Call it several times per step: a whole step without a call counts as the node's own downtime. */
  check(nowMs: number): Cadence;
  /** Since when the node has listened without a break. */
  listeningSinceMs(): number;
}

interface CadenceOptions {
  readonly stepMs: number;
  readonly startMs: number;
  /** The meter is trusted at the start, and owes no reading before this time; null: it must first prove itself. */
  readonly dueFromMs: number | null;
  readonly mark: PauseMark;
}

export function trackCadence({ stepMs, startMs, dueFromMs, mark }: CadenceOptions): CadenceTracker {
  let isMarked = mark.load();
  let cadence: Cadence = isMarked || dueFromMs === null ? 'silent' : 'steady';
  let checkedMs = startMs;
  let listeningSinceMs = startMs;
  let heardMs = startMs;
  let returnedMs = startMs;

  function enter(next: Cadence): void {
    cadence = next;
    if (isMarked === (next !== 'steady')) return;

    isMarked = !isMarked;
    mark.save(isMarked);
  }

  function check(nowMs: number): Cadence {
    // A computer that slept, or whose clock was set, has learnt nothing about its meter.
    if (Math.abs(nowMs - checkedMs) > stepMs) {
      listeningSinceMs = nowMs;
      heardMs = nowMs;
      if (cadence === 'slow') enter('silent');
    }
    checkedMs = nowMs;

    if (nowMs - Math.max(heardMs, dueFromMs ?? 0) > MAX_GAP_STEPS * stepMs) enter('silent');
    return cadence;
  }

  return {
    check,
    listeningSinceMs: () => listeningSinceMs,
    onReading(nowMs) {
      if (check(nowMs) === 'silent') {
        returnedMs = nowMs;
        enter('slow');
      } else if (nowMs - returnedMs >= REPORT_STEPS * stepMs) enter('steady');

      heardMs = nowMs;
    },
  };
}
