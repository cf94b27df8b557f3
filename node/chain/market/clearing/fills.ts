/** Helpers shared by the auction rules: input checks, pro-rata shares, and building an auction from fills. */

import { assert } from '../../../platform/util/errors.ts';
import { floorDiv } from '../../protocol/units.ts';
import type { Auction, Fill } from './auction.ts';
import { MAX_BOOK_ROWS } from './curves.ts';
import { ASK, BID, type Book } from './interface.ts';
import { type FillPair, pairFills } from './pairing.ts';
import { ration } from './ration.ts';

/** @throws Error if the book has more than 2^21 rows, an unknown zone or side, or a fee is out of range */
export function assertBook(book: Book, feeMicroEurPerKwh: readonly number[]): void {
  assert(book.count >= 0 && book.count <= MAX_BOOK_ROWS, 'a book has at most 2^21 rows');
  for (const fee of feeMicroEurPerKwh) {
    assert(Number.isInteger(fee) && fee >= 0 && fee < 2 ** 31, 'a fee is an integer in 0..2^31-1');
  }

  for (let i = 0; i < book.count; i++) {
    const known = book.zone[i]! < feeMicroEurPerKwh.length && book.side[i]! <= ASK;
    assert(known, 'every row has a zone of the tariff and a side');
  }
}

/** Both legs between the zones of two orders; 0 inside a zone. */
export function networkFee(
  book: Book,
  fees: readonly number[],
  sellerIndex: number,
  buyerIndex: number,
): number {
  const from = book.zone[sellerIndex]!;
  const to = book.zone[buyerIndex]!;
  return from === to ? 0 : fees[from]! + fees[to]!;
}

/** Sum of `energyWh` over rows. */
export function offeredWh(book: Book, rows: readonly number[]): number {
  return rows.reduce((sum, row) => sum + book.energyWh[row]!, 0);
}

/**
 * Gives these rows a total of `totalWh`, at most their sum, pro rata by energy.
 *
 * Shares are floored; single Wh that are missing go to the largest remainders, ties by ascending rank.
 */
export function shareProRata(
  book: Book,
  rows: readonly number[],
  totalWh: number,
  filledWh: Uint32Array,
): void {
  const zones = rows.reduce((most, row) => Math.max(most, book.zone[row]! + 1), 0);
  const ranges = Array.from({ length: zones }, () => ({ lowWh: 0, highWh: 0, offeredWh: 0 }));
  for (const row of rows) {
    const range = ranges[book.zone[row]!]!;
    range.highWh += book.energyWh[row]!;
    range.offeredWh = range.highWh;
  }

  ration(book, rows, ranges, totalWh, filledWh);
}

/** Pairs filled asks with filled bids using `pairFills`: within each zone by rank, then the rest across zones. */
export function pairFilled(book: Book, zoneCount: number, filledWh: Uint32Array): FillPair[] {
  const netImportWh = new Array<number>(zoneCount).fill(0);
  let tradedWh = 0;
  for (let i = 0; i < book.count; i++) {
    const wh = filledWh[i]!;
    netImportWh[book.zone[i]!]! += book.side[i] === BID ? wh : -wh;
    if (book.side[i] === BID) tradedWh += wh;
  }

  return pairFills(book, {
    filledWh,
    zonePriceMicroEurPerKwh: netImportWh.map(() => null),
    hubPriceMicroEurPerKwh: null,
    zoneNetImportWh: netImportWh,
    tradedWh,
  });
}

/** Sums fills into an auction. Zone prices are means over the zone's bids and asks by Wh, rounded down. */
export function buildAuction(book: Book, zoneCount: number, fills: Fill[]): Auction {
  const filledWh = new Uint32Array(book.count);
  const zoneWh = new Array<number>(zoneCount).fill(0);
  const zoneNanoEur = new Array<bigint>(zoneCount).fill(0n);
  let tradedWh = 0;

  for (const fill of fills) {
    const { sellerIndex, buyerIndex, energyWh } = fill;
    filledWh[sellerIndex]! += energyWh;
    filledWh[buyerIndex]! += energyWh;
    tradedWh += energyWh;

    const from = book.zone[sellerIndex]!;
    const to = book.zone[buyerIndex]!;
    zoneWh[from]! += energyWh;
    zoneWh[to]! += energyWh;
    zoneNanoEur[from]! += BigInt(energyWh) * BigInt(fill.sellerPriceMicroEurPerKwh);
    zoneNanoEur[to]! += BigInt(energyWh) * BigInt(fill.buyerPriceMicroEurPerKwh);
  }

  const zonePriceMicroEurPerKwh = zoneWh.map((wh, zone) =>
    wh === 0 ? null : Number(floorDiv(zoneNanoEur[zone]!, BigInt(wh))),
  );
  return { fills, filledWh, zonePriceMicroEurPerKwh, tradedWh };
}
