import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { csvText } from './csv-output.ts';

it('writes every number as JavaScript prints it', async () => {
  const decimal = fc.tuple(fc.maxSafeInteger(), fc.nat(16)).map(([whole, digits]) => whole / 10 ** digits);
  const short = fc.tuple(fc.integer(), fc.nat(9)).map(([whole, digits]) => whole / 10 ** digits);
  const cell = fc.oneof(
    fc.double(),
    fc.maxSafeInteger(),
    decimal,
    short,
    fc.bigInt({ min: -(2n ** 60n), max: 2n ** 60n }),
  );
  const property = fc.property(fc.array(cell, { minLength: 40, maxLength: 400 }), (cells) => {
    expect(csvText(cells.map(String), [cells], { header: false })).toBe(`${cells.join(',')}\n`);
  });
  await fc.assert(property, { seed: 1, numRuns: 150 });
});
