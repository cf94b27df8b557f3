import { describe, expect, it } from 'vitest';
import { compareBytes } from '../util/bytes.ts';
import { checkTable } from './table-check.ts';
import { withFolder } from './testing/folder.ts';
import { makeTable } from './testing/make-table.ts';

describe('checkTable', () => {
  it.each([
    ['plain', 20],
    ['compressed', 40],
  ])('finds every flipped byte of a %s table, except in the padding of the footer', (kind, records) =>
    withFolder(async (dir) => {
      const table = await makeTable(dir, records, kind === 'compressed');
      expect(checkTable(table)).toEqual([]);
      const harmless: number[] = [];
      for (let at = 0; at < table.length; at++) {
        table[at]! ^= 0x10;
        const found = checkTable(table);
        if (found.length === 0) harmless.push(at);
        for (const { sealAt, lost } of found) {
          expect(sealAt).toBeLessThan(table.length);
          if (lost !== null) expect(compareBytes(lost.from, lost.to)).toBeLessThanOrEqual(0);
        }
        table[at]! ^= 0x10;
      }
      for (const at of harmless) {
        expect(at).toBeGreaterThanOrEqual(table.length - 48 + 4);
        expect(table[at]).toBe(0);
      }
    }),
  );
});
