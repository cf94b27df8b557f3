/** The `--choose` option of `community init`. */
import { existsSync, readFileSync } from 'node:fs';
import { readCommunityFile } from '../../../inputs/community/file/read.ts';
import type { CommunityFile } from '../../../inputs/community/file/schema.ts';
import { type FileChoice, fileChoiceSchema, matchesFiles } from '../../../inputs/meter-exports/choices.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';
import { usageError } from '../../../platform/util/usage-error.ts';
import { printNote } from '../../output.ts';
import { profileFlag } from '../../profile-options.ts';

const KEYS = Object.keys(fileChoiceSchema.shape).filter(
  (key) => !['files', 'layout', 'readAs', 'allParts'].includes(key),
);

/** Parses `FILES:option=value`. A column option that is repeated for the same files becomes a list. Throws USAGE. */
export function parseChoices(texts: readonly string[]): FileChoice[] {
  const byFiles = new Map<string, FileChoice>();
  for (const text of texts) {
    const [, files = '', name, written] = /^(.+?):([\w-]+)=(.+)$/.exec(text) ?? [];
    const key = KEYS.find((known) => known === name || profileFlag(known) === `--${name}`);
    if (key === undefined) {
      const options = KEYS.map((known) => profileFlag(known).slice(2)).join(', ');
      throw usageError(
        `--choose "${text}" is not FILES:option=value`,
        `write it like 'mill-*.csv:stamp=end', with one of ${options}`,
      );
    }
    const before: Record<string, unknown> = byFiles.get(files) ?? { files };
    const isAdded = key.endsWith('Column') && key in before;
    const value =
      ['cumulative', 'checkTotals'].includes(key) && /^(?:true|false)$/.test(written!)
        ? written === 'true'
        : written;
    const { data, error } = fileChoiceSchema.safeParse({
      ...before,
      [key]: isAdded ? [before[key], value].flat() : value,
    });
    if (error !== undefined)
      throw usageError(`--choose "${text}": ${error.issues[0]!.message}`, 'correct the value');
    byFiles.set(files, data);
  }
  return [...byFiles.values()];
}

/** The choices and directions in a community file that is about to be replaced. */
export function savedChoices(
  path: string,
): Pick<CommunityFile, 'fileChoices' | 'meterChoices' | 'meterDirections'> {
  if (!existsSync(path) || !/fileChoices|meterChoices|meterDirections/.test(readFileSync(path, 'utf8')))
    return {};
  try {
    return readCommunityFile(path).file;
  } catch (error) {
    if (!(error instanceof WattmeshError)) throw error;
    printNote(`notice: no choices are kept from the file that is replaced: ${error.message}`);
    return {};
  }
}

/** One entry per pattern and layout; later options replace earlier ones. */
export function mergeChoices(choices: readonly FileChoice[]): FileChoice[] {
  const byFiles = new Map<string, FileChoice>();
  for (const choice of choices) {
    const key = JSON.stringify([choice.files, choice.layout, choice.readAs]);
    byFiles.set(key, { ...byFiles.get(key), ...choice });
  }
  return [...byFiles.values()];
}

/** Throws USAGE for a choice that applies to none of the files. */
export function checkChoicesMatch(choices: readonly FileChoice[], paths: readonly string[]): void {
  const idle = choices.find(({ files = '*' }) => !paths.some((path) => matchesFiles(files, path)));
  if (idle !== undefined)
    throw usageError(
      `--choose: no meter export matches "${idle.files}"`,
      "give a file's name; * stands for any text",
    );
}
