import { expect, it } from 'vitest';
import { parseJsonLines } from './json-lines.ts';

it('keeps whole lines, and counts those that are cut short, empty or of another shape', () => {
  const lines = ['{"step":1}', '{"step":', '', 'null', '{"other":2}', '\0\0', '{"step":3}\r'];

  expect(parseJsonLines(lines, (value) => (value?.step === undefined ? undefined : value))).toEqual({
    entries: [{ step: 1 }, { step: 3 }],
    damagedLines: 5,
  });
});

it("does not take a bug in the caller's check for damage", () => {
  expect(() => parseJsonLines(['null'], (value) => value.step)).toThrow(TypeError);
});
