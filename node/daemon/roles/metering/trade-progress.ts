/** Delivery progress of a step's trade: metered up to the newest reading, and assumed as requested since then. */
import { calendarMs, calendarStepAt } from '../../../chain/market/windows.ts';
import type { Genesis } from '../../../chain/protocol/types.ts';
import { HOUR_MS, MINUTE_MS } from '../../../platform/util/time.ts';

/** Covers meters that report hourly. */
const MAX_READING_AGE_MS = HOUR_MS + 5 * MINUTE_MS;
/** Time constant of the mean error. */
const ERROR_MEMORY_MS = 15 * MINUTE_MS;

/** Energies and powers are import minus export. */
export interface Progress {
  readonly deliveredWh: number;
  /** The part of the step, 0..1, that passed before the node started to follow the meter. */
  readonly unseenShare: number;
  /** How far the meter recently ran above the set-point, as when a load exceeds the battery's power. */
  readonly errorW: number;
}

export function createTradeProgress(genesis: Genesis) {
  const { stepNominalMs } = genesis.params;
  const stepOf = (atMs: number) => calendarStepAt(genesis, atMs);
  let meter: { step: number; atMs: number; netWh: number; startWh: number } | null = null;
  /** Set-points in order; each holds until the next. */
  let requests: { fromMs: number; gridW: number }[] = [];
  let errorW = 0;
  let firstMs = 0;

  function requestedWh(fromMs: number, untilMs: number): number {
    const wattMs = requests.reduce((sum, request, i) => {
      const endMs = Math.min(untilMs, requests[i + 1]?.fromMs ?? untilMs);
      return sum + request.gridW * Math.max(0, endMs - Math.max(request.fromMs, fromMs));
    }, 0);
    return wattMs / HOUR_MS;
  }

  function learnError(ms: number, meteredWh: number, askedWh: number): void {
    if (ms === 0) return;
    const latestW = askedWh === 0 ? 0 : ((meteredWh - askedWh) * HOUR_MS) / ms;
    errorW += (latestW - errorW) * Math.min(1, ms / ERROR_MEMORY_MS);
  }

  return {
    stepOf,
    requestedWh,
    read(atMs: number, netWh: number): void {
      if (meter !== null && atMs < meter.atMs) return;

      const step = stepOf(atMs);
      let startWh = meter?.startWh ?? netWh;
      if (meter === null) firstMs = atMs;
      else {
        learnError(atMs - meter.atMs, netWh - meter.netWh, requestedWh(meter.atMs, atMs));
        const share = (calendarMs(genesis, step) - meter.atMs) / (atMs - meter.atMs);
        if (meter.step !== step) startWh = meter.netWh + share * (netWh - meter.netWh);
      }

      meter = { step, atMs, netWh, startWh };
    },
    request(fromMs: number, gridW: number): void {
      const oldestMs = fromMs - MAX_READING_AGE_MS - stepNominalMs;
      const isRecent = (i: number) => (requests[i + 1]?.fromMs ?? fromMs) >= oldestMs;
      requests = [...requests.filter((_, i) => isRecent(i)), { fromMs, gridW }];
    },
    /** Null: the meter is silent. */
    at(step: number, nowMs: number): Progress | null {
      if (meter === null || nowMs - meter.atMs > MAX_READING_AGE_MS) return null;

      const meteredWh = meter.step === step ? meter.netWh - meter.startWh : 0;
      const sinceMs = Math.max(meter.atMs, calendarMs(genesis, step));
      const askedWh = requestedWh(sinceMs, nowMs);
      const errorWh = askedWh === 0 ? 0 : (errorW * (nowMs - sinceMs)) / HOUR_MS;

      const unseenShare = Math.max(0, firstMs - calendarMs(genesis, step)) / stepNominalMs;
      return { deliveredWh: meteredWh + askedWh + errorWh, unseenShare, errorW };
    },
  };
}
