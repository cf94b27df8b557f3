/** User options that resolve a file's ambiguities, and the error that asks for them. */
import { basename, dirname, resolve, sep } from 'node:path';
import * as z from 'zod';
import { selectByLayout } from '../tables/layout-name.ts';
import { TableError } from '../tables/table.ts';
import { type ProfileSource, profileSourceSchema } from './source.ts';

export type ChoiceKey = Exclude<keyof ProfileSource, 'file'>;

/** An ambiguity that options resolve. The caller decides how an option is written. */
export class ChoiceError extends TableError {
  readonly remedyWith: (nameOf: (option: ChoiceKey) => string) => string;

  constructor(line: number, problem: string, remedyWith: ChoiceError['remedyWith']) {
    super(line, problem, remedyWith(String));
    this.remedyWith = remedyWith;
  }
}

/** The remedy of a fault, with the option that it offers. */
export function describeRemedy(error: TableError, nameOf: (option: ChoiceKey) => string): string {
  if (error instanceof ChoiceError) return error.remedyWith(nameOf);
  const option = error.option === 'series' ? 'meter' : error.option;
  return option === undefined ? error.remedy : `${error.remedy} with ${nameOf(option)}`;
}

export const fileChoiceSchema = z
  .strictObject({
    files: z
      .string()
      .min(1)
      .optional()
      .describe('File name, or the end of a path; * stands for any text, such as "mill-*.csv"'),
    layout: z.string().min(1).optional().describe('The headings, as "inspect profile" prints them'),
    readAs: z
      .string()
      .optional()
      .describe(
        'How the file was read when you confirmed it; if it is now read otherwise, you are asked again',
      ),
    allParts: z
      .boolean()
      .optional()
      .describe(
        'With "layout": also counts the other tariffs or phases of the columns that this entry names',
      ),
    ...profileSourceSchema.omit({ file: true }).shape,
  })
  .refine(({ files, layout }) => (files ?? layout) !== undefined, {
    message: 'applies to no file',
    params: { remedy: 'add "layout" or "files"' },
  });

export type FileChoice = z.infer<typeof fileChoiceSchema>;

/** Whether a path ends in a pattern, from the start of a name and in any case. */
export function matchesFiles(pattern: string, path: string): boolean {
  const namesOf = (text: string) => text.normalize().toLowerCase().split('/');
  const patterns = namesOf(pattern.replace(/^\.\//, ''));
  const names = namesOf(resolve(path).replaceAll(sep, '/')).slice(-patterns.length);
  return patterns.every((one, i) => {
    const name = names[i] ?? '';
    const [first = '', ...pieces] = one.split('*');
    const last = pieces.pop();
    if (last === undefined || !name.startsWith(first)) return name === one;
    let at = first.length;
    for (const piece of pieces) {
      const found = name.indexOf(piece, at);
      if (found < 0) return false;
      at = found + piece.length;
    }
    return name.slice(at).endsWith(last);
  });
}

/** The choices for one file. `getLayout` is called only if a choice names a layout. */
export function selectChoices(
  path: string,
  choices: readonly FileChoice[],
  getLayout: () => string,
): FileChoice[] {
  const own = choices.filter(({ files }) => files === undefined || matchesFiles(files, path));
  return own.some(({ layout }) => layout !== undefined) ? selectByLayout(own, getLayout()) : own;
}

/** The options for one file: those of the source, then of each of its choices, the later first. */
export function mergeOptions(source: ProfileSource, choices: readonly FileChoice[]): ProfileSource {
  const matching = choices.map(
    ({ files: _files, layout: _layout, readAs: _readAs, allParts: _allParts, ...options }) => options,
  );
  const entries = [...matching, source].flatMap(Object.entries).filter(([, value]) => value !== undefined);
  return Object.fromEntries(entries) as ProfileSource;
}

/** Names a file for an entry's `files`. Other members' folders may have files of the same name. */
export const nameWithFolder = (path: string): string =>
  `${basename(dirname(resolve(path)))}/${basename(path)}`;

/** A pattern for a file and its later downloads: dates in its path become `*`. */
export const patternFor = (file: string): string =>
  file.replaceAll(sep, '/').replace(/(?<!\d)(?:\d\d[-_.]){0,2}20[1-3]\d(?:[-_.]?\d\d){0,2}(?!\d)/g, '*');
