import { expect, it, vi } from 'vitest';
import { invoiceFonts } from './fonts.ts';

it("parses an outline once for all PDFs, through fontkit's private _decode", ({ onTestFinished }) => {
  const { regular } = invoiceFonts();
  const glyph = regular.getGlyph(regular.glyphForCodePoint('A'.codePointAt(0)).id);
  const decode = vi.spyOn(glyph, '_decode');
  onTestFinished(() => decode.mockRestore());

  const embed = () => {
    const subset = regular.createSubset();
    subset.includeGlyph(glyph);
    return subset.encode();
  };
  expect(embed()).toEqual(embed());

  const [first, second] = decode.mock.results.map(({ value }) => value);
  // The letter's outside and its hole.
  expect(first.numberOfContours).toBe(2);
  expect(second).toBe(first);
});

it('keeps the character of a glyph that was first used without one, so that its text can be copied', () => {
  expect(invoiceFonts().bold.layout('Ж').glyphs[0].codePoints).toEqual([0x416]);
});
