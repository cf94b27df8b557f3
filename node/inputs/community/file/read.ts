/** Reads and validates a community file and its members' spreadsheet, without the data files that it names. */

import { dirname, isAbsolute, join } from 'node:path';
import type * as z from 'zod';
import { MAX_BYTES, readTextFile, rethrowTooLarge } from '../../../platform/files/read-file.ts';
import { findZoneProblemIn } from '../../../platform/time/zone-names.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';
import { isObject, JsonTextError, readJsonText } from '../../config/json-text.ts';
import { offChainKeyOf } from '../../tariffs/schema.ts';
import { labelMembers } from './billing-schema.ts';
import { explainIssue, type KeyPath } from './issues.ts';
import { readMemberSheet, type SheetNotes, warnOfNewerCopy } from './member-sheet.ts';
import { type CommunityFile, WrittenFile } from './schema.ts';

interface CheckedFile<T> {
  readonly path: string;
  readonly file: T;
  /** A CONFIG_INVALID error that names the file and the line of a key such as `['members', 2, 'pv']`. */
  fail(keyPath: KeyPath, problem: string, remedy: string): WattmeshError;
}

export interface CommunitySource extends CheckedFile<CommunityFile>, Partial<SheetNotes> {
  /** The city whose location stands in for a missing one. */
  readonly assumedCity?: string | undefined;
  /** The members' spreadsheet. */
  readonly membersPath?: string | undefined;
  /** The folder of meter downloads. */
  readonly readings?: string | undefined;
  /** The members' own names, by the unique names that `file` gives those who share one. */
  readonly namesakes?: ReadonlyMap<string, string>;
  /** Those of `warnings` that name a newer copy of the spreadsheet. */
  readonly copyWarnings?: readonly string[];
}

type SchemaOf<T> = (value: unknown) => z.ZodType<T>;

function invalid(path: string, line: number, problem: string, remedy: string): WattmeshError {
  const message = `${path}, line ${line}: ${problem}`;
  return new WattmeshError({ code: 'CONFIG_INVALID', message, remedy, details: { path, line } });
}

/** The line of a key; for an absent key, that of the nearest enclosing object. */
function lineOf(lines: ReadonlyMap<string, number>, keyPath: KeyPath): number {
  if (keyPath.length === 0) return 1;
  const key = keyPath.join('.');
  const line = lines.get(key) ?? [...lines].find(([other]) => other.startsWith(`${key}.`))?.[1];
  return line ?? lineOf(lines, keyPath.slice(0, -1));
}

function parseJson(text: string, path: string) {
  try {
    return readJsonText(text);
  } catch (error) {
    if (!(error instanceof JsonTextError)) throw error;
    const remedy = 'check the keys, commas, quotes and brackets on this line and the one before';
    throw invalid(path, error.line, `invalid JSON5: ${error.message}`, remedy);
  }
}

function prefixKey(keyPath: KeyPath, problem: string): string {
  const key = keyPath.map((part) => (typeof part === 'number' ? `[${part}]` : `.${String(part)}`)).join('');
  return key === '' ? problem : `${key.slice(1)}: ${problem}`;
}

function parseFile(path: string): CheckedFile<unknown> {
  const { value, lines } = parseJson(readText(path), path);
  const fail: CommunitySource['fail'] = (keyPath, problem, remedy) =>
    invalid(path, lineOf(lines, keyPath), prefixKey(keyPath, problem), remedy);
  return { path, file: value, fail };
}

/** Content that a program passes in place of a file. The files that it names are relative to the working directory. */
function adoptContent(file: object): CheckedFile<unknown> {
  const path = 'community';
  const fail: CommunitySource['fail'] = (keyPath, problem, remedy) =>
    new WattmeshError({ code: 'CONFIG_INVALID', message: prefixKey([path, ...keyPath], problem), remedy });
  return { path, file, fail };
}

function checkFile<T>(
  { path, file: value, fail }: CheckedFile<unknown>,
  schemaOf: SchemaOf<T>,
): CheckedFile<T> {
  const schema = schemaOf(value);
  const result = schema.safeParse(value, { reportInput: true });
  if (result.success) return { path, file: result.data, fail };
  const { issues } = result.error;
  // A misspelt key is also reported as missing, but only the unknown key has a line.
  throw fail(...explainIssue(schema, issues.find(({ code }) => code === 'unrecognized_keys') ?? issues[0]!));
}

function readText(path: string): string {
  try {
    return readTextFile(path, MAX_BYTES.settings);
  } catch (cause) {
    rethrowTooLarge(cause, 'CONFIG_INVALID');
    throw new WattmeshError({
      code: 'CONFIG_INVALID',
      message: `cannot read ${path}: ${(cause as Error).message}`,
      remedy: 'check that the path names a JSON5 file',
      details: { path },
      cause,
    });
  }
}

/** Reads a hand-written JSON5 file. Throws CONFIG_INVALID. */
export const readCheckedFile = <T>(path: string, schemaOf: SchemaOf<T>): CheckedFile<T> =>
  checkFile(parseFile(path), schemaOf);

const locate = (path: string, name: string): string => (isAbsolute(name) ? name : join(dirname(path), name));

/** Replaces the name of a spreadsheet with its members, whose errors then name a row and a column. */
function expandMembers(parsed: CheckedFile<unknown>): Omit<CommunitySource, 'file'> & CheckedFile<unknown> {
  const { path, file } = parsed;
  if (!isObject(file) || typeof file.members !== 'string') return parsed;

  const membersPath = locate(path, file.members);
  const timeZone = typeof file.timeZone === 'string' ? file.timeZone : '';
  const missing = (cause: unknown) =>
    parsed.fail(
      ['members'],
      `cannot open ${membersPath} (${(cause as NodeJS.ErrnoException).code})`,
      'name an .xlsx, .ods or CSV file, relative to the community file',
    );
  const { members, ...sheet } = readMemberSheet(membersPath, { missing, timeZone });
  const copyWarnings = warnOfNewerCopy(membersPath, members, timeZone);

  const fail: CommunitySource['fail'] = (keyPath, ...text) => {
    const [section, index, ...rest] = keyPath;
    return section === 'members' && typeof index === 'number'
      ? sheet.fail(index, rest, ...text)
      : parsed.fail(keyPath, ...text);
  };
  const warnings = [...copyWarnings, ...sheet.warnings];
  return { ...sheet, path, file: { ...file, members }, fail, membersPath, copyWarnings, warnings };
}

export interface ReadOptions {
  /** The file may describe an existing testnet, which keeps a zone's name that new input may not have. */
  readonly allowsStoredZones?: boolean | undefined;
}

function requireIanaZones({ file, fail }: CheckedFile<unknown>): void {
  const found = findZoneProblemIn(file);
  if (found !== null) throw fail(found.path, found.problem, found.remedy);
}

/** Takes the file's path or its content. Throws CONFIG_INVALID. */
export function readCommunityFile(given: string | object, options: ReadOptions = {}): CommunitySource {
  const parsed = typeof given === 'string' ? parseFile(given) : adoptContent(given);
  if (!options.allowsStoredZones) requireIanaZones(parsed);

  const source = expandMembers(parsed);
  const { path } = source;
  const { readings, ...file } = checkFile(source, () => WrittenFile).file;

  const labels = labelMembers(file.members);
  const members = file.members.map((member, i) => ({ ...member, name: labels[i]! }));
  const namesakes = new Map(
    file.members.flatMap(({ name }, i) => (name === labels[i] ? [] : [[labels[i]!, name] as const])),
  );
  return { ...source, file: { ...file, members }, namesakes, readings: readings && locate(path, readings) };
}

/** For founding. Throws CONFIG_INVALID also for a tariff that a chain cannot hold. */
export function readChainCommunityFile(path: string): CommunitySource {
  const source = readCommunityFile(path);
  const offChain = offChainKeyOf(source.file.tariff);
  if (offChain !== null) throw source.fail(['tariff', ...offChain.path], offChain.message, offChain.remedy);
  return source;
}
