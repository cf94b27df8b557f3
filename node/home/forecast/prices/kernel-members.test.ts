import { describe, expect, it } from 'vitest';
import { createRng } from '../../../platform/util/rng.ts';
import { createDayKernel, createHourKernel, type KernelDay } from './kernel-members.ts';

const HOURS = 24;

/** Days whose outputs are a nonlinear function of two of five features. */
function madeDays(count: number, seed: bigint): KernelDay[] {
  const rng = createRng(seed);
  return Array.from({ length: count }, () => {
    const features = Float64Array.from({ length: 5 }, () => 2 * (rng.next() - 0.5));
    const outputs = Float64Array.from(
      { length: HOURS },
      (_, hour) => Math.sin(2 * features[0]!) + features[1]! ** 2 + hour / 24 + 0.02 * rng.next(),
    );
    return { features, outputs, before: features[2]! };
  });
}

const SETTINGS = { width: 2, noise: 0.01, room: 12 };

describe.each([
  ['createDayKernel', createDayKernel],
  ['createHourKernel', createHourKernel],
] as const)('%s', (_, create) => {
  const days = madeDays(90, 4n);

  it('learns a nonlinear function', () => {
    const member = create(days.slice(0, 80), SETTINGS);
    for (const day of days.slice(80)) expect(member.forecast(day, 5)).toBeCloseTo(day.outputs[5]!, 0);
  });

  it('is as accurate with days added incrementally as with all of them at once', () => {
    const whole = create(days.slice(0, 85), SETTINGS);
    const grown = create(days.slice(0, 75), SETTINGS);
    for (const day of days.slice(75, 85)) grown.add(day);
    for (const hour of [0, 7, 23]) {
      // Distances of hours are scaled by the deviations of the first days, which differ a little.
      expect(grown.forecast(days[88]!, hour)).toBeCloseTo(whole.forecast(days[88]!, hour), 1);
    }
  });
});

describe('createHourKernel', () => {
  it('reads only the outputs before the hour', () => {
    const days = madeDays(60, 8n);
    const member = createHourKernel(days.slice(0, 59), SETTINGS);
    const day = days[59]!;
    const changed = (hour: number): KernelDay => {
      const outputs = day.outputs.slice();
      for (let i = hour; i < HOURS; i++) outputs[i] = 99;
      return { ...day, outputs };
    };
    expect(member.forecast(changed(6), 6)).toBe(member.forecast(day, 6));
    expect(member.forecast(changed(5), 6)).not.toBe(member.forecast(day, 6));
    expect(member.forecast(changed(0), 0)).toBe(member.forecast(day, 0));
  });
});
