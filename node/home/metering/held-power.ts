/**
 * Follows a power while it repeats one value. Pure.
 *
 * A steady load repeats its power too, and so does a rounded power. Only a register whose rate changes meanwhile shows
 * that the value is frozen. One change is not enough, because a register that fails or is repaired makes one as well.
 */
import { HOUR_MS, QUARTER_MS } from '../../platform/util/time.ts';

export const MAX_SAMPLE_GAP_MS = 1.5 * QUARTER_MS;
/** How long a register may go unsent while energy flows. */
export const MAX_UNSENT_MS = 3 * HOUR_MS;

const MIN_FROZEN_MS = 2 * HOUR_MS;
const MIN_RATE_MS = QUARTER_MS;
/**
 * Rates beside one value of power count as different beyond this factor. A round value may be a single step of the
 * device's scale, as when 100 W stands for 50 to 149 W.
 */
const SPREAD = { usual: 1.75, round: 3.5 };
/** Even an empty home draws this much, so a register that counts less has stopped. */
const LEAST_LOAD_W = 20;
const COARSEST_WH = 1000;

export interface HoldSample {
  readonly powerW: number;
  /** The register that this power belongs to. */
  readonly countedWh: number;
  /** Both registers together. */
  readonly totalWh: number;
  readonly atMs: number;
}

/** The bounds of a register's rate, which is known only as well as its resolution and its reports allow. */
interface Rate {
  readonly leastW: number;
  readonly mostW: number;
}

/** The register's rates beside one value of power. */
class RateSpread {
  readonly #powerW: number;
  readonly #factor: number;
  #lowW = Number.POSITIVE_INFINITY;
  #highW = 0;
  #departures = 0;
  /** The number of rates in a row that differ from the power, and the last of them. */
  #run: { length: number; last: Rate } | null = null;

  constructor(powerW: number) {
    this.#powerW = Math.abs(powerW);
    this.#factor = 1000 % powerW === 0 ? SPREAD.round : SPREAD.usual;
  }

  /** Whether the rate has taken two levels that differ from the power, or has left the power's level twice. */
  get hasChanged(): boolean {
    return this.#highW > this.#factor * this.#lowW || this.#departures >= 2;
  }

  add(rate: Rate): void {
    const slack = Math.sqrt(this.#factor);
    if (rate.leastW <= slack * this.#powerW && slack * rate.mostW >= this.#powerW) {
      this.#run = null;
      return;
    }

    // The first and last rate of a run may mix two levels, so a rate counts only once the run has gone on.
    const { length = 0, last = rate } = this.#run ?? {};
    if (length === 2) this.#departures += 1;
    if (length >= 2) {
      this.#lowW = Math.min(this.#lowW, last.mostW);
      this.#highW = Math.max(this.#highW, last.leastW);
    }
    this.#run = { length: length + 1, last: rate };
  }
}

export class HeldPower {
  #last: HoldSample | null = null;
  #heldMs = 0;
  #stoodMs = 0;
  #rates = new RateSpread(0);
  #resolutionWh: number;
  /** Since the move at which the last rate ended; null: no move has been seen with this value. */
  #interval: { from: HoldSample; longestGapMs: number } | null = null;

  /** `resolutionWh` is what was known of it before a restart. */
  constructor(resolutionWh = COARSEST_WH) {
    this.#resolutionWh = resolutionWh;
  }

  /** The register's smallest move. */
  get resolutionWh(): number {
    return this.#resolutionWh;
  }

  get powerW(): number {
    return this.#last?.powerW ?? 0;
  }

  /** How long the power has had its value, without the times in which no message came. */
  get heldMs(): number {
    return this.#heldMs;
  }

  /** 0 W is never frozen, because a device without a power shows the same. */
  get isFrozen(): boolean {
    return this.powerW !== 0 && this.#heldMs >= MIN_FROZEN_MS && this.#rates.hasChanged;
  }

  /** What this value adds up to while both registers have stood still; 0 as long as their resolution explains that. */
  get missedWh(): number {
    const limitMs = Math.max(MAX_UNSENT_MS, (this.#resolutionWh * HOUR_MS) / LEAST_LOAD_W);
    return this.#stoodMs > limitMs ? Math.round((Math.abs(this.powerW) * this.#stoodMs) / HOUR_MS) : 0;
  }

  observe(sample: HoldSample): void {
    const last = this.#last;
    this.#last = sample;

    const movedWh = last === null ? 0 : sample.countedWh - last.countedWh;
    if (movedWh > 0) this.#resolutionWh = Math.min(this.#resolutionWh, movedWh);

    if (sample.powerW !== last?.powerW) {
      this.#heldMs = 0;
      this.#stoodMs = 0;
      this.#rates = new RateSpread(sample.powerW);
      this.#interval = null;
      return;
    }

    const gapMs = sample.atMs - last.atMs;
    const isUnbroken = gapMs >= 0 && gapMs <= MAX_SAMPLE_GAP_MS && movedWh >= 0;
    if (isUnbroken) this.#heldMs += gapMs;
    else this.#interval = null;

    if (sample.totalWh !== last.totalWh) this.#stoodMs = 0;
    else if (isUnbroken) this.#stoodMs += gapMs;

    if (this.#interval !== null) this.#interval.longestGapMs = Math.max(this.#interval.longestGapMs, gapMs);
    if (movedWh > 0 && isUnbroken) this.#measureRate(sample, gapMs);
  }

  /** A register is exact only when it moves, and that moment lies anywhere in the gap before the message. */
  #measureRate(sample: HoldSample, gapMs: number): void {
    if (this.#interval !== null) {
      const { from, longestGapMs } = this.#interval;
      const ms = sample.atMs - from.atMs;
      if (ms < MIN_RATE_MS) return;

      const wh = sample.countedWh - from.countedWh;
      const shortestMs = Math.max(1, ms - longestGapMs);
      this.#rates.add({
        leastW: HOUR_MS * Math.max((wh - this.#resolutionWh) / ms, wh / (ms + longestGapMs)),
        mostW: HOUR_MS * Math.min((wh + this.#resolutionWh) / ms, wh / shortestMs),
      });
    }

    this.#interval = { from: sample, longestGapMs: gapMs };
  }
}
