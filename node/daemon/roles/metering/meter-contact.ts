/**
 * Tells a device that is gone from one that talks, but sends its register rarely. The second sends other messages
 * meanwhile, such as its power, or has a habit of returning after each gap. Times are on the calendar.
 */
import { DAY_MS, HOUR_MS } from '../../../platform/util/time.ts';
import { type Cadence, MAX_GAP_STEPS, REPORT_STEPS } from './meter-cadence.ts';
import type { MeterNotes } from './meter-notes.ts';

/** A register that takes longer than this can cost a step its reading. */
const OVERDUE_STEPS = 1.25;
/** A longer gap between messages is an outage, and never a habit. */
const MAX_HABIT = { steps: 8, ms: 2 * HOUR_MS };
/** Gaps are a habit if this many ended within a day, or if they fill this share of the time since the first message. */
const HABIT_GAPS = 3;
const HABIT_SHARE = 0.75;

export interface Contact {
  /** Messages arrive as often as they usually do, with or without a register. */
  readonly isTalking: boolean;
  /** A message has been refused since the last reading. */
  readonly isRefused: boolean;
  /** It has begun to report and has not been steady yet, so it may return after this gap. */
  readonly isNew: boolean;
  /** It talks, but its register has been overdue and is not steady again. */
  readonly isRare: boolean;
  /** When `isRare` last held; null: not since the start. */
  readonly rareMs: number | null;
}

interface ContactOptions {
  readonly stepMs: number;
  readonly startMs: number;
  /** Trading was not paused when the node stopped. */
  readonly wasSteady: boolean;
  readonly hasReadings: boolean;
  readonly listeningSinceMs: () => number;
  readonly notes: MeterNotes | undefined;
}

export class ContactTracker {
  readonly #options: ContactOptions;
  #isTalking: boolean;
  #isRefused = false;
  #isProven: boolean;
  #isRare: boolean;
  #rareMs: number | null = null;
  /** The last reading, or the first message after a silence if that is later. */
  #awaitedSinceMs: number;
  #heard: { readonly firstMs: number; readonly lastMs: number; readonly gapsMs: number } | null = null;
  #gapEndsMs: number[];

  constructor(options: ContactOptions) {
    const known = options.notes?.read().contact;
    this.#options = options;
    this.#isRare = known?.isRare ?? false;
    this.#isTalking = options.wasSteady || this.#isRare;
    this.#isProven = options.hasReadings;
    this.#awaitedSinceMs = options.startMs;
    this.#gapEndsMs = known?.gapEndsMs ?? [];
  }

  onMessage(nowMs: number, isRefused: boolean): void {
    if (!this.#isTalking) this.#awaitedSinceMs = nowMs;
    this.#isTalking = true;
    this.#isRefused ||= isRefused;

    // A gap in which the node itself was away says nothing about the device.
    const { stepMs, listeningSinceMs } = this.#options;
    const heard = this.#heard;
    if (heard === null || heard.lastMs < listeningSinceMs() || heard.lastMs > nowMs) {
      this.#heard = { firstMs: nowMs, lastMs: nowMs, gapsMs: 0 };
      return;
    }

    const gapMs = nowMs - heard.lastMs;
    const isGap = gapMs > MAX_GAP_STEPS * stepMs && gapMs <= this.#findLongestHabitMs();
    this.#heard = { ...heard, lastMs: nowMs, gapsMs: heard.gapsMs + (isGap ? gapMs : 0) };
    if (!isGap) return;

    this.#gapEndsMs = [...this.#gapEndsMs, nowMs].slice(-HABIT_GAPS);
    this.#isRare ||= this.#hasHabit(nowMs);
    this.#save();
  }

  onReading(nowMs: number): void {
    this.#awaitedSinceMs = nowMs;
    this.#isRefused = false;
  }

  check(nowMs: number, cadence: Cadence): Contact {
    const { stepMs, listeningSinceMs } = this.#options;
    const heardMs = Math.min(nowMs, this.#heard?.lastMs ?? 0);
    const hasHabit = this.#hasHabit(nowMs);
    const patienceMs = hasHabit ? this.#findLongestHabitMs() : MAX_GAP_STEPS * stepMs;
    if (nowMs - Math.max(heardMs, listeningSinceMs()) > patienceMs) this.#isTalking = false;

    const sinceMs = Math.max(this.#awaitedSinceMs, listeningSinceMs());
    const isOverdue = cadence === 'silent' || nowMs - sinceMs > OVERDUE_STEPS * stepMs;
    const isAlive = hasHabit || heardMs - sinceMs >= REPORT_STEPS * stepMs;
    const isRare = this.#isTalking && ((isOverdue && isAlive) || (this.#isRare && cadence !== 'steady'));

    if (isRare) this.#rareMs = nowMs;
    if (isRare !== this.#isRare) {
      this.#isRare = isRare;
      this.#save();
    }

    this.#isProven ||= cadence === 'steady';
    const isNew = !this.#isProven && this.#heard !== null && nowMs - heardMs <= this.#findLongestHabitMs();
    return { isTalking: this.#isTalking, isRefused: this.#isRefused, isNew, isRare, rareMs: this.#rareMs };
  }

  #findLongestHabitMs(): number {
    const { stepMs } = this.#options;
    return Math.max(MAX_HABIT.steps * stepMs, MAX_HABIT.ms) + REPORT_STEPS * stepMs;
  }

  #hasHabit(nowMs: number): boolean {
    const recent = this.#gapEndsMs.filter((endMs) => Math.abs(nowMs - endMs) <= DAY_MS);
    if (recent.length >= HABIT_GAPS) return true;

    const heard = this.#heard;
    return heard !== null && heard.gapsMs > HABIT_SHARE * (heard.lastMs - heard.firstMs);
  }

  #save(): void {
    this.#options.notes?.write({ contact: { isRare: this.#isRare, gapEndsMs: this.#gapEndsMs } });
  }
}
