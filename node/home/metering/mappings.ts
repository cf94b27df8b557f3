/** Applies a mapping to an MQTT message. */
import { scaledFloor, scaledRound } from './decimal.ts';
import { NO_TIME, readDeviceTime } from './device-time.ts';
import { DEVICES, type Field, type JsonPath, type Mapping, type PayloadMap, type Wiring } from './devices.ts';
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
  /** The inputs that measure the connection; null: see `isCounted`. */
  readonly inputs?: readonly number[] | null | undefined;
}

/** The value of one counter (Wh) or power (W) in a message. */
export interface Sample {
  readonly channel: string;
  readonly quantity: Field['quantity'];
  readonly input: number;
  readonly value: number;
  readonly wiring?: Wiring;
  /** Channels of totals that include this value. */
  readonly partOf?: readonly string[];
}

/** A register that was left out of a message because of its value. */
type InvalidRegister = Sample & { readonly path: string };

export interface Telemetry {
  readonly samples: readonly Sample[];
  /** Only of mapped payloads, as is `json`. */
  readonly invalid?: readonly InvalidRegister[];
  readonly json?: unknown;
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
  // An import register below 0 may be a net total, which `readMessage` decides.
  return value < 0 && field.quantity !== 'import' ? 'negative' : value;
}

function findPath(json: unknown, { path, otherPaths = [] }: Field): JsonPath | undefined {
  return [path, ...otherPaths].find((at) => valueAt(json, keysOf(at)) !== undefined);
}

function findValue(json: unknown, field: Field): unknown {
  const path = findPath(json, field);
  return path === undefined ? undefined : valueAt(json, keysOf(path));
}

/** The device's inputs as inferred from one message; a field's own `wiring` takes precedence. */
function wiringOf(json: unknown, mapping: Mapping, format: MeterFormat): Wiring | undefined {
  if (mapping.phasePaths?.some((path) => valueAt(json, keysOf(path)) !== undefined)) return 'phases';
  if (!mapping.listsInputs) return undefined;

  const lists = mapping.fields.flatMap((field) => {
    const found = findValue(json, field);
    return Array.isArray(found) ? [{ quantity: field.quantity, values: found }] : [];
  });

  // Inputs can be told apart only if import is listed, too.
  const imports = lists.find(({ quantity }) => quantity === 'import');
  if (imports !== undefined && (imports.values.length !== 3 || format.inputs)) return 'circuit';
  const isPolyphase = lists.some(({ values }) => values.length === 3 && values.filter(Number).length > 1);
  return isPolyphase ? 'phases' : undefined;
}

function readField(
  json: unknown,
  field: Field,
  deviceWiring: Wiring | undefined,
  invalid: InvalidRegister[],
): Sample[] | Refusal {
  const { quantity, topic, path, input = 0, channel = `${topic} ${path}`, negativeIf } = field;
  if (path.length > 0 && (typeof json !== 'object' || json === null)) return 'malformed';
  if (Array.isArray(json) && !/^(?:\d+|\*)$/.test(keysOf(path)[0] ?? '*')) return 'malformed';

  const found = findValue(json, field);
  const wiring = field.wiring ?? deviceWiring;
  const samples: Sample[] = [];

  for (const [index, given] of (Array.isArray(found) ? found : [found]).entries()) {
    if (given === undefined || given === null) continue;
    const value = readNumber(given, field);
    const source = {
      channel: `${channel} ${index}`,
      quantity,
      input: deviceWiring === 'circuit' ? index : input,
      ...(wiring && { wiring }),
      ...(field.partOf && { partOf: field.partOf.map((total) => `${topic} ${total} 0`) }),
    };

    // An invalid part may be unused, so it must not cause the message's totals to be rejected.
    if (field.partOf && (typeof value === 'string' || (value < 0 && !isPower(field)))) {
      if (!isPower(field)) invalid.push({ value: 0, path: String(findPath(json, field)), ...source });
      continue;
    }
    if (typeof value === 'string') return value;

    const isNegated = negativeIf !== undefined && valueAt(json, keysOf(negativeIf[0])) === negativeIf[1];
    samples.push({ value: isNegated ? 0 - Math.abs(value) : value, ...source });
  }

  return samples;
}

/** Import below 0 can be a net total only on devices that have one, and only beside an export register. */
function hasNegativeRegister({ map }: MeterFormat, samples: readonly Sample[]): boolean {
  if (!samples.some(({ quantity, value }) => quantity === 'import' && value < 0)) return false;
  return !(['tasmota', 'custom'].includes(map) && samples.some(({ quantity }) => quantity === 'export'));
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

  const mapping = mappingOf(format);
  const { fields, timePath } = mapping;
  const wiring = wiringOf(parsed.json, mapping, format);
  const samples: Sample[] = [];
  const invalid: InvalidRegister[] = [];

  for (const field of fields.filter(({ topic }) => topic === message.topic)) {
    const read = readField(parsed.json, field, wiring, invalid);
    if (typeof read === 'string') return read;
    samples.push(...read);
  }

  if (hasNegativeRegister(format, samples)) return 'negative';
  const { atMs, clockMs } =
    timePath === undefined
      ? NO_TIME
      : readDeviceTime(valueAt(parsed.json, keysOf(timePath)), format.timeZone ?? null, wallMs);

  return { samples, invalid, json: parsed.json, figures: { ...NO_FIGURES, atMs }, clockMs };
}
