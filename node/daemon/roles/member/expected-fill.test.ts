import { expect, it } from 'vitest';
import { requestFill } from './expected-fill.ts';

it.each([
  [[44, 1, 0, 0, 0, 0, 0, 0], 300],
  [[44, 1, 0, 0, 0, 0, 0], null],
  [[], null],
])("reads a peer's response %j as %s Wh", async (bytes, filledWh) => {
  const network = { request: async () => Uint8Array.from(bytes) };
  expect(await requestFill(network, { peer: 'full', step: 1, account: 2 })).toBe(filledWh);
});
