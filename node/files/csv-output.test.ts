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
