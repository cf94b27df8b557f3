import { expect, it } from 'vitest';
import { billRows } from './wording.ts';

it.each([
  ['bought by contract', 'Bought by negotiation'],
  ['sold by contract', 'Sold by negotiation'],
  ['bought from the aggregator', 'Bought from the grid'],
  ['sold to the aggregator', 'Sold to the grid'],
  ['payment received', 'Payment received'],
])('prints the stored line "%s" as "%s"', (text, printed) => {
  const lines = [{ text, note: '', energyWh: 0, cents: 5 }];

  expect(billRows({ openingCents: 0, lines, closingCents: 5 })[1].text).toBe(printed);
});
