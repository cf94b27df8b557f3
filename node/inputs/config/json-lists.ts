/**
 * Reads JSON5 whose bulk is in long lists, one item at a time. Only an item that is not plain JSON meets the slow parser,
 * and a caller can stop at the first wrong one.
 */
import { isObject, JsonTextError, readJsonText } from './json-text.ts';

/** A longer item is left to `readJsonText`, which limits its strings. */
const MAX_PLAIN_LENGTH = 1024 * 1024;
const LINE_END = /[\n\r\u2028\u2029]/g;
const NOT_BLANK = /\S/g;

/** What a scan can pass over at once, simple strings included. The bound protects the stack. */
const UNTIL_BRACKET = /(?:[^"'/[\]]+|"[^"\\]*"){0,1000}/y;
const UNTIL_PUNCTUATION = /(?:[^"'/[\]{},:]+|"[^"\\]*"){0,1000}/y;

/** A part of the text, and the line on which it begins. */
export interface Excerpt {
  text: string;
  line: number;
}

type Parsed = ReturnType<typeof readJsonText>;

function findNext(pattern: RegExp, text: string, from: number): number {
  pattern.lastIndex = from;
  return pattern.test(text) ? pattern.lastIndex - 1 : text.length;
}

function countBreaks(text: string): number {
  let count = 0;
  for (let at = text.indexOf('\n'); at >= 0; at = text.indexOf('\n', at + 1)) count++;
  return count;
}

/** The position after the string, comment or single character at `start`. */
function skipToken(text: string, start: number): number {
  const first = text[start];
  if (first === '"' || first === "'") {
    let end = start + 1;
    while (end < text.length && text[end] !== first) end += text[end] === '\\' ? 2 : 1;
    return end + 1;
  }

  if (first !== '/') return start + 1;
  if (text[start + 1] === '/') return findNext(LINE_END, text, start);
  if (text[start + 1] !== '*') return start + 1;

  const end = text.indexOf('*/', start + 2);
  return end < 0 ? text.length : end + 2;
}

/** Skips one token, and then what the pattern matches. */
function advance(pattern: RegExp, text: string, start: number): number {
  pattern.lastIndex = skipToken(text, start);
  return pattern.test(text) ? pattern.lastIndex : text.length;
}

function skipBlanksAndComments(text: string, start: number): number {
  let at = findNext(NOT_BLANK, text, start);
  while (text.startsWith('//', at) || text.startsWith('/*', at))
    at = findNext(NOT_BLANK, text, skipToken(text, at));
  return at;
}

/** The position of the bracket that closes the list at `start`, or else the text's end. */
function findListEnd(text: string, start: number): number {
  let depth = 0;
  for (let at = start; at < text.length; at = advance(UNTIL_BRACKET, text, at)) {
    if (text[at] === '[') depth++;
    else if (text[at] === ']' && --depth === 0) return at;
  }
  return text.length;
}

/** Finds the comma or bracket after an item, and counts the keys on the way. */
function scanItem(text: string, start: number): { end: number; keys: number } {
  let [depth, keys] = [0, 0];
  for (let at = start; at < text.length; at = advance(UNTIL_PUNCTUATION, text, at)) {
    const mark = text[at];
    if (depth === 0 && (mark === ',' || mark === ']')) return { end: at, keys };

    if (mark === '{' || mark === '[') depth++;
    else if (mark === '}' || mark === ']') depth--;
    else if (mark === ':') keys++;
  }
  return { end: text.length, keys };
}

/** Undefined unless the item is plain JSON. JSON.parse hides a repeated key, which the count reveals. */
function parsePlainItem(text: string, keys: number): unknown {
  if (text.length > MAX_PLAIN_LENGTH) return undefined;

  try {
    const value: unknown = JSON.parse(text);
    return keys === (isObject(value) ? Object.keys(value).length : 0) ? value : undefined;
  } catch (error) {
    if (error instanceof SyntaxError) return undefined;
    throw error;
  }
}

/** Like `readJsonText`, with the line numbers of the whole text. */
export function readExcerpt({ text, line }: Excerpt): Parsed {
  return readJsonText('\n'.repeat(line - 1) + text);
}

function parseItem(item: Excerpt, delimiter: string): unknown {
  try {
    if (item.text.length <= MAX_PLAIN_LENGTH) return readJsonText(item.text).value;
  } catch (error) {
    if (!(error instanceof JsonTextError)) throw error;
  }

  // True line numbers are too slow for every small item. An empty item is a stray delimiter.
  return readExcerpt({ ...item, text: item.text || delimiter }).value;
}

/** Yields the items of one of `readOutline`'s lists. Throws JsonTextError. */
export function* readItems({ text, line: firstLine }: Excerpt): Generator<Excerpt & { value: unknown }> {
  let [line, counted] = [firstLine, 0];
  let start = skipBlanksAndComments(text, 1);

  while (start < text.length && text[start] !== ']') {
    line += countBreaks(text.slice(counted, start));
    counted = start;

    const { end, keys } = scanItem(text, start);
    const item = text.slice(start, end);
    const value = parsePlainItem(item, keys) ?? parseItem({ text: item, line }, text.charAt(end));
    yield { text: item, line, value };

    start = skipBlanksAndComments(text, text[end] === ',' ? end + 1 : end);
  }
}

/** Empties the outermost lists, and keeps every line's number. */
function extractLists(text: string): { outline: string; lists: Excerpt[] } {
  const lists: Excerpt[] = [];
  let [outline, copied, line] = ['', 0, 1];

  for (let at = 0; at < text.length; at = advance(UNTIL_BRACKET, text, at)) {
    if (text[at] !== '[') continue;

    const end = findListEnd(text, at);
    const before = text.slice(copied, at);
    const list = { text: text.slice(at, end + 1), line: line + countBreaks(before) };

    // The closing brace alone needs no line number.
    const breaks = /^\]\s*\}\s*$/.test(text.slice(end)) ? 0 : countBreaks(list.text);

    lists.push(list);
    outline += `${before}[${'\n'.repeat(breaks)}`;
    [at, copied, line] = [end, end, list.line + breaks];
  }
  return { outline: outline + text.slice(copied), lists };
}

/** Reads the text with its outermost lists empty, and returns those unread. Throws JsonTextError. */
export function readOutline(text: string): Parsed & { lists: Excerpt[] } {
  const { outline, lists } = extractLists(text);

  try {
    return { ...readJsonText(outline), lists };
  } catch (error) {
    if (!(error instanceof JsonTextError)) throw error;

    // A quote or bracket that an item lacks also breaks the outline, but further down.
    for (const list of lists.filter(({ line }) => line < error.line)) {
      for (const { line } of readItems(list)) if (line > error.line) break;
    }
    throw error;
  }
}
