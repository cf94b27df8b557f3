/** LevelDB layout of readings: ordered keys, and checksummed values with a fixed layout. */
import { crc32 } from 'node:zlib';
import { fromHex } from '../../platform/util/bytes.ts';
import type { Registers, StoredReading } from './reading.ts';
import type { RegisterState } from './registers.ts';

/** Added to stored registers to give the chain's; may be negative. */
export interface Anchor extends Registers {
  /** The chain's first unmetered step when the anchor was set. */
  readonly fromStep: number;
  /** The offset of the meter record last taken into account, and how far that moved the anchor. */
  readonly tie?: { readonly offset: Registers; readonly shift: Registers };
}

/** The counters of a meter, with the settings and the newest reading that they belong to. */
export interface Tracking {
  /** Checksum of payload kind, device name and mapping. */
  readonly format: number;
  readonly offsets: string;
  readonly sequence: number;
  readonly state: RegisterState;
  /** Readings with negative power while the meter had no export register, and the arrival of the last. */
  readonly unmeteredExport?: { readonly readings: number; readonly lastMs: number };
}

/** A step's registers as reported, and the telemetry that backs them. */
export interface StepClose {
  readonly meterId: string;
  readonly step: number;
  readonly importWh: number;
  readonly exportWh: number;
  /** The step's readings: sequences in (`afterSequence`, `sequence`], with `storedIndex` up to `throughIndex`. */
  readonly afterSequence: number;
  readonly sequence: number;
  readonly throughIndex: number;
  readonly readings: number;
  /** Merkle root over them; zero when there was none. */
  readonly telemetryRoot: Uint8Array;
  /** Whether the reading that gave the registers was signed by the meter. */
  readonly attested: boolean;
  /** Absent in closes of earlier versions, which reported stored registers unchanged. */
  readonly anchor?: Anchor;
  /** The node's clock was later found before this step: the close is kept as a record, and is not reported. */
  readonly isSetAside?: true;
}

/** A refused message. */
export interface Refused {
  readonly atMs: number;
  readonly topic: string;
  readonly reason: string;
  /** Beginning of the payload, hex. */
  readonly payload: string;
}

const READING = 0x72;
const STEP = 0x73;
const SET_ASIDE = 0x61;
const TRACKING = 0x74;
const REFUSED = 0x78;
const COUNTERS = 0x63;
const VERSION = 1;
const VALUE_BYTES = 55;
const ATTESTED = 1;
const HAS_PV = 2;
const LACKS_POWER = 4;
const TWO_32 = 2 ** 32;

const encoder = new TextEncoder();
const decoder = new TextDecoder();

function writeUint53(view: DataView, at: number, value: number): void {
  view.setUint32(at, Math.floor(value / TWO_32));
  view.setUint32(at + 4, value % TWO_32);
}

function readUint53(view: DataView, at: number): number {
  return view.getUint32(at) * TWO_32 + view.getUint32(at + 4);
}

function prefixed(kind: number, meterId: string, tailBytes: number): { key: Uint8Array; tail: DataView } {
  const id = encoder.encode(meterId);
  const key = new Uint8Array(id.length + 2 + tailBytes);
  key[0] = kind;
  key.set(id, 1);
  return { key, tail: new DataView(key.buffer, id.length + 2) };
}

export function readingKey(meterId: string, sequence: number): Uint8Array {
  const { key, tail } = prefixed(READING, meterId, 8);
  writeUint53(tail, 0, sequence);
  return key;
}

export const MAX_STEP = 0xffff_ffff;

export function stepKey(meterId: string, step: number): Uint8Array {
  const { key, tail } = prefixed(STEP, meterId, 4);
  tail.setUint32(0, step);
  return key;
}

/** A step can be closed and set aside more than once, so the key includes the close's `throughIndex`. */
export function setAsideKey(meterId: string, step: number, throughIndex = 0): Uint8Array {
  const { key, tail } = prefixed(SET_ASIDE, meterId, 12);
  tail.setUint32(0, step);
  writeUint53(tail, 4, throughIndex);
  return key;
}

export function trackingKey(meterId: string): Uint8Array {
  return prefixed(TRACKING, meterId, 0).key;
}

/** Upper bound on the keys of the meter's readings. */
export function readingsEnd(meterId: string): Uint8Array {
  return readingKey(meterId, Number.MAX_SAFE_INTEGER);
}

export function refusedKey(slot: number): Uint8Array {
  return Uint8Array.of(REFUSED, slot >> 8, slot & 0xff);
}

export const COUNTERS_KEY = Uint8Array.of(COUNTERS);

/** Version, flags, atMs, receivedMs, importWh, exportWh, storedIndex (u64), powerW, pvW (i32), CRC-32 with the key. */
export function encodeReading(key: Uint8Array, reading: StoredReading): Uint8Array {
  const bytes = new Uint8Array(VALUE_BYTES);
  const view = new DataView(bytes.buffer);

  bytes[0] = VERSION;
  bytes[1] =
    (reading.attested ? ATTESTED : 0) |
    (reading.pvW === null ? 0 : HAS_PV) |
    (reading.lacksPower ? LACKS_POWER : 0);

  writeUint53(view, 3, reading.atMs);
  writeUint53(view, 11, reading.receivedMs);
  writeUint53(view, 19, reading.importWh);
  writeUint53(view, 27, reading.exportWh);
  writeUint53(view, 35, reading.storedIndex);
  view.setInt32(43, reading.powerW);
  view.setInt32(47, reading.pvW ?? 0);

  view.setUint32(51, crc32(bytes.subarray(0, 51), crc32(key)));
  return bytes;
}

/** Null if the bytes are not a valid `encodeReading` result for this key. */
export function decodeReading(meterId: string, key: Uint8Array, bytes: Uint8Array): StoredReading | null {
  if (bytes.length !== VALUE_BYTES || bytes[0] !== VERSION) return null;
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  if (view.getUint32(51) !== crc32(bytes.subarray(0, 51), crc32(key))) return null;

  const flags = bytes[1]!;
  const tail = new DataView(key.buffer, key.byteOffset + key.length - 8, 8);
  return {
    meterId,
    sequence: readUint53(tail, 0),
    atMs: readUint53(view, 3),
    receivedMs: readUint53(view, 11),
    importWh: readUint53(view, 19),
    exportWh: readUint53(view, 27),
    storedIndex: readUint53(view, 35),
    powerW: view.getInt32(43),
    lacksPower: (flags & LACKS_POWER) === 0 ? undefined : true,
    pvW: (flags & HAS_PV) === 0 ? null : view.getInt32(47),
    attested: (flags & ATTESTED) !== 0,
  };
}

/** JSON with a checksum in front. */
export function encodeJson(key: Uint8Array, value: unknown): Uint8Array {
  const text = encoder.encode(JSON.stringify(value));
  const bytes = new Uint8Array(4 + text.length);
  new DataView(bytes.buffer).setUint32(0, crc32(text, crc32(key)));
  bytes.set(text, 4);
  return bytes;
}

/** Null if absent, or not a valid `encodeJson` result for this key. */
export function decodeJson(key: Uint8Array, bytes: Uint8Array | undefined): unknown {
  if (bytes === undefined || bytes.length < 4) return null;
  const text = bytes.subarray(4);
  const view = new DataView(bytes.buffer, bytes.byteOffset, 4);
  if (view.getUint32(0) !== crc32(text, crc32(key))) return null;
  return JSON.parse(decoder.decode(text));
}

export function encodeStep(key: Uint8Array, close: StepClose): Uint8Array {
  return encodeJson(key, { ...close, telemetryRoot: close.telemetryRoot.toHex() });
}

export function decodeStep(key: Uint8Array, bytes: Uint8Array | undefined): StepClose | null {
  const json = decodeJson(key, bytes) as
    | (Omit<StepClose, 'telemetryRoot'> & { telemetryRoot: string })
    | null;
  return json === null ? null : { ...json, telemetryRoot: fromHex(json.telemetryRoot)! };
}
