import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { type Parsed, parseJson, readPayload, writePayload } from './payload.ts';
import { MAX_PAYLOAD_BYTES, MAX_POWER_W, type Reading } from './reading.ts';

const bytes = (text: string) => new TextEncoder().encode(text);
const read = (text: string): Parsed => {
  const parsed = parseJson(bytes(text));
  return 'refused' in parsed ? parsed : readPayload(parsed.json);
};
const refusal = (text: string) => (read(text) as { refused?: string }).refused;
const payload = (fields: Record<string, unknown>) =>
  JSON.stringify({ meterId: 'household_1', importWh: 1000, ...fields });

describe('the payload', () => {
  it('has the fields of the seed, registers and a sequence', () => {
    const text =
      '{"meterId":"household_1","timestamp":"2026-01-01T22:30:00Z","temperature":7.4,"consumptionKwh":1.83,' +
      '"sequence":5,"importWh":1843021.9,"exportWh":902114,"powerW":-1320.5,"pvW":2100}';
    expect(read(text)).toEqual({
      figures: {
        meterId: 'household_1',
        sequence: 5,
        atMs: Date.UTC(2026, 0, 1, 22, 30),
        importWh: 1_843_021,
        exportWh: 902_114,
        powerW: -1321,
        pvW: 2100,
        signature: null,
      },
    });
  });

  it('round-trips any reading', async () => {
    const register = fc.integer({ min: 0, max: Number.MAX_SAFE_INTEGER });
    const power = fc.integer({ min: -MAX_POWER_W, max: MAX_POWER_W });
    await fc.assert(
      fc.property(
        fc.record({
          sequence: register,
          atMs: fc.integer({ min: 0, max: 253_402_300_799_999 }),
          importWh: register,
          exportWh: register,
          powerW: power,
          pvW: fc.option(power),
        }),
        fc.option(fc.uint8Array({ minLength: 64, maxLength: 64 })),
        (figures, signature) => {
          const reading: Reading = { meterId: 'm-1', ...figures };
          const text = writePayload(reading, { signature, temperatureCentiC: -725 });
          expect(text.length).toBeLessThan(MAX_PAYLOAD_BYTES);
          expect(read(text)).toEqual({ figures: { ...reading, signature } });
        },
      ),
    );
  });

  it('may leave out all but the meter and its import', () => {
    expect(read(payload({}))).toMatchObject({
      figures: { sequence: null, atMs: null, importWh: 1000, exportWh: null, powerW: null, pvW: null },
    });
  });

  it.each([
    ['', 'malformed'],
    ['{', 'malformed'],
    ['[1]', 'malformed'],
    ['null', 'malformed'],
    ['5', 'malformed'],
    ['\u0000\u0001', 'malformed'],
    ['nan', 'not-finite'],
    ['{"meterId":"a","importWh":NaN}', 'not-finite'],
    ['{"meterId":"a","importWh":-Infinity}', 'not-finite'],
    ['{"meterId":"a","importWh":1e999}', 'not-finite'],
    ['{"meterId":"a"}', 'no-register'],
    ['{"meterId":"a","consumptionKwh":1.83,"temperature":7.4}', 'no-register'],
    [payload({ importWh: '1000' }), 'malformed'],
    [payload({ importWh: -1 }), 'negative'],
    [payload({ exportWh: -0.1 }), 'negative'],
    [payload({ sequence: -1 }), 'negative'],
    [payload({ sequence: 1.5 }), 'malformed'],
    [payload({ importWh: 2 ** 53 }), 'out-of-range'],
    [payload({ powerW: MAX_POWER_W + 1 }), 'out-of-range'],
    [payload({ powerW: -MAX_POWER_W - 1 }), 'out-of-range'],
    [payload({ timestamp: 'yesterday' }), 'malformed'],
    [payload({ timestamp: '2026-02-30T00:00:00Z' }), 'malformed'],
    [payload({ timestamp: '2026-01-01T00:00:00' }), 'malformed'],
    [payload({ timestamp: '1969-12-31T23:59:59Z' }), 'malformed'],
    [payload({ signature: 'ff' }), 'malformed'],
    [payload({ more: 1 }), 'malformed'],
    [payload({ meterId: 7 }), 'malformed'],
  ])('%j is refused: %s', (text, reason) => {
    expect(refusal(text)).toBe(reason);
  });

  it('has a bounded size', () => {
    const exact = payload({}) + ' '.repeat(MAX_PAYLOAD_BYTES - payload({}).length);
    expect(refusal(exact)).toBeUndefined();
    expect(refusal(`${exact} `)).toBe('oversized');
  });

  it('of any bytes yields values or an error reason, never an exception', async () => {
    // The unit 'binary' spends a second on building tables.
    const unit = fc.nat(0x10ffff).map((point) => String.fromCodePoint(point));
    await fc.assert(
      fc.property(fc.oneof(fc.json(), fc.string(), fc.string({ unit })), (text) => {
        const result = read(text);
        expect('figures' in result || typeof result.refused === 'string').toBe(true);
      }),
    );
  });
});
