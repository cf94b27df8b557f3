import { createHash } from 'node:crypto';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { decodeRecord, encodeRecord, RECORD_OVERHEAD_BYTES } from './record.ts';

const keys = fc.uint8Array({ minLength: 1, maxLength: 40 });
const payloads = fc.uint8Array({ maxLength: 300 });

describe('record', () => {
  it('has the specified frame', () => {
    const record = encodeRecord(Uint8Array.of(1), Uint8Array.of(2, 3));
    expect(Buffer.from(record).toString('hex')).toBe(
      // SHA-256 of 01 02 03 begins with 039058c6f2c0cb49
      `0102000000${'039058c6f2c0cb492c533b0a4d14ef77'}0203`,
    );
    expect(record.length).toBe(RECORD_OVERHEAD_BYTES + 2);
  });

  it.each([0, 1, 1024, 1025, 5000])('frames %i bytes the same in reused memory', (length) => {
    const key = Uint8Array.of(0xff, 0x80, 0);
    const payload = Uint8Array.from({ length }, (_, i) => i * 7);
    const head = Buffer.from([1, length & 0xff, length >> 8, 0, 0]);
    const digest = createHash('sha256').update(key).update(payload).digest();
    const expected = Uint8Array.from(Buffer.concat([head, digest.subarray(0, 16), payload]));
    const reused = (size: number) => new Uint8Array(size + 8).fill(0xaa).subarray(8);
    expect(encodeRecord(key, payload)).toEqual(expected);
    expect(encodeRecord(key, payload, reused)).toEqual(expected);
    expect(decodeRecord(key, expected)).toEqual(payload);
  });

  it('returns the payload, also from the middle of a larger buffer', async () => {
    await fc.assert(
      fc.property(keys, payloads, (key, payload) => {
        const record = encodeRecord(key, payload);
        expect(decodeRecord(key, record)).toEqual(payload);
        const larger = new Uint8Array(record.length + 9);
        larger.set(record, 5);
        expect(decodeRecord(key, larger.subarray(5, 5 + record.length))).toEqual(payload);
      }),
    );
  });

  it('refuses any changed byte, any other length and any other key', async () => {
    await fc.assert(
      fc.property(keys, payloads, fc.nat(), fc.integer({ min: 1, max: 255 }), (key, payload, where, mask) => {
        const record = encodeRecord(key, payload);
        const changed = record.slice();
        changed[where % record.length]! ^= mask;
        expect(decodeRecord(key, changed)).toBeNull();
        expect(decodeRecord(key, record.subarray(0, where % record.length))).toBeNull();
        expect(decodeRecord(key, Uint8Array.from([...record, 0]))).toBeNull();
        const otherKey = key.slice();
        otherKey[where % key.length]! ^= mask;
        expect(decodeRecord(otherKey, record)).toBeNull();
      }),
    );
  });
});
