import { describe, expect, it } from 'vitest';
import type { Certificate } from './certificate.ts';
import { buildCertificate, checkCertificate } from './certificate.ts';
import { ASK, BID } from './interface.ts';
import { clearKda } from './kda.ts';
import { bookOf } from './testing/markets.ts';

/** Zone 0 imports, zone 1 exports, zone 2 clears alone. */
const book = bookOf(
  [0, BID, 10, 200],
  [0, BID, 10, 90],
  [0, ASK, 4, 100],
  [1, ASK, 7, 120],
  [1, ASK, 5, 120],
  [1, ASK, 9, 150],
  [2, BID, 6, 140],
  [2, ASK, 6, 110],
  [2, ASK, 6, 160],
);
const terms = { tariff: { feeMicroEurPerKwh: [5, 3, 20] } };
const genuine = () => buildCertificate(book, clearKda(book, terms.tariff), terms);
const faultsAfter = (tamper: (certificate: Certificate) => void) => {
  const certificate = genuine();
  tamper(certificate);
  return checkCertificate(book, terms, certificate);
};

describe('certificate', () => {
  it('states fills, prices and the bounds of each price', () => {
    expect(genuine()).toEqual({
      filledWh: [10, 0, 4, 4, 2, 0, 6, 6, 0],
      tradedWh: 16,
      hubPriceMicroEurPerKwh: 123,
      zones: [
        { priceMicroEurPerKwh: 128, netImportWh: 6, lowMicroEurPerKwh: 100, highMicroEurPerKwh: 200 },
        { priceMicroEurPerKwh: 120, netImportWh: -6, lowMicroEurPerKwh: 120, highMicroEurPerKwh: 120 },
        { priceMicroEurPerKwh: 125, netImportWh: 0, lowMicroEurPerKwh: 110, highMicroEurPerKwh: 140 },
      ],
    });
  });

  it('is valid, also after a JSON round trip', () => {
    expect(checkCertificate(book, terms, genuine())).toEqual([]);
    expect(checkCertificate(book, terms, JSON.parse(JSON.stringify(genuine())))).toEqual([]);
  });

  it('is valid for empty and one-sided books and for books without trade', () => {
    const nothing = { filledWh: [], tradedWh: 0, hubPriceMicroEurPerKwh: null };
    const empty = bookOf();
    expect(buildCertificate(empty, clearKda(empty, terms.tariff), terms)).toMatchObject(nothing);
    for (const other of [
      empty,
      bookOf([0, BID, 5, 9]),
      bookOf([0, ASK, 0, 9]),
      bookOf([0, BID, 5, 9], [1, ASK, 5, 9]),
      bookOf([0, BID, 5, 9], [0, ASK, 5, 10]),
    ]) {
      const certificate = buildCertificate(other, clearKda(other, terms.tariff), terms);
      expect(checkCertificate(other, terms, certificate)).toEqual([]);
    }
  });

  it('locates every order whose fill was changed', () => {
    const change = (row: number, wh: number) =>
      faultsAfter((c) => {
        c.filledWh[row] = wh;
      });
    expect(change(0, 9)).toEqual([{ kind: 'inside-not-full', row: 0, statedWh: 9, expectedWh: 10 }]);
    expect(change(2, 0)).toEqual([{ kind: 'inside-not-full', row: 2, statedWh: 0, expectedWh: 4 }]);
    expect(change(1, 1)).toEqual([{ kind: 'outside-not-empty', row: 1, statedWh: 1, expectedWh: 0 }]);
    expect(change(8, 6)).toEqual([{ kind: 'outside-not-empty', row: 8, statedWh: 6, expectedWh: 0 }]);
    expect(change(3, 5)).toEqual([{ kind: 'margin-share', row: 3, statedWh: 5, expectedWh: 4 }]);
    expect(change(4, 1)).toEqual([{ kind: 'margin-share', row: 4, statedWh: 1, expectedWh: 2 }]);
  });

  it('locates two swapped fills', () => {
    const swap = (a: number, b: number) =>
      faultsAfter(({ filledWh }) => {
        [filledWh[a], filledWh[b]] = [filledWh[b]!, filledWh[a]!];
      });
    expect(swap(3, 4)).toEqual([
      { kind: 'margin-share', row: 3, statedWh: 2, expectedWh: 4 },
      { kind: 'margin-share', row: 4, statedWh: 4, expectedWh: 2 },
    ]);
    expect(swap(0, 1)).toEqual([
      { kind: 'inside-not-full', row: 0, statedWh: 0, expectedWh: 10 },
      { kind: 'outside-not-empty', row: 1, statedWh: 10, expectedWh: 0 },
    ]);
    expect(swap(4, 5)).toEqual([
      { kind: 'margin-share', row: 4, statedWh: 0, expectedWh: 2 },
      { kind: 'outside-not-empty', row: 5, statedWh: 2, expectedWh: 0 },
    ]);
  });

  it('locates every changed figure, also one that would still be admissible', () => {
    expect(
      faultsAfter((c) => {
        c.zones[2]!.priceMicroEurPerKwh = 126;
      }),
    ).toEqual([{ kind: 'zone-price', zone: 2, stated: 126, expected: 125 }]);
    expect(
      faultsAfter((c) => {
        c.zones[0]!.priceMicroEurPerKwh = null;
      }),
    ).toEqual([{ kind: 'zone-price', zone: 0, stated: null, expected: 128 }]);
    expect(
      faultsAfter((c) => {
        c.zones[1]!.netImportWh = -5;
      }),
    ).toEqual([{ kind: 'imported-energy', zone: 1, stated: -5, expected: -6 }]);
    expect(
      faultsAfter((c) => {
        c.zones[0]!.lowMicroEurPerKwh = 99;
      }),
    ).toEqual([{ kind: 'price-low', zone: 0, stated: 99, expected: 100 }]);
    expect(
      faultsAfter((c) => {
        c.zones[2]!.highMicroEurPerKwh = null;
      }),
    ).toEqual([{ kind: 'price-high', zone: 2, stated: null, expected: 140 }]);
    expect(
      faultsAfter((c) => {
        c.hubPriceMicroEurPerKwh = 122;
      }),
    ).toEqual([{ kind: 'hub-price', stated: 122, expected: 123 }]);
    expect(
      faultsAfter((c) => {
        c.tradedWh = 15;
      }),
    ).toEqual([{ kind: 'traded-energy', stated: 15, expected: 16 }]);
  });

  it('refuses a certificate that does not belong to this book', () => {
    const part = (tamper: (certificate: Certificate) => void) => faultsAfter(tamper);
    const shape = (name: string) => [{ kind: 'shape', part: name }];
    expect(part((c) => void c.filledWh.pop())).toEqual(shape('filledWh'));
    expect(
      part((c) => {
        c.filledWh[0] = 11;
      }),
    ).toEqual(shape('filledWh[0]'));
    expect(
      part((c) => {
        c.filledWh[1] = -1;
      }),
    ).toEqual(shape('filledWh[1]'));
    expect(
      part((c) => {
        c.filledWh[1] = 0.5;
      }),
    ).toEqual(shape('filledWh[1]'));
    expect(part((c) => void c.zones.pop())).toEqual(shape('zones'));
    expect(
      part((c) => {
        c.zones[1]!.netImportWh = Number.NaN;
      }),
    ).toEqual(shape('zones[1]'));
    expect(
      part((c) => {
        c.zones[2]!.priceMicroEurPerKwh = 0.5;
      }),
    ).toEqual(shape('zones[2]'));
    expect(
      part((c) => {
        c.hubPriceMicroEurPerKwh = 2 ** 33;
      }),
    ).toEqual(shape('hubPriceMicroEurPerKwh'));
    expect(
      part((c) => {
        c.tradedWh = Infinity;
      }),
    ).toEqual(shape('tradedWh'));
  });

  it('refuses a missing trade where bid equals ask', () => {
    const meeting = bookOf([0, BID, 5, 9], [0, ASK, 5, 9]);
    const at = { tariff: { feeMicroEurPerKwh: [0] } };
    const certificate = buildCertificate(meeting, clearKda(meeting, at.tariff), at);
    certificate.filledWh = [0, 0];
    expect(checkCertificate(meeting, at, certificate)).toEqual([
      { kind: 'margin-share', row: 0, statedWh: 0, expectedWh: 5 },
      { kind: 'margin-share', row: 1, statedWh: 0, expectedWh: 5 },
    ]);
  });
});
