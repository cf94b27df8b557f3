/** The clock used to timestamp readings: the system clock, unless other clocks show that it is wrong. */
import type { GatewayOptions } from '../../../home/metering/gateway.ts';
import type { ReadingStore } from '../../../home/metering/reading-store.ts';
import { DAY_MS } from '../../../platform/util/time.ts';
import type { PeerClock } from './peer-clock.ts';

/** A meter's timestamp this close to a clock confirms that clock; it includes the delivery. */
const METER_TOLERANCE_MS = 30_000;
/** A meter further ahead than this has a wrong date; no power cut lasts so long. */
const MAX_STALE_MS = 30 * DAY_MS;

export interface MeterClock {
  /** Unix ms. */
  nowMs(): number;
  /** Takes a message's timestamp. `wasReliable`: before this start, the meter's clock agreed with the node's. */
  onMeterTime(atMs: number, wasReliable: boolean): void;
}

/**
 * A majority of the peers decides. Where they are split, as with a single peer, the meter's timestamps decide. Before any
 * measurement, a reliable meter that is ahead is followed: a computer without a battery-backed clock boots in the past.
 */
export function createMeterClock(
  peers: Pick<PeerClock, 'offset' | 'offsetsMs' | 'epoch' | 'systemMs'>,
): MeterClock {
  let byMeter = { offsetMs: 0, epoch: 0 };
  let isFreshBoot = true;

  function correctionMs(): number {
    const offset = peers.offset();
    if (offset?.state === 'wrong') return offset.offsetMs;
    return offset?.state !== 'ok' && byMeter.epoch === peers.epoch() ? byMeter.offsetMs : 0;
  }

  return {
    nowMs: () => peers.systemMs() - correctionMs(),
    onMeterTime(atMs, wasReliable) {
      const epoch = peers.epoch();
      const meterOffsetMs = peers.systemMs() - atMs;
      const distanceMs = (offsetMs: number) => Math.abs(offsetMs - meterOffsetMs);

      const candidates = [0, ...peers.offsetsMs()];
      const nearestMs = candidates.reduce((best, ms) => (distanceMs(ms) < distanceMs(best) ? ms : best));
      const isConfirmed = distanceMs(nearestMs) <= METER_TOLERANCE_MS;

      if (isConfirmed || candidates.length > 1 || epoch > 0) isFreshBoot = false;
      if (isConfirmed) byMeter = { offsetMs: nearestMs, epoch };
      else if (isFreshBoot && wasReliable && meterOffsetMs >= -MAX_STALE_MS) {
        // Delivery only makes a timestamp older, so the one furthest ahead is the most exact.
        byMeter = { offsetMs: Math.min(byMeter.offsetMs, meterOffsetMs), epoch };
      }
    },
  };
}

/** Connects a gateway to the clock. Call it before the first message is stored. */
export function gatewayClock(
  { clock, nowMs: calendarMs }: { clock?: MeterClock; nowMs: () => number },
  store: Pick<ReadingStore, 'head'>,
  meterIds: readonly string[],
): Pick<GatewayOptions, 'wallMs' | 'onMeterTime'> {
  if (clock === undefined) return { wallMs: Date.now };

  const reliable = meterIds.filter((meterId) => {
    const last = store.head(meterId);
    // A reading whose two times are equal was stamped by the node.
    const lagMs = last === null ? 0 : Math.abs(last.receivedMs - last.atMs);
    return lagMs > 0 && lagMs <= METER_TOLERANCE_MS;
  });

  return {
    wallMs: clock.nowMs,
    onMeterTime(meterId, atMs) {
      // In a shifted or accelerated calendar, a timestamp may be calendar time.
      if (Math.abs(calendarMs() - clock.nowMs()) > METER_TOLERANCE_MS) return;
      clock.onMeterTime(atMs, reliable.includes(meterId));
    },
  };
}
