import { describe, expect, it } from 'vitest';
import { isSameReading, METER_ID, OUTCOMES, type Reading, readingBytes, readingMessage } from './reading.ts';

const READING: Reading = {
  meterId: 'm1',
  sequence: 258,
  atMs: 1_700_000_000_000,
  importWh: Number.MAX_SAFE_INTEGER,
  exportWh: 0,
  powerW: -1,
  pvW: null,
};

describe('the bytes of a reading', () => {
  it('are its id, a zero and its figures, big-endian', () => {
    expect(Buffer.from(readingBytes(READING)).toString('hex')).toBe(
      '6d3100000000000000010200000' + '18bcfe56800001fffffffffffff0000000000000000ffffffff80000000',
    );
  });

  it('differ when any value does', () => {
    const variants: Reading[] = [
      READING,
      { ...READING, meterId: 'm2' },
      { ...READING, sequence: 259 },
      { ...READING, atMs: READING.atMs + 1 },
      { ...READING, importWh: READING.importWh - 1 },
      { ...READING, exportWh: 1 },
      { ...READING, powerW: 0 },
      { ...READING, pvW: 0 },
    ];
    const seen = new Set(variants.map((reading) => Buffer.from(readingMessage(reading)).toString('hex')));
    expect(seen.size).toBe(variants.length);
    expect(variants.filter((reading) => isSameReading(reading, READING))).toEqual([
      READING,
      { ...READING, atMs: READING.atMs + 1 },
    ]);
  });

  it('are signed under a tag of their own', () => {
    const message = readingMessage(READING);
    expect(new TextDecoder().decode(message.subarray(0, 20))).toBe('wattmesh/telemetry/1');
    expect(message.subarray(32)).toEqual(readingBytes(READING));
  });
});

describe('names', () => {
  it('of meters are safe in a topic', () => {
    for (const good of ['p-0003', 'household_1', 'A', 'x'.repeat(64)]) expect(METER_ID.test(good)).toBe(true);
    for (const bad of ['', '-a', 'a/b', 'a+', '#', 'a b', 'x'.repeat(65), 'ä']) {
      expect(METER_ID.test(bad)).toBe(false);
    }
  });

  it('of outcomes are all different', () => {
    expect(new Set(OUTCOMES).size).toBe(OUTCOMES.length);
  });
});
