import { describe, expect, it } from 'vitest';
import { MAX_BOOK_ROWS } from './curves.ts';
import { ASK } from './interface.ts';
import { clearKda } from './kda.ts';

const MAX_WH = 2 ** 32 - 1;

describe('kda at the bounds', () => {
  /** Rows of the greatest energy at one limit: the first half in zone 0, the rest in zone 1. */
  const plateau = (count: number) => ({
    count,
    zone: new Uint8Array(count).fill(1, count / 2),
    side: new Uint8Array(count),
    energyWh: new Uint32Array(count).fill(MAX_WH),
    limitMicroEurPerKwh: new Int32Array(count).fill(5),
    rank: Uint32Array.from({ length: count }, (_, i) => i),
  });

  it('sums the greatest book exactly', () => {
    const half = MAX_BOOK_ROWS / 2;
    const book = plateau(MAX_BOOK_ROWS);
    book.side.fill(ASK, half);
    expect(clearKda(book, { feeMicroEurPerKwh: [0, 0] })).toMatchObject({
      tradedWh: half * MAX_WH,
      zoneNetImportWh: [half * MAX_WH, -half * MAX_WH],
      zonePriceMicroEurPerKwh: [5, 5],
    });
  });
});
