/** A certificate for `clearKda`, verifiable from the orders in linear time, without sorting. */
import { assert } from '../../../platform/util/errors.ts';
import type { AuctionTerms } from './auction.ts';
import { assertBook } from './fills.ts';
import { BID, type Book, type Clearing } from './interface.ts';
import { fillOrders, type ZoneMargin } from './kda.ts';
import { fillsHold, findMargins } from './margins.ts';
import { deriveSupport, deriveZonePrices, middle, type Support } from './support.ts';

/** The certified figures of one zone. */
export interface ZoneCertificate {
  /** Null if nothing was traded. */
  priceMicroEurPerKwh: number | null;
  /** Bought minus sold. */
  netImportWh: number;
  /** The highest limit of accepted asks and rejected bids; null if there is none. */
  lowMicroEurPerKwh: number | null;
  /** The lowest limit of accepted bids and rejected asks; null if there is none. */
  highMicroEurPerKwh: number | null;
}

/** The outcome of a call auction with the bounds that justify its prices. Plain numbers, so JSON-serialisable. */
export interface Certificate {
  /** Per order of the book. */
  filledWh: number[];
  tradedWh: number;
  /**
   * Midpoint of the hub prices that support the fills. Equals the clearing's hub price if energy crosses zones, but is
   * also stated if none does; null if a side of the book is empty.
   */
  hubPriceMicroEurPerKwh: number | null;
  zones: ZoneCertificate[];
}

/** Why a certificate is invalid. */
export type CertificateFault =
  /** A part is missing, has the wrong length, or is not an integer in its range. */
  | { kind: 'shape'; part: string }
  /** An order that must be full, must be empty, or has a wrong share at the margin. */
  | {
      kind: 'inside-not-full' | 'outside-not-empty' | 'margin-share';
      row: number;
      statedWh: number;
      expectedWh: number;
    }
  /** A figure of a zone that does not follow from the fills. */
  | {
      kind: 'zone-price' | 'imported-energy' | 'price-low' | 'price-high';
      zone: number;
      stated: number | null;
      expected: number | null;
    }
  /** A figure of the market that does not follow from the fills. */
  | { kind: 'hub-price' | 'traded-energy'; stated: number | null; expected: number | null }
  /** The fills have no supporting prices, and the stated prices do not identify the wrong order. */
  | { kind: 'unsupported' };

type Tariffed = Pick<AuctionTerms, 'tariff'>;

const bound = (price: number): number | null => (Number.isFinite(price) ? price : null);

/** Certifies a clearing of this book under this tariff. Time O(n + zones). */
export function buildCertificate(book: Book, clearing: Clearing, terms: Tariffed): Certificate {
  const support = deriveSupport(book, terms.tariff.feeMicroEurPerKwh, clearing.filledWh);
  assert(support.consistent, 'a clearing has supporting prices');

  return {
    filledWh: Array.from(clearing.filledWh),
    tradedWh: clearing.tradedWh,
    hubPriceMicroEurPerKwh: middle(support.hub),
    zones: support.zones.map(({ price }, z) => ({
      priceMicroEurPerKwh: clearing.zonePriceMicroEurPerKwh[z]!,
      netImportWh: clearing.zoneNetImportWh[z]!,
      lowMicroEurPerKwh: bound(price.low),
      highMicroEurPerKwh: bound(price.high),
    })),
  };
}

/** Prices stay below 2^33: an int32 limit and two legs. */
const isPrice = (value: unknown) =>
  value === null || (Number.isInteger(value) && Math.abs(value as number) < 2 ** 33);

function findShapeFaults(book: Book, zoneCount: number, certificate: Certificate): CertificateFault[] {
  const { filledWh, tradedWh, hubPriceMicroEurPerKwh, zones } = certificate;
  const wrong: string[] = [];

  if (!Array.isArray(filledWh) || filledWh.length !== book.count) wrong.push('filledWh');
  else {
    for (const [i, wh] of filledWh.entries()) {
      if (!Number.isInteger(wh) || wh < 0 || wh > book.energyWh[i]!) wrong.push(`filledWh[${i}]`);
    }
  }

  if (!Number.isSafeInteger(tradedWh)) wrong.push('tradedWh');
  if (!isPrice(hubPriceMicroEurPerKwh)) wrong.push('hubPriceMicroEurPerKwh');

  if (!Array.isArray(zones) || zones.length !== zoneCount) wrong.push('zones');
  else {
    for (const [z, zone] of zones.entries()) {
      const prices = [zone.priceMicroEurPerKwh, zone.lowMicroEurPerKwh, zone.highMicroEurPerKwh];
      if (!Number.isSafeInteger(zone.netImportWh) || !prices.every(isPrice)) wrong.push(`zones[${z}]`);
    }
  }

  return wrong.map((part) => ({ kind: 'shape', part }));
}

/** The margins that follow from fills alone; all null while a side of the book is empty. */
function deriveMargins(book: Book, fees: readonly number[], support: Support): (ZoneMargin | null)[] {
  const hub = middle(support.hub);
  if (hub === null) return fees.map(() => null);

  return findMargins(
    book,
    fees,
    hub,
    support.zones.map((zone) => middle(zone.price)),
  );
}

/** The margins that the certificate's figures claim. */
function readStatedMargins(
  book: Book,
  fees: readonly number[],
  certificate: Certificate,
): (ZoneMargin | null)[] {
  const hub = certificate.hubPriceMicroEurPerKwh;
  if (hub === null) return fees.map(() => null);

  const own = certificate.zones.map(({ lowMicroEurPerKwh: low, highMicroEurPerKwh: high }) =>
    middle({ low: low ?? -Infinity, high: high ?? Infinity }),
  );
  return findMargins(book, fees, hub, own);
}

/** Finds every order whose fill differs from the one that these margins imply. */
function findOrderFaults(
  book: Book,
  margins: readonly (ZoneMargin | null)[],
  filledWh: readonly number[],
): CertificateFault[] {
  const expected = fillOrders(book, margins);
  const faults: CertificateFault[] = [];
  for (const [row, statedWh] of filledWh.entries()) {
    const expectedWh = expected[row]!;
    if (statedWh === expectedWh) continue;

    const price = margins[book.zone[row]!]?.priceMicroEurPerKwh ?? null;
    const limit = book.limitMicroEurPerKwh[row]!;
    const inside = price !== null && (book.side[row] === BID ? limit > price : limit < price);
    const kind = limit === price ? 'margin-share' : inside ? 'inside-not-full' : 'outside-not-empty';
    faults.push({ kind, row, statedWh, expectedWh });
  }

  return faults;
}

/** Finds every stated figure that differs from the one that the fills imply. */
function findFigureFaults(
  fees: readonly number[],
  support: Support,
  certificate: Certificate,
): CertificateFault[] {
  const faults: CertificateFault[] = [];
  const prices = deriveZonePrices(support, fees);

  for (const [zone, stated] of certificate.zones.entries()) {
    const { netImportWh, price } = support.zones[zone]!;
    const figures = [
      ['zone-price', stated.priceMicroEurPerKwh, prices[zone]!],
      ['imported-energy', stated.netImportWh, netImportWh],
      ['price-low', stated.lowMicroEurPerKwh, bound(price.low)],
      ['price-high', stated.highMicroEurPerKwh, bound(price.high)],
    ] as const;
    for (const [kind, is, expected] of figures) {
      if (is !== expected) faults.push({ kind, zone, stated: is, expected });
    }
  }

  const hub = middle(support.hub);
  if (certificate.hubPriceMicroEurPerKwh !== hub)
    faults.push({ kind: 'hub-price', stated: certificate.hubPriceMicroEurPerKwh, expected: hub });

  return faults;
}

/**
 * Checks a certificate against its book; an empty list means that it matches the result of `clearKda`.

 * Three linear passes: the fills imply the admissible prices, the orders must fill as those prices demand, and
 * every stated price and sum must equal the implied one.

 * @throws Error if the book has more than 2^21 rows, an unknown zone or side, or a fee is out of range
 */
export function checkCertificate(book: Book, terms: Tariffed, certificate: Certificate): CertificateFault[] {
  const fees = terms.tariff.feeMicroEurPerKwh;
  assertBook(book, fees);

  const misshapen = findShapeFaults(book, fees.length, certificate);
  if (misshapen.length > 0) return misshapen;

  const { filledWh } = certificate;
  const support = deriveSupport(book, fees, filledWh);
  const margins = support.consistent ? deriveMargins(book, fees, support) : null;

  // Wrong fills may imply wrong prices, so the stated prices are tried first to identify the faulty orders.
  if (margins === null || !fillsHold(book, margins, filledWh)) {
    const byStated = findOrderFaults(book, readStatedMargins(book, fees, certificate), filledWh);
    if (byStated.length > 0) return byStated;
    const byDerived = margins === null ? [] : findOrderFaults(book, margins, filledWh);
    return byDerived.length > 0 ? byDerived : [{ kind: 'unsupported' }];
  }

  const faults = findFigureFaults(fees, support, certificate);
  const boughtWh = filledWh.reduce((sum, wh, i) => sum + (book.side[i] === BID ? wh : 0), 0);
  if (certificate.tradedWh !== boughtWh)
    faults.push({ kind: 'traded-energy', stated: certificate.tradedWh, expected: boughtWh });

  return faults;
}
