/** A meter reading, its possible outcomes, and its encoding for signing and hashing. */
import { concatBytes } from '../../platform/util/bytes.ts';

export const REGISTERS = ['importWh', 'exportWh'] as const;
export type Registers<Value = number> = Readonly<Record<(typeof REGISTERS)[number], Value>>;

export function eachRegister<Value>(make: (name: keyof Registers) => Value): Registers<Value> {
  return { importWh: make('importWh'), exportWh: make('exportWh') };
}

/** Cumulative registers, continued across resets of the device. They decrease only to revert a small spike. */
export interface Reading {
  readonly meterId: string;
  /** Increases with every reading; identifies it together with the meter id. 0..2^53 - 1. */
  readonly sequence: number;
  /** Instant of the measurement, UTC ms. */
  readonly atMs: number;
  /** Energy drawn from the grid (OBIS 1-0:1.8.0), Wh. */
  readonly importWh: number;
  /** Energy fed into the grid (OBIS 1-0:2.8.0), Wh. */
  readonly exportWh: number;
  /** Power in W: positive when drawn from the grid, negative when fed into it. */
  readonly powerW: number;
  /** The meter sent no power. `powerW` is then no measurement, and only fills its place in the signed bytes. */
  readonly lacksPower?: true | undefined;
  /** PV generation, W; null: the meter does not measure it. */
  readonly pvW: number | null;
}

/** A reading as the store holds it. */
export interface StoredReading extends Reading {
  /** When it reached the gateway, by the gateway's clock. */
  readonly receivedMs: number;
  /** Number of the reading in the order of storing, over all meters. */
  readonly storedIndex: number;
  /** Whether it carried a valid signature of the meter's own key. */
  readonly attested: boolean;
}

/** Readings that were stored. */
export const STORED = [
  /** New, in order. */
  'stored',
  /** New and in order, but measured long before it arrived: an offline queue drained. */
  'delayed',
  /** Below the newest sequence and not seen before; its registers fit between its neighbours. */
  'out-of-order',
  /** The meter's clock disagrees with the gateway's: the registers are kept, with the arrival time as timestamp. */
  'restamped',
] as const;

/** Refused messages: stored with their reason and acknowledged, but never counted as readings. */
export const REFUSED = [
  /** Not JSON, not an object, or a field of the wrong type. */
  'malformed',
  /** The payload exceeds the size limit. */
  'oversized',
  /** NaN, or outside the range of a double. */
  'not-finite',
  /** A register or sequence below 0. */
  'negative',
  /** Beyond 2^53 - 1 Wh, or beyond 2^31 - 1 W. */
  'out-of-range',
  /** The payload has no `importWh`. */
  'no-register',
  /** The topic belongs to no meter of this gateway. */
  'unknown-meter',
  /** The meter id in the payload differs from the topic's. */
  'wrong-meter',
  /** The signature does not match the meter's key. */
  'bad-signature',
  /** A register is below that of an earlier sequence, or above that of a later one. */
  'backwards',
  /** More energy than the power limit allows since the last reading. */
  'implausible',
  /** A sequence that was stored with other figures. */
  'conflict',
  /** Older than the store's retention period. */
  'expired',
] as const;

export type Stored = (typeof STORED)[number];
export type Refusal = (typeof REFUSED)[number];
/** `ignored`: a message of the device that carries no register, such as its power. `retained`: a broker's old copy. */
export type MessageOutcome = Stored | Refusal | 'duplicate' | 'ignored' | 'retained';
export const OUTCOMES: readonly MessageOutcome[] = [
  ...STORED,
  'duplicate',
  'ignored',
  'retained',
  ...REFUSED,
];

/** Maximum payload size that a gateway accepts. */
export const MAX_PAYLOAD_BYTES = 4096;
export const MAX_POWER_W = 0x7fff_ffff;
/** Letters, digits, dashes, underscores: safe in a topic, a file name and a key. */
export const METER_ID = /^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$/;

export function isRefused(outcome: MessageOutcome): outcome is Refusal {
  return (REFUSED as readonly string[]).includes(outcome);
}

/** Whether two readings have the same meter, sequence and values; timestamps are ignored. */
export function isSameReading(a: Reading, b: Reading): boolean {
  return (
    a.meterId === b.meterId &&
    a.sequence === b.sequence &&
    a.importWh === b.importWh &&
    a.exportWh === b.exportWh &&
    a.powerW === b.powerW &&
    a.pvW === b.pvW
  );
}

/** `energy/meters/{meterId}`. */
export function readingTopic(meterId: string): string {
  return `energy/meters/${meterId}`;
}

/** Topic on which a gateway confirms stored readings to a meter. */
export function storedTopic(meterId: string): string {
  return `energy/meters/${meterId}/stored`;
}

const TELEMETRY_TAG = new Uint8Array(32);
TELEMETRY_TAG.set(new TextEncoder().encode('wattmesh/telemetry/1'));
const NO_PV = -0x8000_0000;
const FIGURES_BYTES = 40;

/** The meter's id, a zero byte, then sequence, atMs, importWh, exportWh (u64), powerW, pvW (i32; -2^31: none), big-endian. */
export function readingBytes(reading: Reading): Uint8Array {
  const id = new TextEncoder().encode(reading.meterId);
  const bytes = new Uint8Array(id.length + 1 + FIGURES_BYTES);
  bytes.set(id);

  const view = new DataView(bytes.buffer, id.length + 1);
  view.setBigUint64(0, BigInt(reading.sequence));
  view.setBigUint64(8, BigInt(reading.atMs));
  view.setBigUint64(16, BigInt(reading.importWh));
  view.setBigUint64(24, BigInt(reading.exportWh));
  view.setInt32(32, reading.powerW);
  view.setInt32(36, reading.pvW ?? NO_PV);
  return bytes;
}

/** The signed bytes: `wattmesh/telemetry/1` padded to 32 bytes, then `readingBytes`. Never a transaction's message. */
export function readingMessage(reading: Reading): Uint8Array {
  return concatBytes(TELEMETRY_TAG, readingBytes(reading));
}
