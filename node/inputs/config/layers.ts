/** The configuration of a node from its layers: defaults < file < environment < command line. */

import { existsSync } from 'node:fs';
import * as z from 'zod';
import { MAX_BYTES, readTextFile, rethrowTooLarge } from '../../platform/files/read-file.ts';
import { findZoneProblemIn } from '../../platform/time/zone-names.ts';
import { WattmeshError } from '../../platform/util/errors.ts';
import { isObject, JsonTextError, readJsonText } from './json-text.ts';
import { NodeConfig, remedyOf } from './node-config.ts';

/** Where a value comes from. */
export type Origin =
  | { layer: 'default' }
  | { layer: 'file'; path: string; line: number | null }
  | { layer: 'environment'; variable: string }
  | { layer: 'flag'; setting: string };

export interface LayeredConfig {
  readonly config: NodeConfig;
  /** Keyed by setting path, such as `p2p.port`; settings without an entry have their default. */
  readonly origins: ReadonlyMap<string, Origin>;
}

export interface ConfigLayers {
  /** Path of `node.json`. */
  path: string;
  env: Readonly<Record<string, string | undefined>>;
  /** `p2p.port=4001`, as given to `--set`. */
  settings: readonly string[];
}

const PREFIX = 'WATTMESH_';

type Schema = z.core.$ZodType;

/** Unwraps nullable, default and optional schemas. */
function bare(schema: Schema): Schema {
  let inner = schema;
  while (inner instanceof z.ZodNullable || inner instanceof z.ZodDefault || inner instanceof z.ZodOptional) {
    inner = inner.unwrap();
  }
  return inner;
}

function collect(schema: Schema, prefix: string, into: Map<string, Schema>): Map<string, Schema> {
  const inner = bare(schema);
  if (!(inner instanceof z.ZodObject)) return into.set(prefix, schema);
  for (const [key, one] of Object.entries(inner.shape as Record<string, Schema>)) {
    collect(one, prefix === '' ? key : `${prefix}.${key}`, into);
  }
  return into;
}

/** Every setting by its path, with its schema; lists are one setting. */
export const SETTINGS: ReadonlyMap<string, Schema> = collect(NodeConfig, '', new Map());

/** `p2p.targetPeers` -> `WATTMESH_P2P_TARGET_PEERS`. */
export function variableOf(setting: string): string {
  return PREFIX + setting.replaceAll('.', '_').replace(/[A-Z]/g, '_$&').toUpperCase();
}

/** Parses a variable's text to fit its setting: as JSON, a plain string or a comma-separated list. */
function parsed(setting: string, text: string): unknown {
  const candidates: unknown[] = [];
  try {
    candidates.push(JSON.parse(text));
  } catch {
    // Not JSON: try it as a string or list.
  }
  candidates.push(text, text === '' ? [] : text.split(',').map((word) => word.trim()));
  const schema = SETTINGS.get(setting)!;
  const fitting = candidates.filter((value) => z.safeParse(schema, value).success);
  // If none fits, prefer the JSON value, so that an out-of-range number gets a range error, not a type error.
  return fitting.length === 0 ? candidates[0] : fitting[0];
}

/** Sets the value at a path, creating missing or null parent objects. */
function put(root: Record<string, unknown>, path: string, value: unknown): void {
  const keys = path.split('.');
  const last = keys.pop()!;
  let place = root;
  for (const key of keys) {
    if (!isObject(place[key])) place[key] = {};
    place = place[key] as Record<string, unknown>;
  }
  place[last] = value;
}

function invalid(message: string, remedy: string, details: Record<string, unknown> = {}): WattmeshError {
  return new WattmeshError({ code: 'CONFIG_INVALID', message, remedy, details });
}

/** Paths of all leaves of a value; a list counts as a leaf. */
function* pathsOf(value: unknown, prefix = ''): Generator<string> {
  if (isObject(value)) {
    for (const [key, inner] of Object.entries(value))
      yield* pathsOf(inner, prefix === '' ? key : `${prefix}.${key}`);
  } else yield prefix;
}

function readFile(path: string) {
  if (!existsSync(path)) {
    throw new WattmeshError({
      code: 'CONFIG_MISSING',
      message: `file not found: ${path}`,
      remedy: 'create a data folder with `wattmesh init`, or select another with --data-dir',
    });
  }
  try {
    const { value, lines } = readJsonText(readTextFile(path, MAX_BYTES.settings));
    if (isObject(value)) return { value, lines };
  } catch (error) {
    rethrowTooLarge(error, 'CONFIG_INVALID');
    if (!(error instanceof JsonTextError)) throw error;
    throw invalid(
      `${path}: line ${error.line}: not JSON: ${error.message}`,
      'fix the file, or restore it from a backup',
    );
  }
  throw invalid(`${path}: expected an object of settings`, 'fix the file, or restore it from a backup');
}

function parseSetting(text: string): [string, string] {
  const at = text.indexOf('=');
  // Never echo the value: it may be a misplaced secret.
  const [path] = /^[\w.]*/.exec(text)!;
  if (path.length === at && SETTINGS.has(path)) return [path, text.slice(at + 1)];
  throw new WattmeshError({
    code: 'CONFIG_KEY_UNKNOWN',
    message: `--set ${path}: ${at < 0 ? 'missing "="' : `unknown setting "${path}"`}`,
    remedy: 'use --set NAME=VALUE; list the settings: wattmesh config show --origin',
    details: { setting: path },
  });
}

/** Human-readable origin of a value. */
export function originText(origin: Origin): string {
  if (origin.layer === 'file')
    return origin.line === null ? origin.path : `${origin.path}: line ${origin.line}`;
  if (origin.layer === 'environment') return `environment ${origin.variable}`;
  return origin.layer === 'flag' ? `--set ${origin.setting}` : 'default';
}

/** The origin of a path, or of its nearest ancestor that has one. */
export function originOf(origins: ReadonlyMap<string, Origin>, path: string): Origin {
  for (let at = path; at !== ''; at = at.slice(0, Math.max(0, at.lastIndexOf('.')))) {
    const origin = origins.get(at);
    if (origin !== undefined) return origin;
  }
  return { layer: 'default' };
}

/**
 * Reads and validates the configuration. Unknown environment variables are ignored: other programs may set them.
 * Throws CONFIG_MISSING, CONFIG_INVALID and CONFIG_KEY_UNKNOWN, each with the file and line, variable or flag.
 */
export function readNodeConfig(layers: ConfigLayers): LayeredConfig {
  return applyLayers(readFile(layers.path), layers);
}

/** A configuration with `--set` values applied. Throws CONFIG_INVALID and CONFIG_KEY_UNKNOWN. */
export function withSettings(config: NodeConfig, settings: readonly string[]): NodeConfig {
  const file = { value: structuredClone(config), lines: new Map() };
  return applyLayers(file, { path: 'node.json', env: {}, settings }).config;
}

/** Only `node.json` may hold a zone's stored name. */
function requireIanaZone(setting: string, value: unknown, origin: Origin): void {
  const found = findZoneProblemIn({ [setting.split('.').at(-1)!]: value });
  if (found === null) return;

  const details = { setting, origin: origin.layer };
  throw invalid(`${originText(origin)}: ${setting}: ${found.problem}`, found.remedy, details);
}

function applyLayers(
  { value, lines }: ReturnType<typeof readFile>,
  { path, env, settings }: ConfigLayers,
): LayeredConfig {
  const origins = new Map<string, Origin>();
  for (const at of pathsOf(value)) origins.set(at, { layer: 'file', path, line: lineOf(lines, at) });

  const override = (setting: string, text: string, origin: Origin): void => {
    const given = parsed(setting, text);
    requireIanaZone(setting, given, origin);
    put(value, setting, given);
    origins.set(setting, origin);
  };
  for (const setting of SETTINGS.keys()) {
    const variable = variableOf(setting);
    const text = env[variable];
    if (text === undefined) continue;
    override(setting, text, { layer: 'environment', variable });
  }
  for (const given of settings) {
    const [setting, text] = parseSetting(given);
    override(setting, text, { layer: 'flag', setting });
  }

  const result = NodeConfig.safeParse(value);
  if (result.success)
    return { config: origins.has('p2p.host') ? result.data : withDefaultHost(result.data), origins };
  const [issue] = result.error.issues;
  const at = issue!.code === 'unrecognized_keys' ? [...issue!.path, issue!.keys[0]!] : issue!.path;
  const place = at.join('.');
  const origin = originOf(origins, place);
  const line = origin.layer === 'file' ? lineOf(lines, place) : null;
  const where = originText(
    origin.layer === 'default'
      ? { layer: 'file', path, line }
      : origin.layer === 'file'
        ? { ...origin, line }
        : origin,
  );
  throw invalid(
    `${where}: ${place}: ${issue!.message}`,
    remedyOf(issue!) ?? 'fix this setting; list the settings: wattmesh config show --origin',
    { setting: place, origin: origin.layer },
  );
}

/** A node that announces an address to other machines listens on all its addresses. */
function withDefaultHost(config: NodeConfig): NodeConfig {
  const isPublic = config.p2p.announce.some(
    (address) => !/^\/\w+\/(?:127\.[\d.]+|::1|localhost)\//.test(address),
  );
  return isPublic ? { ...config, p2p: { ...config.p2p, host: '*' } } : config;
}

/** The line of a path, or of its nearest ancestor. */
function lineOf(lines: ReadonlyMap<string, number>, path: string): number | null {
  for (let at = path; at !== ''; at = at.slice(0, Math.max(0, at.lastIndexOf('.')))) {
    const line = lines.get(at);
    if (line !== undefined) return line;
  }
  return null;
}
