/** The configuration file of the Prosumers project (`config.json`), read into this project's units. */
import { MIN_MINERS } from '../../chain/protocol/authorities.ts';
import type { CommunityRanges } from '../../chain/protocol/presets/interface.ts';
import type { Neighbourhood } from '../../chain/protocol/presets/neighbourhoods.ts';
import { MAX_MEMBERS, MAX_MINERS, MAX_ZONES, type Policy } from '../../chain/protocol/types.ts';
import { BPS_ONE } from '../../chain/protocol/units.ts';
import { localDayStartUtcMs } from '../../platform/time/local-time.ts';
import { editDistance } from '../../platform/util/edit-distance.ts';
import { WattmeshError } from '../../platform/util/errors.ts';
import { COMMUNITY_TIME_ZONE, HOUR_MS, MAX_RUN_STEPS } from '../../platform/util/time.ts';
import {
  DEEP_NESTING,
  findDeepNesting,
  findLongString,
  isObject,
  LONG_STRING,
  linesOfKeys,
} from './json-text.ts';
import { MAX_TIERS, MICRO_DEG, SEED_CONFIG_KEYS } from './seed-config-keys.ts';

const MAX_UINT32 = 2 ** 32 - 1;
const MAX_UINT16 = 65_535;
const STEP_MINUTES = [5, 15, 60];
/** Italy's current daylight saving rules date from 1996. */
export const FIRST_YEAR = 1996;

/** A parsed Prosumers configuration; omitted keys take that project's defaults. */
export interface SeedConfig {
  readonly steps: number;
  readonly stepNominalMs: number;
  /** First day, YYYY-MM-DD; later steps continue into the following days. */
  readonly date: string;
  /** Local midnight (Europe/Rome) at which `date` begins, UTC ms. */
  readonly calendarStartMs: number;
  /** Local hour of step 0. */
  readonly startHour: number;
  readonly community: Pick<
    CommunityRanges,
    'prosumers' | 'miners' | 'neighbourhoods' | 'panels' | 'panelWp' | 'batteryWh'
  >;
  /** The pool from which `community.neighbourhoods` neighbourhoods are drawn. */
  readonly neighbourhoodPool: readonly Neighbourhood[];
  readonly pvLossBps: number;
  readonly policy: Pick<Policy, 'networkFeeBps' | 'aggregatorFeeBps' | 'bonusTiers' | 'penaltyTiers'>;
  readonly priceLookbackHours: number;
  readonly price: 'pun' | 'nord';
  /** Leading hex zeros of a block hash, as asked for. */
  readonly difficulty: number;
}

const KEYS = new Map(SEED_CONFIG_KEYS.map((row) => [row.key, row]));
const SECTIONS = [
  ...new Set([...KEYS.keys()].flatMap((key) => (key.includes('.') ? [key.split('.')[0]!] : []))),
];

/** The values given in a file, and the line of each key. */
interface Source {
  readonly given: ReadonlyMap<string, unknown>;
  readonly lines: ReadonlyMap<string, number>;
}

function fail(place: string, problem: string): never {
  throw new WattmeshError({
    code: 'CONFIG_INVALID',
    message: `${place}: ${problem}`,
    remedy: 'correct the value, or omit the key to use its default',
    details: { place },
  });
}

function failAt({ given, lines }: Source, key: string, problem: string): never {
  const line = lines.get(key);
  const text = JSON.stringify(given.get(key)) ?? '';
  const found = text === '' ? '' : `, found ${text.length > 60 ? `${text.slice(0, 57)}...` : text}`;
  return fail(line === undefined ? key : `line ${line}, ${key}`, `${problem}${found}`);
}

/** Blanks out `//` comments outside strings, preserving lines and columns. */
function withoutComments(text: string): string {
  return text.replace(/"(?:[^"\\\n]|\\.)*"|\/\/[^\n]*/g, (match) =>
    match.startsWith('"') ? match : ' '.repeat(match.length),
  );
}

function failUnknown(path: string, line: number | undefined): never {
  const nameOf = (key: string) => key.slice(key.lastIndexOf('.') + 1).toLowerCase();
  const sectionOf = (key: string) => key.slice(0, key.lastIndexOf('.') + 1);
  // A half-edit penalty for keys of other sections breaks ties.
  const distance = (key: string) =>
    editDistance(nameOf(path), nameOf(key)) + (sectionOf(key) === sectionOf(path) ? 0 : 0.5);
  const known = [...KEYS.keys(), ...SECTIONS];
  const nearest = known.reduce((best, key) => (distance(key) < distance(best) ? key : best));
  throw new WattmeshError({
    code: 'CONFIG_KEY_UNKNOWN',
    message: `line ${line}: unknown key "${path}"; did you mean "${nearest}"?`,
    remedy: 'correct or remove the key; the configuration reference lists all keys',
    details: { key: path, line, nearest },
  });
}

function parseJson(json: string): unknown {
  try {
    return JSON.parse(json);
  } catch (cause) {
    const { message } = cause as Error;
    const position = /position (\d+)/.exec(message)?.[1];
    const before = position === undefined ? null : json.slice(0, Number(position));
    return fail(
      before === null ? 'file' : `line ${before.split('\n').length}`,
      `not JSON (${message.replace(/\s+/g, ' ')})`,
    );
  }
}

/** Only a community file has a list of members, or the name of their spreadsheet. It may be JSON5. */
const MEMBERS_KEY = /[{,\n]\s*["']?members["']?\s*:\s*["'[]/;

/** Reads the keys. A community file fails like any other text, but its remedy names the right flag. */
function readSource(text: string): Source {
  try {
    return sourceOf(text);
  } catch (error) {
    if (!(error instanceof WattmeshError) || !MEMBERS_KEY.test(text)) throw error;

    const { code, details } = error;
    const message = 'this is a community file, not a config file of the Prosumers project';
    throw new WattmeshError({
      code,
      message,
      remedy: 'give it with --community instead of --config',
      details,
    });
  }
}

function sourceOf(text: string): Source {
  const longLine = findLongString(text);
  if (longLine !== undefined) fail(`line ${longLine}`, LONG_STRING);

  const json = withoutComments(text.replace(/^\uFEFF/, ''));
  const deepLine = findDeepNesting(json);
  if (deepLine !== undefined) fail(`line ${deepLine}`, DEEP_NESTING);

  const root = parseJson(json);
  if (!isObject(root)) return fail('file', 'expected an object of keys');
  const lines = linesOfKeys(json, (path, line, first) =>
    fail(`line ${line}, ${path}`, `given twice, first in line ${first}`),
  );
  const given = new Map<string, unknown>();
  const add = (key: string, value: unknown) => {
    if (!KEYS.has(key)) failUnknown(key, lines.get(key));
    given.set(key, value);
  };
  for (const [name, value] of Object.entries(root)) {
    if (name.includes('.')) fail(`line ${lines.get(name)}, ${name}`, 'the key must be nested in its section');
    else if (!SECTIONS.includes(name)) add(name, value);
    else if (!isObject(value)) fail(`line ${lines.get(name)}, ${name}`, 'expected an object of keys');
    else for (const [key, inner] of Object.entries(value)) add(`${name}.${key}`, inner);
  }
  return { given, lines };
}

function settingOf(source: Source, key: string): unknown {
  return source.given.has(key) ? source.given.get(key) : KEYS.get(key)!.default;
}

/** Converts a decimal to an integer: multiplied by `scale`, it must lie within `min` and `max`. */
interface Scale {
  readonly scale: number;
  readonly min: number;
  readonly max: number;
}

const SHARE: Scale = { scale: BPS_ONE, min: 0, max: BPS_ONE };
const FACTOR: Scale = { scale: BPS_ONE, min: BPS_ONE, max: MAX_UINT16 };
const THOUSANDTHS: Scale = { scale: 1000, min: 0, max: MAX_UINT32 };

/** The scaled integer, or null if the value does not fit. Tolerates floating-point rounding error. */
function scaled(value: unknown, { scale, min, max }: Scale): number | null {
  if (typeof value !== 'number') return null;
  const integer = Math.round(value * scale);
  const fits = integer >= min && integer <= max && Math.abs(value * scale - integer) < 1e-6;
  return fits ? integer : null;
}

/** The value of a key as an integer of our unit. */
function amount(source: Source, key: string, scale: Scale): number {
  const { min, max, scale: factor } = scale;
  const step = factor === 1 ? 'a whole number' : `a multiple of ${1 / factor}`;
  const wanted = `expected ${step} from ${min / factor} to ${max / factor}`;
  return scaled(settingOf(source, key), scale) ?? failAt(source, key, wanted);
}

const count = (source: Source, key: string, min: number, max: number) =>
  amount(source, key, { scale: 1, min, max });

function readTiers(source: Source, key: string): Policy['bonusTiers'] {
  const value = settingOf(source, key);
  if (!isObject(value)) return failAt(source, key, 'expected an object of thresholds and factors');
  const entries = Object.entries(value);
  if (entries.length > MAX_TIERS) failAt(source, key, `at most ${MAX_TIERS} thresholds`);
  return entries
    .map(([text, factor]) => {
      const threshold = /^[1-9]\d{0,9}$/.test(text) ? Number(text) : 0;
      if (threshold < 1 || threshold > MAX_UINT32) {
        failAt(source, key, `threshold "${text}" is not a whole number from 1 to ${MAX_UINT32}`);
      }
      const factorBps = scaled(factor, FACTOR);
      const wanted = `the factor at threshold ${text} must be 1 to 6.5535 with at most four decimals`;
      return { threshold, factorBps: factorBps ?? failAt(source, key, wanted) };
    })
    .sort((a, b) => a.threshold - b.threshold);
}

function readPool(source: Source): Neighbourhood[] {
  const key = 'community.neighbourhoods_pool';
  const value = settingOf(source, key);
  if (!isObject(value)) return failAt(source, key, 'expected an object of names and boxes');
  const pool = Object.entries(value).map(([name, box]) => {
    const place = `${key}.${name}`;
    const line = source.lines.get(place);
    const bad = (problem: string) => fail(line === undefined ? place : `line ${line}, ${place}`, problem);
    if (!/^[\p{L}\p{N}_ .'-]{1,64}$/u.test(name))
      bad("a name must have 1 to 64 letters, digits, spaces or _.'-");
    const corners = (Array.isArray(box) ? box : []).map((degrees: unknown, index) => {
      const limit = (index < 2 ? 90 : 180) * MICRO_DEG;
      return scaled(degrees, { scale: MICRO_DEG, min: -limit, max: limit });
    });
    const [south, north, west, east] = corners;
    if (corners.length !== 4 || south == null || north == null || west == null || east == null) {
      return bad('expected [south, north, west, east] in degrees with at most six decimals');
    }
    if (south >= north || west >= east) bad('expected south < north and west < east');
    return { name, latitude: [south, north], longitude: [west, east] } as const;
  });
  if (pool.length === 0 || pool.length > MAX_ZONES) failAt(source, key, `expected 1 to ${MAX_ZONES} boxes`);
  return pool;
}

function readPanels(source: Source, panelWp: number): { min: number; max: number } {
  const key = 'community.pv_number_range';
  const value = settingOf(source, key);
  const [least, end] = Array.isArray(value) && value.length === 2 ? value : [];
  if (!Number.isSafeInteger(least) || !Number.isSafeInteger(end) || least < 0 || end <= least) {
    failAt(source, key, 'expected [min, end] in whole panels, 0 <= min < end');
  }
  if ((end - 1) * panelWp > MAX_UINT32) failAt(source, key, `more than ${MAX_UINT32} W on a roof`);
  // The Prosumers project draws with numpy.random.randint, which excludes the upper bound.
  return { min: least, max: end - 1 };
}

function readBatteries(source: Source): number[] {
  const key = 'community.battery_capacity_range';
  const value = settingOf(source, key);
  const sizes = Array.isArray(value) ? value.map((kWh) => scaled(kWh, THOUSANDTHS)) : [];
  const sound = sizes.length > 0 && sizes.every((size) => size !== null);
  return sound ? sizes : failAt(source, key, 'expected a list of sizes in kWh, whole Wh, 0 or more');
}

function readDate(source: Source): string {
  const value = settingOf(source, 'date');
  const date = typeof value === 'string' && /^\d{4}-\d{2}-\d{2}$/.test(value) ? value : '';
  const utcMs = Date.parse(`${date}T00:00:00Z`);
  // 30 February parses as 2 March.
  const exists = !Number.isNaN(utcMs) && new Date(utcMs).toISOString().startsWith(date);
  return exists && Number(date.slice(0, 4)) >= FIRST_YEAR
    ? date
    : failAt(source, 'date', `expected a calendar date YYYY-MM-DD from ${FIRST_YEAR} on`);
}

function readCommunity(source: Source, poolSize: number): SeedConfig['community'] {
  const prosumers = count(source, 'community.num_prosumers', 1, MAX_MEMBERS);
  const neighbourhoods = count(source, 'community.num_neighbourhoods', 1, MAX_ZONES);
  if (neighbourhoods > poolSize) {
    failAt(source, 'community.num_neighbourhoods', `the pool has only ${poolSize}`);
  }
  const miners = count(source, 'blockchain.number_of_miners', MIN_MINERS, MAX_MINERS);
  if (miners > prosumers) {
    failAt(source, 'blockchain.number_of_miners', `cannot exceed the number of members, ${prosumers}`);
  }
  const panelWp = amount(source, 'community.pv_capacity', { ...THOUSANDTHS, min: 1 });
  const panels = readPanels(source, panelWp);
  return { prosumers, miners, neighbourhoods, panels, panelWp, batteryWh: readBatteries(source) };
}

/**
 * Parses a Prosumers configuration: JSON with `//` comments. Throws CONFIG_KEY_UNKNOWN with the key, its line and the
 * nearest known key, and CONFIG_INVALID for any other fault. Values are never rounded: a number finer than Wattmesh's
 * unit is an error.
 */
export function parseSeedConfig(text: string): SeedConfig {
  const source = readSource(text);
  const stepMinutes = settingOf(source, 'step_minutes');
  if (!STEP_MINUTES.includes(stepMinutes as number)) failAt(source, 'step_minutes', 'expected 5, 15 or 60');
  const stepsPerHour = 60 / (stepMinutes as number);
  const steps = amount(source, 'hours', { scale: stepsPerHour, min: 1, max: MAX_RUN_STEPS });
  const difficulty = count(source, 'blockchain.difficulty', 0, 64);
  const price = settingOf(source, 'price_forecaster.price_type');
  if (price !== 'PUN' && price !== 'NORD') {
    failAt(source, 'price_forecaster.price_type', 'price files have PUN and NORD only');
  }
  const date = readDate(source);
  const neighbourhoodPool = readPool(source);
  return {
    steps,
    stepNominalMs: HOUR_MS / stepsPerHour,
    date,
    calendarStartMs: localDayStartUtcMs(date, COMMUNITY_TIME_ZONE),
    startHour: count(source, 'start_hour', 0, 23),
    community: readCommunity(source, neighbourhoodPool.length),
    neighbourhoodPool,
    pvLossBps: amount(source, 'community.pv_losses', { scale: 100, min: 0, max: BPS_ONE }),
    policy: {
      // The file's share is charged on each side; a policy counts both legs together.
      networkFeeBps: amount(source, 'grid.network_fee', { scale: 2 * BPS_ONE, min: 0, max: BPS_ONE }),
      aggregatorFeeBps: amount(source, 'grid.aggregator_fee', SHARE),
      bonusTiers: readTiers(source, 'regulator.p2p_bonus_policy'),
      penaltyTiers: readTiers(source, 'regulator.grid_penalty_policy'),
    },
    priceLookbackHours: count(source, 'price_forecaster.lookback_hours', 1, 8760),
    price: price === 'NORD' ? 'nord' : 'pun',
    difficulty,
  };
}

/** The keys that the file sets, each joined to its section by a dot. Throws as `parseSeedConfig`. */
export const listGivenKeys = (text: string): string[] => [...readSource(text).given.keys()];
