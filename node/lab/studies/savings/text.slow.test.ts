import { expect, it } from 'vitest';
import { savingsSentences } from './text.ts';

const member = (name, savingCents, storedDifferenceWh) => ({
  name,
  savingNanoEur: String(savingCents * 1e7),
  storedDifferenceWh,
  storedDifferenceNanoEur: String(storedDifferenceWh * 100_000),
});

it('names the members whose result depends on the final charge of their battery', () => {
  const members = [
    member('A', -30, 1000),
    member('B', -5, 1000),
    member('C', 5, -1000),
    member('D', 30, -1000),
  ];
  const total = { incentiveNanoEur: null, isLoadKnown: true };
  expect(savingsSentences({ members, total, currency: 'EUR', optimum: null })).toEqual([
    'Would lose by joining: A (0.30 EUR, but 1.0 kWh more in its stores, worth 0.10 EUR).',
    'Show a loss only because their stores gained energy: B (0.05 EUR, but 1.0 kWh more in its stores, worth 0.10 EUR).',
    'Avoid a loss only because their stores lost energy: C (0.05 EUR, but 1.0 kWh less in its stores, worth 0.10 EUR).',
  ]);
});
