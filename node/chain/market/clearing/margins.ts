/** Verifies that fills match those of `clearKda` at given prices, without sorting. */
import { ASK, BID, type Book } from './interface.ts';
import { computeMarginRanges, type ZoneMargin } from './kda.ts';
import { type MarginRange, proRata, shareOverZones } from './ration.ts';

/** Minimum net import of every zone at its price: bids above the price minus asks at or below it. */
function computeLeastImports(book: Book, prices: readonly number[]): Float64Array {
  const importWh = new Float64Array(prices.length);
  for (let i = 0; i < book.count; i++) {
    const z = book.zone[i]!;
    const above = book.limitMicroEurPerKwh[i]! > prices[z]!;
    if (book.side[i] === BID) importWh[z]! += above ? book.energyWh[i]! : 0;
    else importWh[z]! -= above ? 0 : book.energyWh[i]!;
  }
  return importWh;
}

/**
 * The margins of every zone at a hub price, as `clearKda` finds them in its sorted curves. Time O(n + zones).
 *
 * @param own per zone: the price at which it clears alone; null where it has one side only
 */
export function findMargins(
  book: Book,
  fees: readonly number[],
  hubPrice: number,
  own: readonly (number | null)[],
): (ZoneMargin | null)[] {
  const least = (hub: number) => {
    const importing = computeLeastImports(
      book,
      fees.map((fee) => hub + fee),
    );
    const exporting = computeLeastImports(
      book,
      fees.map((fee) => hub - fee),
    );
    return fees.map((_, z) => Math.max(0, importing[z]!) + Math.min(0, exporting[z]!));
  };
  const low = least(hubPrice);
  const high = least(hubPrice - 1);

  const margins = fees.map((fee, z): ZoneMargin | null => {
    const lone = low[z]! >= 0 && high[z]! <= 0;
    const price = lone ? own[z]! : hubPrice + (high[z]! > 0 ? fee : -fee);
    if (price === null) return null;
    const sums = { bidsAboveWh: 0, bidsAtWh: 0, asksBelowWh: 0, asksAtWh: 0 };
    return { priceMicroEurPerKwh: price, ...sums, netLowWh: low[z]!, netHighWh: high[z]! };
  });

  for (let i = 0; i < book.count; i++) {
    const margin = margins[book.zone[i]!]!;
    if (margin === null) continue;

    const apart = book.limitMicroEurPerKwh[i]! - margin.priceMicroEurPerKwh;
    if (book.side[i] === BID) {
      if (apart > 0) margin.bidsAboveWh += book.energyWh[i]!;
      else if (apart === 0) margin.bidsAtWh += book.energyWh[i]!;
    } else if (apart < 0) margin.asksBelowWh += book.energyWh[i]!;
    else if (apart === 0) margin.asksAtWh += book.energyWh[i]!;
  }

  return margins;
}

/** A marginal order and the remainder of its floored share. */
interface Candidate {
  row: number;
  remainder: number;
}

/** Summary of the shares of a zone's marginal orders on one side. */
interface ZoneShares {
  givenWh: number;
  raisedWh: number;
  /** The lowest-priority order that got an extra Wh, and the highest-priority one that did not. */
  lastRaised: Candidate | null;
  firstUnraised: Candidate | null;
}

/** Whether a gets an extra Wh before b: larger remainder, then ascending rank, then row. */
function precedes(book: Book, a: Candidate, b: Candidate): boolean {
  if (a.remainder !== b.remainder) return a.remainder > b.remainder;
  if (book.rank[a.row] !== book.rank[b.row]) return book.rank[a.row]! < book.rank[b.row]!;
  return a.row < b.row;
}

/** Shares per zone; null if a row has neither its floored share nor, with a remainder, 1 Wh more. */
function summariseShares(
  book: Book,
  rows: readonly number[],
  fractions: readonly { amountWh: number; offeredWh: number }[],
  filledWh: ArrayLike<number>,
): ZoneShares[] | null {
  const zones = fractions.map(
    (): ZoneShares => ({ givenWh: 0, raisedWh: 0, lastRaised: null, firstUnraised: null }),
  );

  for (const row of rows) {
    const z = book.zone[row]!;
    const { amountWh, offeredWh } = fractions[z]!;
    const { wh, remainder } = proRata(book.energyWh[row]!, amountWh, offeredWh);
    const odd = filledWh[row]! - wh;
    if (odd !== 0 && (odd !== 1 || remainder === 0)) return null;

    const zone = zones[z]!;
    const candidate = { row, remainder };
    zone.givenWh += filledWh[row]!;
    zone.raisedWh += odd;

    if (odd === 1) {
      if (zone.lastRaised === null || precedes(book, zone.lastRaised, candidate)) zone.lastRaised = candidate;
    } else if (remainder > 0) {
      if (zone.firstUnraised === null || precedes(book, candidate, zone.firstUnraised))
        zone.firstUnraised = candidate;
    }
  }

  return zones;
}

/**
 * Whether marginal orders of one side have exactly the shares `ration` gives them. Time O(rows + zones^2).

 * `ration` assigns extra Wh in one priority order over all zones, except that a zone is first raised to its lower
 * bound and stops at its upper bound.
 */
function sharesHold(
  book: Book,
  rows: readonly number[],
  of: { ranges: readonly MarginRange[]; totalWh: number },
  filledWh: ArrayLike<number>,
): boolean {
  const { heldWh, poolWh, poolOfferedWh } = shareOverZones(of.ranges, of.totalWh);
  const fractions = of.ranges.map(({ offeredWh }, z) => {
    const held = heldWh[z]!;
    return held === null ? { amountWh: poolWh, offeredWh: poolOfferedWh } : { amountWh: held, offeredWh };
  });

  const zones = summariseShares(book, rows, fractions, filledWh);
  if (zones === null || zones.reduce((sum, zone) => sum + zone.givenWh, 0) !== of.totalWh) return false;

  let last: Candidate | null = null;
  let first: Candidate | null = null;
  for (const [z, { givenWh, raisedWh, lastRaised, firstUnraised }] of zones.entries()) {
    const { lowWh, highWh } = of.ranges[z]!;
    const held = heldWh[z]!;
    if (held === null ? givenWh < lowWh || givenWh > highWh : givenWh !== held) return false;

    // Within a zone the orders that got an extra Wh precede the others.
    if (lastRaised !== null && firstUnraised !== null && precedes(book, firstUnraised, lastRaised))
      return false;

    if (held !== null) continue;
    const dueWh = Math.max(0, lowWh - (givenWh - raisedWh));
    if (lastRaised !== null && raisedWh > dueWh && (last === null || precedes(book, last, lastRaised)))
      last = lastRaised;
    const room = givenWh < highWh;
    if (room && firstUnraised !== null && (first === null || precedes(book, firstUnraised, first)))
      first = firstUnraised;
  }

  // Any order raised beyond a lower bound precedes every unraised order whose zone had room.
  return last === null || first === null || precedes(book, last, first);
}

/** Whether fills are full inside the margins, empty outside, and correctly rationed at them. Time O(n + zones^2). */
export function fillsHold(
  book: Book,
  margins: readonly (ZoneMargin | null)[],
  filledWh: ArrayLike<number>,
): boolean {
  const marginal: Record<number, number[]> = { [BID]: [], [ASK]: [] };
  for (let i = 0; i < book.count; i++) {
    const energyWh = book.energyWh[i]!;
    if (energyWh === 0 && filledWh[i] === 0) continue;

    const margin = margins[book.zone[i]!]!;
    const side = book.side[i]!;
    const limit = book.limitMicroEurPerKwh[i]!;
    if (margin !== null && limit === margin.priceMicroEurPerKwh) {
      marginal[side]!.push(i);
      continue;
    }

    const price = margin?.priceMicroEurPerKwh ?? Number.NaN;
    const inside = side === BID ? limit > price : limit < price;
    if (filledWh[i] !== (inside ? energyWh : 0)) return false;
  }

  const { bids, asks, bidsWh, asksWh } = computeMarginRanges(margins);
  return (
    sharesHold(book, marginal[BID]!, { ranges: bids, totalWh: bidsWh }, filledWh) &&
    sharesHold(book, marginal[ASK]!, { ranges: asks, totalWh: asksWh }, filledWh)
  );
}
