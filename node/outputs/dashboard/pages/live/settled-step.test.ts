import { expect, it } from 'vitest';
import { newestSettledStep } from './settled-step.ts';

it("counts from a pruned node's first step", () => {
  expect(newestSettledStep({ fromStep: 0, settledSteps: 10 })).toBe(9);
  expect(newestSettledStep({ fromStep: 500, settledSteps: 10 })).toBe(509);
  expect(newestSettledStep({ fromStep: 500, settledSteps: 0 })).toBeNull();
});
