import { expect, it } from 'vitest';
import { createRateLimits } from './rate-limits.ts';

it("allows a burst of one minute's calls, then the refill rate", () => {
  let nowMs = 0;
  const limits = createRateLimits({ costly: 6, closed: 0 }, () => nowMs);
  const passed = (method: string, calls: number) => {
    let count = 0;
    for (let i = 0; i < calls; i++) {
      try {
        limits.take(method);
        count++;
      } catch (error) {
        expect(error).toMatchObject({ code: 'RPC_RATE_LIMIT' });
      }
    }
    return count;
  };
  expect(passed('costly', 10)).toBe(6);
  nowMs = 9_999;
  expect(passed('costly', 3)).toBe(0);
  nowMs = 10_001;
  expect(passed('costly', 3)).toBe(1);
  nowMs = 10_000_000;
  expect(passed('costly', 10)).toBe(6);
  expect(passed('closed', 3)).toBe(0);
  expect(passed('cheap', 10_000)).toBe(10_000);
});

it("takes a method's default limit from its schema row, unless the settings override it", () => {
  const limits = createRateLimits({ regulator_simulatePolicy: 31 }, () => 0);
  for (let i = 0; i < 30; i++) limits.take('chain_verify');
  expect(() => limits.take('chain_verify')).toThrow('limited to 30 calls');
  for (let i = 0; i < 31; i++) limits.take('regulator_simulatePolicy');
  expect(() => limits.take('regulator_simulatePolicy')).toThrow('limited to 31 calls');
});
