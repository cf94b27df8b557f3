import { expect, it } from 'vitest';
import { SAMPLE_OUTCOME } from '../../../daemon/rpc/schema/outcome.ts';
import { outcomeFields } from './outcome.ts';

it.each([
  ['0', '0.0000 EUR'],
  ['-1', 'a loss under 0.0001 EUR (worse off than stand-alone)'],
  ['-49999', 'a loss under 0.0001 EUR (worse off than stand-alone)'],
  ['-50000', '-0.0001 EUR (worse off than stand-alone)'],
  ['-10000000000', '-10.0000 EUR (worse off than stand-alone)'],
])('shows a saving of %s nanoEUR as "%s"', (savingNanoEur, text) => {
  expect(outcomeFields({ ...SAMPLE_OUTCOME, savingNanoEur }, 'EUR')).toContainEqual(['metered saving', text]);
});
