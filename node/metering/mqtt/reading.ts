/** One reading of a meter, what may become of it, and the bytes that it is signed and hashed as. */
import { concatBytes } from '../../util/bytes.ts';

export const REGISTERS = ['importWh', 'exportWh'] as const;
export type Registers<Value = number> = Readonly<Record<(typeof REGISTERS)[number], Value>>;

export function eachRegister<Value>(make: (name: keyof Registers) => Value): Registers<Value> {
  return { importWh: make('importWh'), exportWh: make('exportWh') };
}

/** Cumulative registers, continued across resets of the device. They fall only to take back a small spike. */
export interface Reading {
  readonly meterId: string;
  /** Grows with every reading of a meter; names it together with the meter. 0..2^53 - 1. */
  readonly sequence: number;
  /** Instant of the measurement, UTC ms. */
  readonly atMs: number;
  /** Energy drawn from the grid (OBIS 1-0:1.8.0), Wh. */
  readonly importWh: number;
  /** Energy fed into the grid (OBIS 1-0:2.8.0), Wh. */
  readonly exportWh: number;
  /** Above 0: drawn from the grid, below: fed into it, W. */
  readonly powerW: number;
  /** Production of the roof, W; null: the meter does not measure it. */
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
  /** By a clock that is wrong beside the gateway's: the registers count, the time is that of arrival. */
  'restamped',
] as const;

/** Messages that were put aside: kept with their reason, acknowledged, never counted. */
export const REFUSED = [
  /** No JSON, no object, or a field of another kind. */
  'malformed',
  /** More bytes than a reading may have. */
  'oversized',
  /** A number that is none: NaN or beyond what a double holds. */
  'not-finite',
  /** A register or sequence below 0. */
  'negative',
  /** Beyond 2^53 - 1 Wh, or beyond 2^31 - 1 W. */
  'out-of-range',
  /** Neither of the registers. */
  'no-register',
  /** A topic of no meter of this gateway. */
  'unknown-meter',
  /** The payload names another meter than its topic. */
  'wrong-meter',
  /** A signature that is not of the meter's key. */
  'bad-signature',
  /** A register below the one of an earlier sequence, or above the one of a later. */
  'backwards',
  /** More energy than the connection carries in the time since the last reading. */
  'implausible',
  /** A sequence that was stored with other figures. */
  'conflict',
  /** Older than what the store keeps. */
  'expired',
] as const;

export type Stored = (typeof STORED)[number];
export type Refusal = (typeof REFUSED)[number];
/** `ignored`: a message of the device that carries no register, such as its power. `retained`: a broker's old copy. */
export type Outcome = Stored | Refusal | 'duplicate' | 'ignored' | 'retained';
export const OUTCOMES: readonly Outcome[] = [...STORED, 'duplicate', 'ignored', 'retained', ...REFUSED];

/** Bytes of a payload that a gateway reads. */
export const MAX_PAYLOAD_BYTES = 4096;
export const MAX_POWER_W = 0x7fff_ffff;
/** Letters, digits, dashes, underscores: safe in a topic, a file name and a key. */
export const METER_ID = /^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$/;

export function isRefused(outcome: Outcome): outcome is Refusal {
  return (REFUSED as readonly string[]).includes(outcome);
}

/** Whether two readings say the same; who received them when is left aside. */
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

/** Where a gateway tells a meter which readings are on its disk. */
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

/** What a meter signs: `wattmesh/telemetry/1` padded to 32 bytes, then `readingBytes`. Never the message of a transaction. */
export function readingMessage(reading: Reading): Uint8Array {
  return concatBytes(TELEMETRY_TAG, readingBytes(reading));
}
