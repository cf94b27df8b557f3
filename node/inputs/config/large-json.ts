/** Reads JSON5 that consists mostly of long strings. JSON5's parser needs about 45 bytes of memory for each byte. */
import JSON5 from 'json5';
import { MAX_BYTES } from '../../platform/files/read-file.ts';
import {
  DEEP_NESTING,
  findClosingQuote,
  findDeepNesting,
  isObject,
  JsonTextError,
  readJsonText,
} from './json-text.ts';

const MAX_KEPT_LENGTH = 32;
/** Begins the placeholder of a string. Its number follows. */
const MARK = '\uFDD0';

/** Undefined for an invalid string. */
function parseString(quoted: string): string | undefined {
  if (!/[\\\r\n]/.test(quoted)) return quoted.slice(1, -1);

  for (const { parse } of [JSON, JSON5]) {
    try {
      return parse(quoted);
    } catch (error) {
      if (!(error instanceof SyntaxError)) throw error;
    }
  }
  return undefined;
}

const refuseAt = (text: string, index: number, problem: string): JsonTextError =>
  new JsonTextError(problem, text.slice(0, index).split('\n').length);

/** The text without comments, and with placeholders for long strings. Its lines keep their numbers. */
function extractStrings(text: string): { outline: string; strings: string[] } {
  const parts: string[] = [];
  const strings: string[] = [];
  const starts = /\/\/.*|\/\*[\s\S]*?(?:\*\/|$)|(["'])/g;
  let copied = 0;

  for (let match = starts.exec(text); match !== null; match = starts.exec(text)) {
    const { 0: token, 1: quote, index } = match;
    const end = quote === undefined ? index + token.length : findClosingQuote(text, index) + 1;
    const isOpenComment = token.startsWith('/*') && !token.slice(2).endsWith('*/');
    if (isOpenComment) throw refuseAt(text, index, 'a comment is not closed');

    const value = quote === undefined ? '' : end > 0 ? parseString(text.slice(index, end)) : undefined;
    if (value === undefined) throw refuseAt(text, index, 'a text in quotes is broken');

    starts.lastIndex = end;
    if (quote !== undefined && end - index <= MAX_KEPT_LENGTH && !value.startsWith(MARK)) continue;

    const placeholder =
      quote === undefined ? token.replace(/.+/g, ' ') : `"${MARK}${strings.push(value) - 1}"`;
    parts.push(text.slice(copied, index), placeholder);
    copied = end;
  }
  return { outline: parts.join('') + text.slice(copied), strings };
}

function restoreStrings(value: unknown, strings: readonly string[]): unknown {
  const restore = (inner: unknown) => restoreStrings(inner, strings);
  if (typeof value === 'string') return value.startsWith(MARK) ? strings[Number(value.slice(1))] : value;
  if (Array.isArray(value)) return value.map(restore);
  if (!isObject(value)) return value;

  return Object.fromEntries(Object.entries(value).map(([key, inner]) => [restore(key), restore(inner)]));
}

/** Throws JsonTextError, which never quotes a value. */
export function parseLargeJson5(text: string): unknown {
  const deepLine = findDeepNesting(text);
  if (deepLine !== undefined) throw new JsonTextError(DEEP_NESTING, deepLine);

  try {
    return JSON.parse(text);
  } catch (error) {
    // JSON5 accepts more, and explains an error without quoting the text around it.
    if (!(error instanceof SyntaxError)) throw error;
  }

  const { outline, strings } = extractStrings(text);
  if (outline.length > MAX_BYTES.settings) throw new JsonTextError('too much text is outside quotes', 1);
  return restoreStrings(readJsonText(outline).value, strings);
}
