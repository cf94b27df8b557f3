import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { scaledFloor, scaledRound } from './decimal.ts';

describe('decimals', () => {
  it('become Wh exactly, where doubles do not', () => {
    expect(Math.floor(1.005 * 1000)).toBe(1004);
    expect(scaledFloor(1.005, 3)).toBe(1005);
    expect(scaledFloor(1234.567, 3)).toBe(1_234_567);
    expect(scaledFloor('1234.567', 3)).toBe(1_234_567);
    expect(scaledFloor(1.0009, 3)).toBe(1000);
    expect(scaledFloor('0.0009999999', 3)).toBe(0);
    expect(scaledFloor(1e-7, 3)).toBe(0);
    expect(scaledFloor(1.5e3, 0)).toBe(1500);
    expect(scaledFloor(12.9, 0)).toBe(12);
    expect(scaledFloor(-0.0001, 3)).toBe(-1);
    expect(Object.is(scaledFloor(-0, 3), 0)).toBe(true);
    expect([scaledFloor(-0, 0), scaledRound(-0, 0)]).toEqual([0, 0]);
  });

  it('are refused when invalid or too large', () => {
    for (const none of [
      Number.NaN,
      Number.POSITIVE_INFINITY,
      '',
      'x',
      '1,5',
      '0x10',
      '1e99999',
      ' ',
      '--1',
    ]) {
      expect(scaledFloor(none, 0)).toBeNull();
    }
    expect(scaledFloor(Number.MAX_SAFE_INTEGER, 0)).toBe(Number.MAX_SAFE_INTEGER);
    expect(scaledFloor('9007199254740992', 0)).toBeNull();
    expect(scaledFloor(1e300, 0)).toBeNull();
    expect(scaledFloor('9007199254740.991', 3)).toBe(Number.MAX_SAFE_INTEGER);
    expect(scaledFloor('9007199254740.992', 3)).toBeNull();
  });

  it('round to the nearest, halves away from zero', () => {
    expect([0.4999, 0.5, 1.5, -0.5, -0.4, -1.5].map((value) => scaledRound(value, 0))).toEqual([
      0, 1, 2, -1, 0, -2,
    ]);
    expect(scaledRound('0.0005', 3)).toBe(1);
    expect(scaledRound('1.2344', 3)).toBe(1234);
  });

  it('round-trip whole Wh written as kWh with three decimals', async () => {
    await fc.assert(
      fc.property(fc.nat({ max: 2 ** 31 }), fc.nat({ max: 2_000_000 }), (low, high) => {
        const wh = high * 2 ** 31 + low;
        const text = `${Math.floor(wh / 1000)}.${String(wh % 1000).padStart(3, '0')}`;
        expect(scaledFloor(text, 3)).toBe(wh);
      }),
    );
    await fc.assert(
      fc.property(fc.nat(), (wh) => {
        expect(scaledFloor(wh / 1000, 3)).toBe(wh);
      }),
    );
  });
});
