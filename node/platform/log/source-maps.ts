/**
 * Translates locations in the minified bundles when an error is logged. `--enable-source-maps` would read every map at
 * start-up, and Node's `SourceMap` keeps an array for each of the daemon's million segments.
 */
import { readFileSync, statSync } from 'node:fs';

const BASE64 = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/';
const DIGITS = Int8Array.from({ length: 128 }, (_, code) => BASE64.indexOf(String.fromCharCode(code)));
const LOCATION = /(file:\/\/[^\s"]*\/)([\w-]+\.[cm]js):(\d+):(\d+)/g;

/** A place in a map's `mappings`, with the source location that the segments before it add up to. All count from 0. */
interface Cursor {
  offset: number;
  source: number;
  line: number;
  column: number;
}

interface IndexedMap {
  sources: string[];
  mappings: string;
  /** Where each line of the bundle begins, as far as lookups have reached. */
  lineStarts: Cursor[];
}

/** Reads one Base64 VLQ (ECMA-426): five bits a digit, lowest first, with the sign in the lowest bit. */
function readNumber(mappings: string, cursor: Cursor): number {
  let bits = 0;
  for (let shift = 0, digit = 32; digit >= 32; shift += 5) {
    digit = DIGITS[mappings.charCodeAt(cursor.offset++)]!;
    bits |= (digit & 31) << shift;
  }
  return bits & 1 ? -(bits >>> 1) : bits >>> 1;
}

/** Moves the cursor over the segments of one line that begin at or before `lastColumn`. */
function readLine(mappings: string, cursor: Cursor, lastColumn = Number.POSITIVE_INFINITY): void {
  const hasField = () => (DIGITS[mappings.charCodeAt(cursor.offset)] ?? -1) >= 0;

  for (let column = 0; hasField();) {
    column += readNumber(mappings, cursor);
    if (column > lastColumn) return;

    if (hasField()) {
      cursor.source += readNumber(mappings, cursor);
      cursor.line += readNumber(mappings, cursor);
      cursor.column += readNumber(mappings, cursor);
    }
    // The fifth field is a name, which is not needed.
    if (hasField()) readNumber(mappings, cursor);
    if (mappings[cursor.offset] === ',') cursor.offset++;
  }
}

/** Takes and returns lines and columns that count from 1, as in a stack trace. Null for a line beyond the map. */
function findSource({ sources, mappings, lineStarts }: IndexedMap, line: number, column: number) {
  while (lineStarts.length < line && lineStarts.at(-1)!.offset < mappings.length) {
    const next = { ...lineStarts.at(-1)! };
    readLine(mappings, next);
    next.offset++;
    lineStarts.push(next);
  }

  const start = lineStarts[line - 1];
  if (start === undefined || start.offset >= mappings.length) return null;

  const found = { ...start };
  readLine(mappings, found, column - 1);
  return `${sources[found.source]!.replace(/^\.\.\//, '')}:${found.line + 1}:${found.column + 1}`;
}

/**
 * Returns a function that replaces, in any text, locations in `bundle` and the bundles beside it with source locations.
 * It reads no other folder's maps, because logged text may come from a peer.
 */
export function createLocationMapper(bundle: URL): (text: string) => string {
  const folder = new URL('.', bundle).href;
  const readBuildTime = () => statSync(bundle, { throwIfNoEntry: false })?.mtimeMs;
  const builtMs = readBuildTime();
  const maps = new Map<string, IndexedMap>();

  const loadMap = (name: string): IndexedMap | undefined => {
    try {
      // After a rebuild or an upgrade, the maps describe other code than that which runs.
      if (readBuildTime() !== builtMs) return undefined;

      const { sources, mappings } = JSON.parse(readFileSync(new URL(`${name}.map`, folder), 'utf8'));
      maps.set(name, { sources, mappings, lineStarts: [{ offset: 0, source: 0, line: 0, column: 0 }] });
    } catch {
      // A missing map must not hide the error that is being logged.
    }
    return maps.get(name);
  };

  const mapLocation = (location: string, parent: string, name: string, line: string, column: string) => {
    const map = parent === folder ? (maps.get(name) ?? loadMap(name)) : undefined;
    return (map && findSource(map, Number(line), Number(column))) ?? location;
  };

  return (text) => (text.includes(folder) ? text.replaceAll(LOCATION, mapLocation) : text);
}

/** Gives the stack traces in a text their source locations. All nodes of a process share its maps. */
export const mapLocations = createLocationMapper(new URL(import.meta.url));
