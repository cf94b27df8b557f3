/** Computes in linear time the prices that support given fills: the dual of the call auction. */

import { clamp } from '../../protocol/units.ts';
import { BID, type Book } from './interface.ts';
import { midpoint, type PriceInterval } from './prices.ts';

/** A zone's fills and the prices at which they are optimal for each of its orders; empty if low > high. */
export interface ZoneSupport {
  netImportWh: number;
  traded: boolean;
  /** From the highest limit of accepted asks and rejected bids to the lowest of accepted bids and rejected asks. */
  price: PriceInterval;
}

/** The fills of a whole market with the prices that follow from them. */
export interface Support {
  zones: ZoneSupport[];
  /** The hub prices that support all fills; infinite bounds where a side of the book is empty. */
  hub: PriceInterval;
  /** Whether sold equals bought and some hub price supports all fills. */
  consistent: boolean;
}

/** Midpoint of an interval; null if either end is unbounded. */
export function middle(interval: PriceInterval): number | null {
  return Number.isFinite(interval.low) && Number.isFinite(interval.high) ? midpoint(interval) : null;
}

/** An order that is filled in part counts as accepted and as rejected. */
function findZoneSupports(book: Book, zoneCount: number, filledWh: ArrayLike<number>): ZoneSupport[] {
  const zones = Array.from({ length: zoneCount }, () => ({
    netImportWh: 0,
    traded: false,
    price: { low: -Infinity, high: Infinity },
  }));

  for (let i = 0; i < book.count; i++) {
    const zone = zones[book.zone[i]!]!;
    const wh = filledWh[i]!;
    const limit = book.limitMicroEurPerKwh[i]!;
    const isBid = book.side[i] === BID;
    const accepted = wh > 0;
    const rejected = wh < book.energyWh[i]!;

    zone.netImportWh += isBid ? wh : -wh;
    zone.traded ||= accepted;
    if (isBid ? rejected : accepted) zone.price.low = Math.max(zone.price.low, limit);
    if (isBid ? accepted : rejected) zone.price.high = Math.min(zone.price.high, limit);
  }

  return zones;
}

/**
 * Derives the supporting prices from fills alone. Time O(n + zones).
 *
 * An importing zone's price lies a leg above the hub's, an exporting one's a leg below, a balanced one's in between.
 * By linear duality fills that balance and have such prices maximise welfare, and all optima share these prices.
 */
export function deriveSupport(book: Book, fees: readonly number[], filledWh: ArrayLike<number>): Support {
  const zones = findZoneSupports(book, fees.length, filledWh);
  const hub = { low: -Infinity, high: Infinity };
  for (const [z, { price, netImportWh }] of zones.entries()) {
    const fee = fees[z]!;
    hub.low = Math.max(hub.low, price.low + (netImportWh < 0 ? fee : -fee));
    hub.high = Math.min(hub.high, price.high + (netImportWh > 0 ? -fee : fee));
  }

  const balanced = zones.reduce((sum, zone) => sum + zone.netImportWh, 0) === 0;
  const supported = hub.low <= hub.high && zones.every(({ price }) => price.low <= price.high);
  return { zones, hub, consistent: balanced && supported };
}

/** The zone prices `clearKda` sets for consistent fills; null for a zone without trades. */
export function deriveZonePrices(support: Support, fees: readonly number[]): (number | null)[] {
  const own = support.zones.map((zone) => (zone.traded ? middle(zone.price) : null));
  let reference = middle(support.hub);
  if (reference !== null && support.zones.every((zone) => zone.netImportWh === 0)) {
    const low = own.reduce<number>((most, at, z) => Math.max(most, (at ?? -Infinity) - fees[z]!), -Infinity);
    const high = own.reduce<number>((least, at, z) => Math.min(least, (at ?? Infinity) + fees[z]!), Infinity);
    if (low > -Infinity) reference = clamp(midpoint({ low, high }), support.hub.low, support.hub.high);
  }

  return support.zones.map(({ traded, netImportWh }, z) => {
    if (!traded || reference === null) return null;
    if (netImportWh !== 0) return reference + Math.sign(netImportWh) * fees[z]!;
    return clamp(own[z]!, reference - fees[z]!, reference + fees[z]!);
  });
}
