import { expect, it } from 'vitest';
import { describeMemberChanges, listChanges } from './coverage.ts';

it.each([
  ['expelled', 2, 'n02 was expelled at step 2'],
  ['expelled', 4, undefined],
  ['active', 2, undefined],
])('a member that is %s, with an expulsion from step %i of 4, gives: %s', (status, fromStep, text) => {
  const sanctions = [{ member: 'p-0001', kind: 'expulsion', fromStep }];
  const memberChanges = listChanges({ sanctions, prosumers: [{ id: 'p-0001', status }] }, 4);
  const coverage = { memberChanges, names: { 'p-0001': 'n02' } };
  expect(describeMemberChanges({ steps: 4, coverage })).toEqual(text ? [`${text}.`] : []);
});
