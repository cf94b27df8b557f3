import { expect, it } from 'vitest';
import { chooseProtection } from './policy-choice.ts';

it.each([
  [{ preset: 'turin-100' }, false],
  [{ preset: 'turin-100', protectMembers: true }, true],
  [{ preset: 'turin-100', community: {} }, undefined],
  [{ preset: 'demo' }, false],
  [{ preset: 'demo', community: {} }, undefined],
  [{ preset: 'pilot-15min' }, undefined],
  [{ preset: 'demo', protectMembers: true }, true],
])('the regulator of %j protects members: %s', (run, expected) => {
  expect(chooseProtection(run)).toBe(expected);
});
