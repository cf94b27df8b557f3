import { expect, it } from 'vitest';
import { isAskedItem } from './asked-item.ts';

const root = Uint8Array.of(0xab);

it.each([
  [
    { subject: 'trade', id: 'ab' },
    { subject: 'trade', root },
    [{ subject: 'transaction' }, { root: Uint8Array.of(1) }],
  ],
  [
    { subject: 'settlement', step: 3, account: 2 },
    { subject: 'settlement', value: { step: 3, member: 2 } },
    [{ subject: 'action' }, { value: { step: 4, member: 2 } }, { value: { step: 3, member: 1 } }],
  ],
  [
    { subject: 'balance', account: 2, height: 9 },
    { subject: 'balance', index: 2, height: 9 },
    [{ subject: 'trade' }, { index: 1 }, { height: 8 }],
  ],
  [
    { subject: 'policy', height: 9 },
    { subject: 'policy', height: 9 },
    [{ subject: 'market' }, { height: 8 }],
  ],
])('accepts for %j only its own proof', (asked, fact, changes) => {
  expect(isAskedItem(fact, asked)).toBe(true);
  expect(changes.filter((change) => isAskedItem({ ...fact, ...change }, asked))).toEqual([]);
});
