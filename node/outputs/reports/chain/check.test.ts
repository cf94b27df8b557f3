import { expect, it } from 'vitest';
import { checkThat, concludeCheck, formatCheck, listUnchecked } from './check.ts';

const skip = (name, reason = 'a fault is recent') => concludeCheck(name, { skip: reason });

it('gives each skipped check a line that cannot be read as its finding', () => {
  const checks = [
    skip('finality returns'),
    checkThat('every node answers', true, '4 nodes'),
    skip('no more stale blocks than their delay explains', 'links were cut'),
  ];

  expect(listUnchecked(checks)).toEqual([
    'Not checked: whether finality returns (a fault is recent)',
    'Not checked: whether there are no more stale blocks than their delay explains (links were cut)',
  ]);
  expect(formatCheck(checks[0])).toBe('  Not checked: whether finality returns (a fault is recent)');
});

it('merges more than three that were skipped for one reason', () => {
  const alike = ['a', 'b', 'c', 'd'].map((name) => skip(name, 'n02 exited'));

  expect(listUnchecked(alike.slice(1))).toHaveLength(3);
  expect(listUnchecked([...alike, skip('e')])).toEqual([
    'Not checked: 4 checks (n02 exited)',
    'Not checked: whether e (a fault is recent)',
  ]);
});
