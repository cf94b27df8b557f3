/** The payload of `energy/meters/{meterId}`: the fields of the EnergyPulse seed, with registers and a sequence. */
import * as z from 'zod';
import { fromHex } from '../../platform/util/bytes.ts';
import { scaledFloor, scaledRound } from './decimal.ts';
import { MAX_PAYLOAD_BYTES, MAX_POWER_W, type Reading, type Refusal } from './reading.ts';

/** The values of one message; null if absent. */
export interface Figures {
  meterId: string | null;
  sequence: number | null;
  atMs: number | null;
  importWh: number | null;
  exportWh: number | null;
  powerW: number | null;
  pvW: number | null;
  /** ed25519 of `readingMessage`, 64 bytes. */
  signature: Uint8Array | null;
}

export const NO_FIGURES: Figures = {
  meterId: null,
  sequence: null,
  atMs: null,
  importWh: null,
  exportWh: null,
  powerW: null,
  pvW: null,
  signature: null,
};

export type Parsed = { readonly figures: Figures } | { readonly refused: Refusal };

/** Energy register in Wh: 0..2^53 - 1, fractions cut off. */
const register = z.number().min(0).max(Number.MAX_SAFE_INTEGER);
const power = z.number().min(-MAX_POWER_W).max(MAX_POWER_W);

export const ReadingPayload = z.strictObject({
  meterId: z.string().max(64).describe('Meter id, as in the topic.'),
  timestamp: z.iso.datetime({ offset: true }).optional().describe('Measurement time, RFC 3339.'),
  sequence: z.int().min(0).optional().describe('Increases with every reading; absent: the timestamp in ms.'),
  importWh: register.describe('Cumulative energy from the grid, Wh.'),
  exportWh: register.optional().describe('Cumulative energy into the grid, Wh; absent: unchanged.'),
  powerW: power.optional().describe('Grid power, W; positive: import.'),
  pvW: power.optional().describe('PV generation, W.'),
  temperature: z.number().optional().describe('Outdoor temperature, degrees Celsius; not stored.'),
  consumptionKwh: z.number().optional().describe('Hourly consumption at the current rate, kWh; not stored.'),
  signature: z
    .string()
    .regex(/^[0-9a-f]{128}$/)
    .optional()
    .describe("Ed25519 signature of the reading by the meter's key."),
});

/** JSON of a message of at most `MAX_PAYLOAD_BYTES`; a bare number or string is JSON too. */
export function parseJson(payload: Uint8Array): { json: unknown } | { refused: Refusal } {
  if (payload.length > MAX_PAYLOAD_BYTES) return { refused: 'oversized' };
  const text = Buffer.from(payload.buffer, payload.byteOffset, payload.length).toString('utf8').trim();
  // Shelly writes "nan" where a clamp is not connected.
  if (/^[+-]?(?:nan|inf(?:inity)?)$/i.test(text)) return { refused: 'not-finite' };
  try {
    return { json: JSON.parse(text) };
  } catch {
    return { refused: /:\s*-?(?:nan|infinity)\b/i.test(text) ? 'not-finite' : 'malformed' };
  }
}

/** Maps the schema's issues to the most severe refusal reason. */
function refusalOf(json: unknown, error: z.ZodError): Refusal {
  const given = typeof json === 'object' && json !== null ? (json as Record<string, unknown>) : null;
  if (given === null || Array.isArray(json)) return 'malformed';

  const found = new Set(
    error.issues.map((issue): Refusal => {
      const value = given[String(issue.path[0])];
      if (typeof value === 'number' && !Number.isFinite(value)) return 'not-finite';
      if (issue.code === 'too_small') return issue.path[0] === 'powerW' ? 'out-of-range' : 'negative';
      if (issue.code === 'too_big') return 'out-of-range';
      if (issue.path[0] === 'importWh' && value === undefined) return 'no-register';
      return 'malformed';
    }),
  );

  const order: Refusal[] = ['malformed', 'not-finite', 'negative', 'out-of-range', 'no-register'];
  return order.find((refusal) => found.has(refusal)) ?? 'malformed';
}

/** Parses a payload in the native format. */
export function readPayload(json: unknown): Parsed {
  const checked = ReadingPayload.safeParse(json);
  if (!checked.success) return { refused: refusalOf(json, checked.error) };

  const given = checked.data;
  const atMs = given.timestamp === undefined ? null : Date.parse(given.timestamp);
  if (atMs !== null && !(atMs >= 0)) return { refused: 'malformed' };

  return {
    figures: {
      meterId: given.meterId,
      sequence: given.sequence ?? null,
      atMs,
      importWh: scaledFloor(given.importWh, 0),
      exportWh: given.exportWh === undefined ? null : scaledFloor(given.exportWh, 0),
      powerW: given.powerW === undefined ? null : scaledRound(given.powerW, 0),
      pvW: given.pvW === undefined ? null : scaledRound(given.pvW, 0),
      signature: given.signature === undefined ? null : fromHex(given.signature),
    },
  };
}

export interface PayloadExtras {
  /** Outdoor temperature, hundredths of a degree Celsius. */
  temperatureCentiC?: number;
  signature?: Uint8Array | null;
}

/** The payload of a reading; `consumptionKwh` is what the grid power would be in an hour, as the seed reports it. */
export function writePayload(reading: Reading, extras: PayloadExtras = {}): string {
  const { meterId, atMs, sequence, importWh, exportWh, powerW, pvW } = reading;
  return JSON.stringify({
    meterId,
    timestamp: new Date(atMs).toISOString(),
    sequence,
    importWh,
    exportWh,
    powerW,
    ...(pvW === null ? {} : { pvW }),
    ...(extras.temperatureCentiC === undefined ? {} : { temperature: extras.temperatureCentiC / 100 }),
    consumptionKwh: Math.max(0, powerW) / 1000,
    ...(extras.signature ? { signature: extras.signature.toHex() } : {}),
  });
}
