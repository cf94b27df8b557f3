/** When day-ahead prices become known, so that no plan uses a price before a real home could. */
import { firstInstantAt, offsetMsAt } from '../../../platform/time/time-zone.ts';
import { DAY_MS, HOUR_MS } from '../../../platform/util/time.ts';

export interface Publication {
  /** The hour at which the next day's prices are known. */
  readonly hour?: number | undefined;
  readonly timeZone?: string | undefined;
}

const DEFAULT_HOUR = 13;
/** Europe's coupled auction keeps Central European time in every country. */
const EUROPEAN_MARKET_ZONE = 'Europe/Brussels';

/** Returns a function from an instant to the end of the last day that is published by then, both UTC ms. */
export function createPublicationClock(
  communityZone: string,
  { hour = DEFAULT_HOUR, timeZone }: Publication = {},
): (nowMs: number) => number {
  const marketZone = timeZone ?? (communityZone.startsWith('Europe/') ? EUROPEAN_MARKET_ZONE : communityZone);
  // A plan asks about a whole day at the same instant, and time zone lookups are slow.
  let latest = { nowMs: Number.NaN, untilMs: 0 };

  return (nowMs) => {
    if (nowMs !== latest.nowMs) {
      const auctionDay = Math.floor((nowMs + offsetMsAt(nowMs, marketZone) - hour * HOUR_MS) / DAY_MS);
      latest = { nowMs, untilMs: firstInstantAt((auctionDay + 2) * DAY_MS, marketZone) };
    }
    return latest.untilMs;
  };
}
