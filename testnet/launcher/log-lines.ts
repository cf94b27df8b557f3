/** The nodes' logs: JSON lines in files, readable lines for people. */
import { closeSync, fstatSync, openSync, readSync } from 'node:fs';
import { findLocation } from '../../node/platform/log/bug-record.ts';

export const LOG_LEVELS = ['trace', 'debug', 'info', 'warn', 'error', 'fatal'] as const;
export type LogLevel = (typeof LOG_LEVELS)[number];

export interface LogLine {
  node: string;
  /** UTC ms; 0 for a line that is not JSON. */
  timeMs: number;
  level: LogLevel;
  message: string;
  fields: Readonly<Record<string, unknown>>;
}

/** Keys omitted from the fields of merged logs. */
const OMITTED_KEYS = new Set(['level', 'time', 'msg', 'pid', 'hostname', 'name', 'node', 'v']);
const CHUNK_BYTES = 65_536;

/** Reads a level by name or number. pino counts levels in tens: 10 trace to 60 fatal. */
function parseLevel(value: unknown): LogLevel {
  if (typeof value === 'number') return LOG_LEVELS[Math.min(Math.max(Math.floor(value / 10) - 1, 0), 5)]!;
  return LOG_LEVELS.find((level) => level === value) ?? 'info';
}

function parseTimeMs(value: unknown): number {
  const ms = typeof value === 'string' ? Date.parse(value) : value;
  return typeof ms === 'number' && Number.isFinite(ms) ? ms : 0;
}

/** What nodes and meters print in normal operation, and about a lost connection. */
const PLAIN_INFO = /^(?:(?:[a-z]\d+: )?waiting |\d+ meters? from |\d+ readings, )/;
const PLAIN_WARNING = /^(?:warning|connection closed|feeder|p-\d+): /;

/** Gives a plain line its level. Unknown text, such as crash output, is an error. */
function classifyText(text: string): LogLevel {
  if (PLAIN_INFO.test(text)) return 'info';
  return PLAIN_WARNING.test(text) ? 'warn' : 'error';
}

/** Parses one line: a JSON object, or plain text. */
export function parseLogLine(node: string, text: string): LogLine {
  try {
    const record = JSON.parse(text) as Record<string, unknown>;
    if (typeof record !== 'object' || record === null || Array.isArray(record)) throw new TypeError(text);

    const fields = Object.fromEntries(Object.entries(record).filter(([key]) => !OMITTED_KEYS.has(key)));
    const message = typeof record.msg === 'string' ? record.msg : '';
    return { node, timeMs: parseTimeMs(record.time), level: parseLevel(record.level), message, fields };
  } catch {
    return { node, timeMs: 0, level: classifyText(text), message: text, fields: {} };
  }
}

/** Says where a bug stopped a node, as a clause to append; empty for any other line. */
export function describeBugHeight({ bug, tipHeight }: LogLine['fields']): string {
  return bug === true && typeof tipHeight === 'number' ? `, with its tip at block ${tipHeight}` : '';
}

function fieldText(value: unknown): string {
  if (typeof value === 'string') return /^[^\s"=]+$/.test(value) ? value : JSON.stringify(value);
  if (typeof value !== 'object' || value === null) return String(value);

  const { message, code } = value as { message?: unknown; code?: unknown };
  return typeof message === 'string'
    ? JSON.stringify(code ? `${code}: ${message}` : message)
    : JSON.stringify(value);
}

/** Formats a line as `12:00:01.250 UTC n03 WARN  message key=value`. */
export function formatLogLine(line: LogLine): string {
  const date = new Date(line.timeMs);
  const pad = (value: number, width: number) => String(value).padStart(width, '0');
  const clock = `${pad(date.getUTCHours(), 2)}:${pad(date.getUTCMinutes(), 2)}:${pad(date.getUTCSeconds(), 2)}.${pad(date.getUTCMilliseconds(), 3)} UTC`;

  const fields = Object.entries(line.fields).map(([key, value]) => ` ${key}=${fieldText(value)}`);
  const { stack } = (line.fields.err ?? {}) as { stack?: unknown };
  const location = line.fields.bug === true ? findLocation(String(stack)) : null;
  if (location !== null) fields.push(` at=${fieldText(location)}`);

  const time = line.timeMs === 0 ? '-'.repeat(clock.length) : clock;
  return `${time} ${line.node} ${line.level.toUpperCase().padEnd(5)} ${line.message}${fields.join('')}`;
}

/** The user's log filter. */
export interface LogFilter {
  level: LogLevel;
  grep: RegExp | null;
}

export function matchesFilter(line: LogLine, filter: LogFilter): boolean {
  if (LOG_LEVELS.indexOf(line.level) < LOG_LEVELS.indexOf(filter.level)) return false;
  return filter.grep === null || filter.grep.test(formatLogLine(line));
}

/** A file that grows, read line by line from where the last call stopped. */
export interface LineReader {
  /** Complete lines added since the last call; none if the file is missing. Restarts after truncation. */
  read(): string[];
}

export function createLineReader(path: string, maxBackBytes = Number.POSITIVE_INFINITY): LineReader {
  let offset = -1;
  let rest = Buffer.alloc(0);

  return {
    read() {
      let file: number;
      try {
        file = openSync(path, 'r');
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code === 'ENOENT') return [];
        throw error;
      }

      try {
        const { size } = fstatSync(file);
        const skipsFirst = offset < 0 && size > maxBackBytes;
        if (offset < 0) offset = Math.max(0, size - maxBackBytes);
        // The file has shrunk, so it was rotated or truncated.
        if (size < offset) {
          offset = 0;
          rest = Buffer.alloc(0);
        }

        const parts = [rest];
        while (offset < size) {
          const chunk = Buffer.alloc(Math.min(CHUNK_BYTES, size - offset));
          const got = readSync(file, chunk, 0, chunk.length, offset);
          if (got === 0) break;
          parts.push(chunk.subarray(0, got));
          offset += got;
        }

        const all = Buffer.concat(parts);
        const end = all.lastIndexOf(0x0a) + 1;
        rest = all.subarray(end);
        const lines = all
          .subarray(0, end)
          .toString('utf8')
          .split('\n')
          .slice(skipsFirst ? 1 : 0, -1);
        return lines.filter((line) => line !== '');
      } finally {
        closeSync(file);
      }
    },
  };
}

/** The last lines of a node's log and process output, formatted, oldest first. */
export function readLogTail(node: string, paths: readonly string[], count: number): string[] {
  const lines = paths.flatMap((path) => createLineReader(path, 262_144).read().slice(-count));
  return lines.slice(-count).map((text) => formatLogLine(parseLogLine(node, text)));
}
