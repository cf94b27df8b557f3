import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { createBook } from './book.ts';
import type { Certificate } from './certificate.ts';
import { buildCertificate, checkCertificate } from './certificate.ts';
import { clearKda } from './kda.ts';
import { markets, termsOf } from './testing/markets.ts';

/** A market with its certificate. */
const certified = (maxRows: number) =>
  markets(maxRows).map((market) => {
    const book = createBook(market.rows);
    const terms = termsOf(market);
    return { book, terms, certificate: buildCertificate(book, clearKda(book, terms.tariff), terms) };
  });

const copy = (certificate: Certificate): Certificate => ({
  ...certificate,
  filledWh: [...certificate.filledWh],
  zones: certificate.zones.map((zone) => ({ ...zone })),
});

describe('checkCertificate', () => {
  it('accepts every clearing', async () => {
    let crossed = 0;
    let alone = 0;
    await fc.assert(
      fc.property(certified(40), ({ book, terms, certificate }) => {
        expect(checkCertificate(book, terms, certificate)).toEqual([]);
        if (certificate.zones.some((zone) => zone.netImportWh !== 0)) crossed++;
        else if (certificate.tradedWh > 0) alone++;
      }),
      { numRuns: 2_000 },
    );
    expect(Math.min(crossed, alone)).toBeGreaterThan(300);
  });

  it('finds one changed fill and names that order, and no other', async () => {
    await fc.assert(
      fc.property(certified(24), fc.nat(), fc.integer({ min: 1, max: 9 }), (of, pick, add) => {
        const rows = [...of.book.energyWh.keys()].filter((row) => of.book.energyWh[row] !== 0);
        if (rows.length === 0) return;
        const row = rows[pick % rows.length]!;
        const certificate = copy(of.certificate);
        const expectedWh = certificate.filledWh[row]!;
        const step = 1 + (add % of.book.energyWh[row]!);
        const statedWh = (expectedWh + step) % (of.book.energyWh[row]! + 1);
        if (statedWh === expectedWh) return;
        certificate.filledWh[row] = statedWh;
        const faults = checkCertificate(of.book, of.terms, certificate);
        expect(faults).toEqual([{ kind: expect.any(String), row, statedWh, expectedWh }]);
      }),
      { numRuns: 2_000 },
    );
  });

  it('finds two swapped fills and names both', async () => {
    let swaps = 0;
    await fc.assert(
      fc.property(certified(24), fc.nat(), fc.nat(), (of, first, second) => {
        const rows = of.certificate.filledWh.length;
        if (rows === 0) return;
        const [a, b] = [first % rows, second % rows];
        const certificate = copy(of.certificate);
        const { filledWh } = certificate;
        if (filledWh[a] === filledWh[b]) return;
        [filledWh[a], filledWh[b]] = [filledWh[b]!, filledWh[a]!];
        if (filledWh[a]! > of.book.energyWh[a]! || filledWh[b]! > of.book.energyWh[b]!) return;
        swaps++;
        const named = checkCertificate(of.book, of.terms, certificate).map((fault) =>
          'row' in fault ? fault.row : -1,
        );
        expect(named).toEqual([a, b].sort((x, y) => x - y));
      }),
      { numRuns: 2_000 },
    );
    expect(swaps).toBeGreaterThan(100);
  });

  it('finds 1 Wh moved between two orders of a side and names both', async () => {
    let moves = 0;
    await fc.assert(
      fc.property(certified(24), fc.nat(), fc.nat(), ({ book, terms, certificate: genuine }, from, to) => {
        const sameSide = (side: number) => [...genuine.filledWh.keys()].filter((i) => book.side[i] === side);
        const givers = [...genuine.filledWh.keys()].filter((i) => genuine.filledWh[i]! > 0);
        if (givers.length === 0) return;
        const giver = givers[from % givers.length]!;
        const takers = sameSide(book.side[giver]!).filter(
          (i) => i !== giver && genuine.filledWh[i]! < book.energyWh[i]!,
        );
        if (takers.length === 0) return;
        const taker = takers[to % takers.length]!;
        const certificate = copy(genuine);
        certificate.filledWh[giver]! -= 1;
        certificate.filledWh[taker]! += 1;
        moves++;
        const named = checkCertificate(book, terms, certificate).map((fault) =>
          'row' in fault ? fault.row : -1,
        );
        expect(named).toEqual([giver, taker].sort((x, y) => x - y));
      }),
      { numRuns: 2_000 },
    );
    expect(moves).toBeGreaterThan(300);
  });

  it('finds any other balanced fills, even with matching figures', async () => {
    // Another market's clearing of the same energies: a self-consistent certificate for other limits.
    await fc.assert(
      fc.property(
        markets(10),
        fc.iterator(fc.integer({ min: -5, max: 6 }), { minLength: Infinity }),
        (market, limits) => {
          const terms = termsOf(market);
          const book = createBook(market.rows);
          const other = createBook(
            market.rows.map((row) => ({ ...row, limitMicroEurPerKwh: limits.next().value })),
          );
          const forged = buildCertificate(other, clearKda(other, terms.tariff), terms);
          const genuine = buildCertificate(book, clearKda(book, terms.tariff), terms);
          const same = JSON.stringify(forged) === JSON.stringify(genuine);
          expect(checkCertificate(book, terms, forged).length === 0).toBe(same);
        },
      ),
      { numRuns: 2_000 },
    );
  });

  it('finds any change of a figure and names its zone', async () => {
    const figures = [
      ['priceMicroEurPerKwh', 'zone-price'],
      ['netImportWh', 'imported-energy'],
      ['lowMicroEurPerKwh', 'price-low'],
      ['highMicroEurPerKwh', 'price-high'],
    ] as const;
    await fc.assert(
      fc.property(
        certified(24),
        fc.nat(),
        fc.constantFrom(...figures),
        fc.integer({ min: 1, max: 9 }),
        (of, pick, [figure, kind], add) => {
          const certificate = copy(of.certificate);
          const zone = pick % certificate.zones.length;
          const expected = certificate.zones[zone]![figure];
          const stated = (expected ?? 0) + add;
          certificate.zones[zone]![figure] = stated;
          expect(checkCertificate(of.book, of.terms, certificate)).toEqual([
            { kind, zone, stated, expected },
          ]);
        },
      ),
      { numRuns: 1_500 },
    );
  });

  it('finds any change of the hub price', async () => {
    await fc.assert(
      fc.property(certified(24), fc.integer({ min: 1, max: 9 }), (of, add) => {
        const expected = of.certificate.hubPriceMicroEurPerKwh;
        const stated = (expected ?? 0) + add;
        const certificate = { ...copy(of.certificate), hubPriceMicroEurPerKwh: stated };
        expect(checkCertificate(of.book, of.terms, certificate)).toEqual([
          { kind: 'hub-price', stated, expected },
        ]);
      }),
      { numRuns: 1_000 },
    );
  });
});
