import { stringify } from 'csv-stringify/sync';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { csvText, unescapeFormula } from './csv-output.ts';

it.each(['-A1', '=1+1', '+39', '@SUM(A1)', '-1+1', '\tx'])('escapes the text %j reversibly', (text) => {
  expect(csvText([text], [[text]])).toBe(`'${text}\n'${text}\n`);
  expect(unescapeFormula(`'${text}`)).toBe(text);
});

it('leaves numbers and ordinary text as they are', () => {
  const row = [-1.5, -1e-7, -(2n ** 64n), '-0.000000001', false, null, '', "'s", 'a,"b"'];
  expect(csvText([...'abcdefghi'], [row])).toBe(
    `a,b,c,d,e,f,g,h,i\n-1.5,-1e-7,-18446744073709551616,-0.000000001,false,,,'s,"a,""b"""\n`,
  );
  expect(unescapeFormula("'s")).toBe("'s");
});

it('quotes and escapes as csv-stringify does', async () => {
  const text = fc.string({
    unit: fc.constantFrom(...'aé ,;"\'\r\n\t-=+@\uFF1D\uFF0B\uFF0D\uFF20'),
    maxLength: 4,
  });
  const cell = fc.oneof(text, text, fc.double(), fc.bigInt(), fc.boolean(), fc.constant(null));
  await fc.assert(
    fc.property(
      fc.array(text, { minLength: 1, maxLength: 4 }),
      fc.array(fc.array(cell, { minLength: 1, maxLength: 4 })),
      fc.boolean(),
      (columns, rows, header) => {
        expect(csvText(columns, rows, { header })).toBe(
          stringify(rows, { columns, header, escape_formulas: true, cast: { boolean: String } }),
        );
      },
    ),
    { seed: 26, numRuns: 500 },
  );
});

it('writes the header of an empty table', () => {
  expect(csvText(['a', 'b'], [])).toBe('a,b\n');
});

it('quotes the text of one column on request', () => {
  expect(
    csvText(
      ['a', 'b'],
      [
        ['x', 'y'],
        ['x', null],
      ],
      { alwaysQuote: 'b' },
    ),
  ).toBe('a,b\nx,"y"\nx,\n');
});
