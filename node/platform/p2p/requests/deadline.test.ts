import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { startDeadline } from './deadline.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** The second in which a request expires, if `bytesAt` arrive in each; null: not within an hour. */
function findExpiry(bytesAt, { followsProgress = true, isAnswering = true } = {}) {
  const maConn = new EventTarget();
  const onExpiry = vi.fn();
  const options = { timeoutMs: 5000, maxResponseBytes: 500_000, followsProgress };
  startDeadline({ maConn }, options, { isAnswering: () => isAnswering, onExpiry });

  for (let second = 1; second <= 3600; second++) {
    maConn.dispatchEvent(Object.assign(new Event('message'), { data: { byteLength: bytesAt(second) } }));
    vi.advanceTimersByTime(1000);
    if (onExpiry.mock.calls.length > 0) return second;
  }
  return null;
}

it('ends a silent request at its timeout, and one that does not follow progress too', () => {
  expect(findExpiry(() => 0)).toBe(5);
  expect(findExpiry(() => 7000, { followsProgress: false })).toBe(5);
});

it('ends a transfer below 8 kbit/s once it has used up the timeout', () => {
  expect(findExpiry(() => 500)).toBe(10);
});

it('ends a fast transfer 15 s after it stops', () => {
  expect(findExpiry((second) => (second <= 21 ? 7000 : 0))).toBe(35);
});

it('lets a transfer at the floor run until the size limit', () => {
  // 500 000 bytes and two packets of 64 KiB, after the 5 s of the timeout.
  expect(findExpiry(() => 1000)).toBe(637);
});

it('counts only two packets of other traffic while no answer has begun', () => {
  expect(findExpiry(() => 70_000, { isAnswering: false })).toBe(16);
});
