/** The type checker reads this file too, and fails if its library has what Node.js 20 lacks. */
import { expect, expectTypeOf, it } from 'vitest';
import './polyfill.ts';

it('has no type for what later versions added', () => {
  // @ts-expect-error Node.js 21
  expectTypeOf<typeof Map.groupBy>();
  // @ts-expect-error Node.js 21
  expectTypeOf<typeof Object.groupBy>();
  // @ts-expect-error Node.js 21
  expectTypeOf<ArrayBuffer['transfer']>();
  // @ts-expect-error Node.js 22
  expectTypeOf<Set<number>['union']>();
  // @ts-expect-error Node.js 24
  expectTypeOf<typeof DisposableStack>();
});

it('supplies Promise.withResolvers', async () => {
  const { promise, resolve } = Promise.withResolvers<number>();
  resolve(7);
  expect(await promise).toBe(7);
});
