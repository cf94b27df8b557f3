/** Parses hand-written JSON5 and records each key's line, so that a setting's origin can be reported. */
import JSON5 from 'json5';

/** Invalid JSON5; `line` is 1-based. */
export class JsonTextError extends Error {
  readonly line: number;

  constructor(message: string, line: number) {
    super(message);
    this.name = 'JsonTextError';
    this.line = line;
  }
}

/** Comments, single- and double-quoted strings, whole lists of numbers, punctuation, newlines, words and numbers. */
const TOKENS =
  /\/\/[^\n]*|\/\*[\s\S]*?\*\/|"(?:[^"\\]|\\[\s\S])*"|'(?:[^'\\]|\\[\s\S])*'|\[[-\d,.]+\]|[{}[\],:\n]|[^\s"'{}[\],:/]+/g;

/** Far more than any of our files needs. Checking deeper values would overflow the stack. */
const MAX_DEPTH = 64;

/** A longer string would overflow the stack in `TOKENS`, and take JSON5's parser hundreds of megabytes. */
const MAX_STRING_LENGTH = 1024 * 1024;

export const LONG_STRING = 'a text in quotes exceeds the limit of 1 MiB';

/** The line of the first string that is too long to parse. */
export function findLongString(text: string): number | undefined {
  if (text.length <= MAX_STRING_LENGTH) return undefined;

  const starts = /\/\/.*|\/\*[\s\S]*?(?:\*\/|$)|(["'])/g;
  for (let match = starts.exec(text); match !== null; match = starts.exec(text)) {
    const { 1: quote, index } = match;
    if (quote === undefined) continue;

    let end = index + 1;
    while (end < text.length && text[end] !== quote) end += text[end] === '\\' ? 2 : 1;
    if (end - index - 1 > MAX_STRING_LENGTH) return text.slice(0, index).split('\n').length;
    starts.lastIndex = end + 1;
  }
  return undefined;
}

export const DEEP_NESTING = `brackets are nested more than ${MAX_DEPTH} deep`;

/** The position of the quote that closes the string at `start`, or -1. */
export function findClosingQuote(text: string, start: number): number {
  for (let end = text.indexOf(text[start]!, start + 1); end >= 0; end = text.indexOf(text[start]!, end + 1)) {
    let escapes = 0;
    while (text[end - escapes - 1] === '\\') escapes++;
    if (escapes % 2 === 0) return end;
  }
  return -1;
}

/** The line of the first bracket that is nested too deep. A parser would first build every level in memory. */
export function findDeepNesting(text: string): number | undefined {
  const starts = /\/\/.*|\/\*[\s\S]*?(?:\*\/|$)|["'[\]{}]/g;
  let depth = 0;

  for (let match = starts.exec(text); match !== null; match = starts.exec(text)) {
    const { 0: token, index } = match;
    if (token === '[' || token === '{') depth++;
    else if (token === ']' || token === '}') depth--;
    else if (token === '"' || token === "'")
      starts.lastIndex = findClosingQuote(text, index) + 1 || text.length;

    if (depth > MAX_DEPTH) return text.slice(0, index).split('\n').length;
  }
  return undefined;
}

export function hasComments(text: string): boolean {
  return (text.match(TOKENS) ?? []).some((token) => token.startsWith('/'));
}

const keyOf = (token: string): string => (/^["']/.test(token) ? (JSON5.parse(token) as string) : token);

/** Line of every key by its path, such as `p2p.port`. Calls `onDuplicate` for a repeated key. */
export function linesOfKeys(
  text: string,
  onDuplicate: (path: string, line: number, firstLine: number) => never,
): Map<string, number> {
  const lines = new Map<string, number>();
  const open: { isObject: boolean; key: string; isAtKey: boolean; index: number }[] = [];
  let line = 1;
  for (const [token] of text.matchAll(TOKENS)) {
    const top = open.at(-1);
    if (token === '{' || token === '[')
      open.push({ isObject: token === '{', key: '0', isAtKey: true, index: 0 });
    else if (token === '}' || token === ']') open.pop();
    else if (token === ',' && top !== undefined) {
      top.isAtKey = true;
      if (!top.isObject) top.key = String(++top.index);
    } else if (token === ':' && top !== undefined) top.isAtKey = false;
    else if (top?.isObject && top.isAtKey && !/^(\n|\/[/*])/.test(token)) {
      top.key = keyOf(token);
      const path = open.map(({ key }) => key).join('.');
      const first = lines.get(path);
      if (first !== undefined) onDuplicate(path, line, first);
      lines.set(path, line);
    }
    line += token.split('\n').length - 1;
  }
  return lines;
}

/** JSON5's parser is far slower, so it gets only what is not plain JSON. */
function parseJson5(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return JSON5.parse(text);
  }
}

/** The value of a text, and the line of every key by its path. Throws JsonTextError. */
export function readJsonText(text: string): { value: unknown; lines: ReadonlyMap<string, number> } {
  const longLine = findLongString(text);
  if (longLine !== undefined) throw new JsonTextError(LONG_STRING, longLine);

  const deepLine = findDeepNesting(text);
  if (deepLine !== undefined) throw new JsonTextError(DEEP_NESTING, deepLine);

  let value: unknown;
  try {
    value = parseJson5(text);
  } catch (cause) {
    const { message, lineNumber } = cause as Error & { lineNumber?: number };
    throw new JsonTextError(message.replace(/^JSON5: | at \d+:\d+$/g, ''), lineNumber ?? 1);
  }
  const lines = linesOfKeys(text, (path, line, first) => {
    throw new JsonTextError(`${path} is given twice, first in line ${first}`, line);
  });
  return { value, lines };
}

export function isObject(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}
