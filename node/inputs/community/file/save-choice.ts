/** Adds an entry to a list of a community file, and leaves its comments and formatting as they are. */
import { statSync } from 'node:fs';
import { isDeepStrictEqual } from 'node:util';
import { writeFileAtomic } from '../../../platform/files/atomic-write.ts';
import { MAX_BYTES, readTextFile } from '../../../platform/files/read-file.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';
import { JsonTextError, readJsonText } from '../../config/json-text.ts';

export type ChoiceList = 'fileChoices' | 'bankChoices';

/** On one line, and valid in JSON as in JSON5. */
export const writeChoice = (choice: object): string => JSON.stringify(choice, null, 1).replace(/\n */g, ' ');

/** The text with an addition at each place that may end the list, or begin the file. Some lie in comments. */
function* proposeEdits(text: string, key: ChoiceList, entry: string, hasList: boolean): Generator<string> {
  const newline = text.includes('\r\n') ? '\r\n' : '\n';
  const additions = hasList
    ? [`,\n    ${entry}`, `\n    ${entry},`]
    : [`\n  "${key}": [\n    ${entry}\n  ],`];

  for (const { index } of text.matchAll(hasList ? /[[},]/g : /\{/g)) {
    if (hasList && index < text.indexOf(key)) continue;
    for (const addition of additions)
      yield text.slice(0, index + 1) + addition.replaceAll('\n', newline) + text.slice(index + 1);
  }
}

function hasValue(text: string, expected: unknown): boolean {
  try {
    return isDeepStrictEqual(readJsonText(text).value, expected);
  } catch (error) {
    if (error instanceof JsonTextError) return false;
    throw error;
  }
}

/** Writes only a text that parses to the old content plus the entry. Throws CONFIG_INVALID. */
export function saveChoice(path: string, key: ChoiceList, choice: object): void {
  const text = readTextFile(path, MAX_BYTES.settings);
  const before = readJsonText(text).value as Partial<Record<ChoiceList, object[]>>;
  const entry = writeChoice(choice);
  const expected = { ...before, [key]: [...(before[key] ?? []), JSON.parse(entry)] };

  for (const edited of proposeEdits(text, key, entry, key in before)) {
    if (!hasValue(edited, expected)) continue;
    writeFileAtomic(path, edited, { mode: statSync(path).mode & 0o777 });
    return;
  }

  throw new WattmeshError({
    code: 'CONFIG_INVALID',
    message: `${path} has no place for the answer`,
    remedy: `add it to ${key} yourself: ${entry}`,
  });
}
