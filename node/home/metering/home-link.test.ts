import { describe, expect, it } from 'vitest';
import { batteryTopic, homeTopic, readBatteryBounds, readHomeFigures } from './home-link.ts';

const bytes = (value: unknown) =>
  new TextEncoder().encode(typeof value === 'string' ? value : JSON.stringify(value));
const figures = { atMs: 1_755_243_000_000, loadWh: 120, pvWh: 0, storedWh: 900 };

describe('the link between a home and its node', () => {
  it('has topics of its own below the meter', () => {
    expect(homeTopic('p-0003')).toBe('energy/meters/p-0003/home');
    expect(batteryTopic('p-0003')).toBe('energy/meters/p-0003/battery');
  });

  it('accepts integer values, and allows extra fields', () => {
    expect(readHomeFigures(bytes(figures))).toEqual(figures);
    expect(readHomeFigures(bytes({ ...figures, colour: 'blue' }))).toEqual(figures);
  });

  it.each([
    ['no JSON', '{"atMs":'],
    ['no object', '7'],
    ['a part missing', { ...figures, storedWh: undefined }],
    ['a negative counter', { ...figures, loadWh: -1 }],
    ['a fraction', { ...figures, storedWh: 0.5 }],
    ['more than a home says', { ...figures, note: 'x'.repeat(600) }],
  ])('drops %s', (_what, payload) => {
    expect(readHomeFigures(bytes(payload))).toBeUndefined();
  });

  it('returns no bounds for an unreadable message', () => {
    expect(readBatteryBounds(bytes('null'))).toBeNull();
    expect(readBatteryBounds(bytes({ floorWh: 0, capWh: 5000 }))).toEqual({ floorWh: 0, capWh: 5000 });
    expect(readBatteryBounds(bytes({ floorWh: -1, capWh: 5000 }))).toBeUndefined();
    expect(readBatteryBounds(bytes(''))).toBeUndefined();
  });
});
