import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { listChanges, listFields } from './field-paths.ts';

it('names each changed field, also one that exists on one side only', () => {
  const before = { a: 1, key: Uint8Array.of(1, 255), list: [{ n: 2n ** 64n }, { n: 5n }], same: { x: 0 } };
  const after = { a: 1, key: Uint8Array.of(1, 254), list: [{ n: 7n }], same: { x: 0 }, added: { row: [0] } };

  expect(listChanges(before, after)).toEqual([
    { path: 'key', before: '01ff', after: '01fe' },
    { path: 'list[0].n', before: '18446744073709551616', after: '7' },
    { path: 'list[1].n', before: '5', after: null },
    { path: 'added.row[0]', before: null, after: '0' },
  ]);
});

it('compares bytes by their content', () => {
  expect(listChanges({ key: Uint8Array.of(3) }, { key: Uint8Array.of(3) })).toEqual([]);
});

it('turns the fields of one value into those of another', async () => {
  const row = fc.record({ n: fc.integer({ min: 0, max: 2 }), list: fc.array(fc.nat(1), { maxLength: 3 }) });
  const value = fc.record({ rows: fc.array(row, { maxLength: 3 }), extra: row }, { requiredKeys: ['rows'] });
  const tabulate = (one) => new Map(listFields(one).map(({ path, value }) => [path, value]));

  await fc.assert(
    fc.property(value, value, (first, second) => {
      const fields = tabulate(first);
      for (const { path, before, after } of listChanges(first, second)) {
        expect(fields.get(path) ?? null).toBe(before);
        if (after === null) fields.delete(path);
        else fields.set(path, after);
      }
      expect(fields).toEqual(tabulate(second));
    }),
    { seed: 7 },
  );
});
