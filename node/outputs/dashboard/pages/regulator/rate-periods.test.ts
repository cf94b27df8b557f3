import { expect, it } from 'vitest';
import { joinPeriods } from './rate-periods.ts';

const period = (fromMs, untilMs, levy) => ({
  fromMs,
  untilMs,
  importLevyMicroEurPerKwh: levy,
  exportLevyMicroEurPerKwh: 0,
  sharedRewardMicroEurPerKwh: 0,
});

it('joins equal steps, but not across a step without rates', () => {
  const steps = [5, 5, 0, 5, 7].map((levy, step) => period(step, step + 1, levy));
  expect(joinPeriods(steps)).toEqual([period(0, 2, 5), period(3, 4, 5), period(4, 5, 7)]);
});
