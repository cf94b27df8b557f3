import { expect, test } from 'vitest';
import { drive, intentOf, optionsFor, SELLER, sentOf } from './testing/options.ts';

/** The accounts that get a proposal, in order. The strategy ranks them as heard, and nobody answers. */
function listApproached(intents): number[] {
  const seller = drive(optionsFor(SELLER));
  for (const intent of intents) seller.hear(intent);

  const sent = Array.from({ length: 100 }, () => sentOf(seller.tick())).flat();
  return [...new Set(sent.map(({ to }) => to))];
}

test('a member approaches partners in the order of its strategy', () => {
  expect(listApproached([2, 3, 4].map((account) => intentOf(account)))).toEqual([2, 3, 4]);
});

test('a member approaches known partners first, and then one stranger', () => {
  const strangers = [2, 3].map((account) => intentOf(account, { isStranger: true }));

  expect(listApproached([...strangers, intentOf(4)])).toEqual([4, 2]);
});
