/** Applies a mapping to an MQTT message. */
import { scaledFloor, scaledRound } from './decimal.ts';
import { NO_TIME, readDeviceTime } from './device-time.ts';
import { DEVICES, type Field, type JsonPath, type Mapping, type PayloadMap } from './devices.ts';
import { type Figures, NO_FIGURES, parseJson, readPayload } from './payload.ts';
import { MAX_POWER_W, type Refusal, readingTopic } from './reading.ts';

/** How a meter's messages are found and read. */
export interface MeterFormat {
  readonly meterId: string;
  readonly map: PayloadMap;
  /** Name of the device in its topics; null: the meter's id. */
  readonly device: string | null;
  /** The fields of a `custom` payload. */
  readonly mapping?: readonly Field[] | null;
  /** IANA zone of timestamps without an offset; otherwise the time of arrival counts. */
  readonly timeZone?: string | null;
}

/** The value of one counter (Wh) or power (W) in a message. */
export interface Sample {
  readonly channel: string;
  readonly quantity: Field['quantity'];
  readonly input: number;
  readonly value: number;
}

export interface Telemetry {
  readonly samples: readonly Sample[];
  /** Mapped payloads only fill in `atMs`. */
  readonly figures: Figures;
  /** See `DeviceTime`. */
  readonly clockMs: number | null;
}

const DECIMAL_SHIFT = { Wh: 0, kWh: 3, MWh: 6, W: 0, kW: 3 };

export const isPower = ({ quantity }: Pick<Field, 'quantity'>): boolean =>
  quantity === 'power' || quantity === 'export-power';

/** The meter's mapping with its device name filled in. The native payload has a schema instead of fields. */
export function mappingOf({ map, meterId, device, mapping }: MeterFormat): Mapping & { filters: string[] } {
  if (map === 'wattmesh') return { fields: [], filters: [readingTopic(meterId)] };
  const base: Mapping = map === 'custom' ? { fields: mapping ?? [] } : DEVICES[map];
  const named = (topic: string) => topic.replaceAll('{device}', () => device ?? base.device ?? meterId);
  const filters = base.filters ?? base.fields.map(({ topic }) => topic);
  const fields = base.fields.map((field) => ({ ...field, topic: named(field.topic) }));
  return { ...base, fields, filters: [...new Set(filters.map(named))] };
}

function keysOf(path: JsonPath): readonly string[] {
  if (typeof path !== 'string') return path;
  return path === '' ? [] : path.split('.');
}

/** Undefined for an absent or null value. Of several matches of `*`, the first counts. */
function valueAt(json: unknown, [key, ...rest]: readonly string[]): unknown {
  if (key === undefined) return json ?? undefined;
  if (typeof json !== 'object' || json === null) return undefined;
  return Object.entries(json)
    .filter(([name]) => key === '*' || name === key)
    .map(([, child]) => valueAt(child, rest))
    .find((value) => value !== undefined);
}

function readNumber(given: unknown, field: Field): number | Refusal {
  if (typeof given !== 'number' && typeof given !== 'string') return 'malformed';
  if (/^[+-]?(?:nan|inf)/i.test(String(given))) return 'not-finite';
  const value = (isPower(field) ? scaledRound : scaledFloor)(given, DECIMAL_SHIFT[field.unit]);
  if (value === null) return Number(given) ? 'out-of-range' : 'malformed';
  if (isPower(field)) return Math.abs(value) > MAX_POWER_W ? 'out-of-range' : value;
  return value < 0 ? 'negative' : value;
}

function readField(json: unknown, field: Field): Sample[] | Refusal {
  const { quantity, topic, path, otherPaths = [], input = 0, channel = `${topic} ${path}` } = field;
  if (path.length > 0 && (typeof json !== 'object' || json === null)) return 'malformed';
  if (Array.isArray(json) && !/^(?:\d+|\*)$/.test(keysOf(path)[0] ?? '*')) return 'malformed';
  const found = [path, ...otherPaths].map((at) => valueAt(json, keysOf(at))).find((at) => at !== undefined);
  const samples: Sample[] = [];
  for (const [phase, given] of (Array.isArray(found) ? found : [found]).entries()) {
    if (given === undefined || given === null) continue;
    const value = readNumber(given, field);
    if (typeof value === 'string') return value;
    samples.push({ channel: `${channel} ${phase}`, quantity, input, value });
  }
  return samples;
}

function readNative(json: unknown): Telemetry | Refusal {
  const parsed = readPayload(json);
  if ('refused' in parsed) return parsed.refused;
  const { figures } = parsed;
  const values = [
    ['import', figures.importWh],
    ['export', figures.exportWh],
    ['power', figures.powerW],
  ] as const;
  const samples: Sample[] = [];
  for (const [quantity, value] of values) {
    if (value !== null) samples.push({ channel: quantity, quantity, input: 0, value });
  }
  return { samples, figures, clockMs: figures.atMs };
}

/** A message without any sample is not an error. `wallMs` is the time of arrival. */
export function readMessage(
  format: MeterFormat,
  message: { readonly topic: string; readonly payload: Uint8Array },
  wallMs: number,
): Telemetry | Refusal {
  const parsed = parseJson(message.payload);
  if ('refused' in parsed) return parsed.refused;
  if (format.map === 'wattmesh') return readNative(parsed.json);
  const { fields, timePath } = mappingOf(format);
  const samples: Sample[] = [];
  for (const field of fields.filter(({ topic }) => topic === message.topic)) {
    const read = readField(parsed.json, field);
    if (typeof read === 'string') return read;
    samples.push(...read);
  }
  const { atMs, clockMs } =
    timePath === undefined
      ? NO_TIME
      : readDeviceTime(valueAt(parsed.json, keysOf(timePath)), format.timeZone ?? null, wallMs);
  return { samples, figures: { ...NO_FIGURES, atMs }, clockMs };
}
