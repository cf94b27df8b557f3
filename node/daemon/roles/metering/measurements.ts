/** Finds what is new in a meter's messages: registers can be coarse, repeated or late, and power wrongly signed. */
import type { Reading } from '../../../home/metering/reading.ts';
import { MINUTE_MS } from '../../../platform/util/time.ts';

export type MeterMessage = Pick<Reading, 'atMs' | 'importWh' | 'exportWh'> & Partial<Pick<Reading, 'powerW'>>;

const REGISTERS = ['importWh', 'exportWh'] as const;
/** A set-point and a power agree within this share of the set-point. */
const AGREEING_SHARE = 0.35;
/** A smaller set-point is lost in the inverter's own error. */
const MIN_COMPARED_W = 100;
const VOTES = { needed: 3, most: 10 };
/** An inverter and a meter show a new set-point within this time. */
const RESPONSE_MS = 30_000;
/** The delays that are tried. A shorter one does no harm. */
const DELAYS_MS = [0, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15].map((minutes) => minutes * MINUTE_MS);
const MATCHING_SHARE = 0.05;
const MIN_MATCHED_WH = 5;
/** Another delay is taken once it has matched for this much longer, and this often. */
const LEAD_MS = 6 * MINUTE_MS;
const MIN_MATCHES = 4;
const SHARED_MISS = 0.2;

export interface RegisterChange {
  /** Import minus export since the last change. */
  readonly netWh: number;
  /** How much of it may have flowed at another time. */
  readonly toleranceWh: number;
}

/** Learns the registers' resolution from their changes. A register is exact only at the moment when it changes. */
export function createRegisterChanges(first: MeterMessage) {
  let shown = first;
  let resolutionWh = Number.POSITIVE_INFINITY;
  /** The registers that moved in the last change; null: there was none yet. */
  let lastMoved: string | null = null;
  let lastChangeWh = 0;
  let wasRepeated = false;

  function findToleranceWh(moved: string): number {
    if (!wasRepeated || moved === lastMoved) return 0;

    // The first value may be of any age. Later, the register that stood still hides up to its resolution.
    return lastMoved === null ? Number.POSITIVE_INFINITY : resolutionWh - 1;
  }

  return {
    /** Null: the message repeats the registers. */
    read(message: MeterMessage): RegisterChange | null {
      const moved = REGISTERS.filter((name) => message[name] !== shown[name]);
      if (moved.length === 0) {
        wasRepeated = true;
        return null;
      }

      const sizesWh = moved.map((name) => Math.abs(message[name] - shown[name]));
      resolutionWh = Math.min(resolutionWh, ...sizesWh);
      const change = {
        netWh: message.importWh - shown.importWh - (message.exportWh - shown.exportWh),
        toleranceWh: findToleranceWh(moved.join()),
      };

      shown = message;
      lastMoved = moved.join();
      lastChangeWh = Math.max(...sizesWh);
      wasRepeated = false;
      return change;
    },
    /** Whether the registers should have changed long ago, if `flowWh` has flowed since they last did. */
    isOverdue: (flowWh: number): boolean => Math.abs(flowWh) > 2 * lastChangeWh,
  };
}

/** Believes a meter's power once it has agreed with set-points, which proves its sign and unit, and while it moves. */
export function createPowerCheck() {
  let votes = 0;
  let held = { powerW: 0, requestedW: 0, sinceRequestMs: null as number | null };

  /** `repeated`: as in the last message. `frozen`: also long after a new set-point. */
  return (atMs: number, powerW: number, requestedW: number): 'doubted' | 'new' | 'repeated' | 'frozen' => {
    const agrees = (watts: number): boolean =>
      Math.abs(requestedW) >= MIN_COMPARED_W &&
      Math.abs(watts - requestedW) <= AGREEING_SHARE * Math.abs(requestedW);
    if (agrees(powerW)) votes = Math.min(VOTES.most, votes + 1);
    if (agrees(-powerW)) votes = Math.max(-VOTES.most, votes - 1);

    const isNew = powerW !== held.powerW;
    if (isNew) held = { powerW, requestedW, sinceRequestMs: null };
    else if (requestedW !== held.requestedW) held.sinceRequestMs ??= atMs;

    if (votes < VOTES.needed) return 'doubted';
    if (isNew) return 'new';
    return atMs - (held.sinceRequestMs ?? atMs) >= RESPONSE_MS ? 'frozen' : 'repeated';
  };
}

/** Learns how late the registers are: the delay at which they best repeat the set-points. */
export function createDelayEstimate(
  first: MeterMessage,
  sumRequestedWh: (from: number, until: number) => number,
) {
  let start = first;
  let delayMs = 0;
  /** By delay: the recent time in which the registers matched the set-points at that delay, but not at the one in use. */
  let leadsMs = DELAYS_MS.map(() => 0);

  function learnMs(message: MeterMessage): number {
    const ms = message.atMs - start.atMs;
    const netWh = message.importWh - start.importWh - (message.exportWh - start.exportWh);
    if (ms < MINUTE_MS || netWh === 0) return delayMs;

    const matches = (byMs: number): boolean => {
      const askedWh = sumRequestedWh(start.atMs - byMs, message.atMs - byMs);
      const toleranceWh = 1 + MATCHING_SHARE * Math.abs(askedWh);
      return Math.abs(askedWh) >= MIN_MATCHED_WH && Math.abs(netWh - askedWh) <= toleranceWh;
    };
    // A restless load matches some delay by chance, so a miss counts twice. Where a load exceeds the battery's power,
    // the right delay misses too, so a miss that the delay in use shares counts little.
    const weightMs = Math.min(ms, LEAD_MS / MIN_MATCHES);
    const [gainMs, lossMs] = matches(delayMs) ? [0, 2 * weightMs] : [weightMs, SHARED_MISS * weightMs];
    leadsMs = DELAYS_MS.map((byMs, i) => Math.max(0, leadsMs[i]! + (matches(byMs) ? gainMs : -lossMs)));
    start = message;

    const bestMs = Math.max(...leadsMs);
    if (bestMs >= LEAD_MS) {
      delayMs = DELAYS_MS[leadsMs.indexOf(bestMs)]!;
      leadsMs.fill(0);
    }
    return delayMs;
  }

  return { learnMs, seemsLate: (): boolean => delayMs > 0 || Math.max(...leadsMs) >= MINUTE_MS };
}
