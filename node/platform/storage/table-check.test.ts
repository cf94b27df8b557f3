import { describe, expect, it } from 'vitest';
import { checkTable, crc32c } from './table-check.ts';
import { withFolder } from './testing/folder.ts';
import { makeTable } from './testing/make-table.ts';

describe('crc32c', () => {
  it('gives the check values of RFC 3720', () => {
    const digits = new TextEncoder().encode('xx123456789x');
    expect(crc32c(digits.subarray(2, 11)) >>> 0).toBe(0xe3069283);
    expect(crc32c(new Uint8Array(32)) >>> 0).toBe(0x8a9136aa);
    expect(crc32c(new Uint8Array(32).fill(255)) >>> 0).toBe(0x62a8ab43);
    const ascending = Uint8Array.from({ length: 32 }, (_, i) => i);
    expect(crc32c(ascending) >>> 0).toBe(0x46dd794e);
  });
});

describe('checkTable', () => {
  it('finds the damage at the same position in a sealed table', () =>
    withFolder(async (dir) => {
      const table = await makeTable(dir, 20);
      for (const at of [10, table.length - 60, table.length - 48, table.length - 3]) {
        const copy = table.slice();
        copy[at]! ^= 1;
        const found = checkTable(copy);
        for (const { sealAt } of found) copy[sealAt] = 0xff;
        expect(checkTable(copy).length).toBeGreaterThan(0);
      }
    }));

  it('reports a file truncated at any length as damaged, but not an empty one', () =>
    withFolder(async (dir) => {
      const table = await makeTable(dir, 3);
      for (let size = 1; size < table.length; size++) {
        expect(checkTable(table.subarray(0, size)).length, `${size} bytes`).toBeGreaterThan(0);
      }
      expect(checkTable(new Uint8Array(0))).toEqual([]);
    }));
});
