import { expect, it } from 'vitest';
import { shareShapes } from './shared-shapes.mjs';

it('rewrites only object literals that add to a leading spread', async () => {
  const untouched = "const { ...rest }: T = f('€😀 { ...a, b }', { ...a }, { b, ...a });";

  expect(await shareShapes(`${untouched} g({ ...{ ...a, b }, c });`)).toBe(
    `${untouched} g({ __proto__: Object.prototype, ...{ __proto__: Object.prototype, ...a, b }, c });`,
  );
});
