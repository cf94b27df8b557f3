import { expect, it } from 'vitest';
import { findStatuses, recordSanctions } from './sanctions.ts';

/** The member's status in steps 0 to 7, by its first letter. */
function statusesAfter(...actions) {
  const sanctions = [];
  for (const [kind, fromStep, untilStep = 0] of actions)
    recordSanctions(sanctions, { actions: [{ kind, member: 1, fromStep, untilStep }], settlements: [] });

  return Array.from({ length: 8 }, (_, step) => findStatuses(sanctions, step).get('p-0001')?.[0] ?? '.').join(
    '',
  );
}

it('marks the steps of a suspension, until it ends or is lifted', () => {
  expect(statusesAfter(['suspend', 2, 6])).toBe('..ssss..');
  expect(statusesAfter(['suspend', 2, 6], ['lift', 4])).toBe('..ss....');
});

it('marks the last step before an expulsion, which an appeal postpones and a lift withdraws', () => {
  expect(statusesAfter(['expel', 4], ['expelled', 4])).toBe('...e....');
  expect(statusesAfter(['expel', 4], ['appeal', 3], ['expelled', 6])).toBe('.....e..');
  expect(statusesAfter(['expel', 4], ['lift', 3])).toBe('........');
});
