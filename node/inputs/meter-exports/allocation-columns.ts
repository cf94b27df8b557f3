/** Finds the columns of a grid operator's allocation in any layout: by option, by OBIS suffix or by heading. */
import { listOf, TableError, wordsOf } from '../tables/table.ts';
import type { AllocationPart, Column, ProfileFile } from './file.ts';
import { columnsNamed } from './meters.ts';
import { combineValues } from './relations.ts';
import type { ProfileSource } from './source.ts';

const CHOSEN_PARTS = ['received', 'supplied', 'residual', 'surplus'] as const;
const OBIS = /(?<![\d.])([12])\.9\.0[ _-]*([GP])\.?(0[1-3][TR]?)(?![A-Z\d])/i;

/**
 * Austria's codes, by direction and suffix. G.01 is what the meter measured, and T is the part of it that takes part in
 * the community. G.02 was only offered, and G.03R is the renewable part of G.03.
 */
const CODES: Readonly<Record<string, AllocationPart>> = {
  '2 G.03': 'received',
  '1 P.01': 'residual',
  '2 P.01': 'surplus',
  '2 P.01T': 'surplus',
  '2 G.01T': 'offered',
};

/** Inverters use some of these words too, so they count only beside a word that grid operators alone use. */
const WORDS: readonly (readonly [AllocationPart, RegExp])[] = [
  ['received', /^(?!.*erneuerbar).*\b(?:eigendeckung|deckung durch e+g)\b/],
  ['residual', /\brestnetzbezug\b/],
  ['surplus', /\b(?:gemeinschaftsuberschuss|restnetzlieferung)\b/],
];
const OPERATOR_WORD = /\brestnetz(?:bezug|lieferung)\b|\bgemeinschaft/;

function findCode(text: string): string | undefined {
  const [, direction, letter, number] = OBIS.exec(text) ?? [];
  return direction && `${direction} ${letter}.${number}`.toUpperCase();
}

const asPart = (column: Column, part: AllocationPart): Column => ({
  ...column,
  part,
  role: 'other',
  reason: "it gives the grid operator's allocation",
});

function markByCode(file: ProfileFile, column: Column, codes: ReadonlySet<string | undefined>): Column {
  const code = findCode(column.name);
  if (code === undefined) return column;

  const own = file.columns.filter(({ meter }) => meter === column.meter);
  const role = code.startsWith('1') ? 'import' : 'export';
  const metered = { ...column, role, reason: 'its OBIS code says so', statedBy: 'code' } as const;
  const isOnly = own.filter(({ name }) => findCode(name) === code).length === 1;
  if (code.endsWith('G.01')) return isOnly ? { ...metered, owner: '' } : metered;

  // Outside a community, P.01 is all that the meter measured. Beside G.03 alone, it is that less G.03.
  const isWhole = code.endsWith('P.01') && !codes.has(`${code[0]} G.01`);
  const received = own.find(({ name }) => findCode(name) === '2 G.03');
  if (isWhole && role === 'import' && received) {
    const reason = `its OBIS code says so, and "${received.name}" is added`;
    return { ...metered, reason, values: combineValues(column, received, (rest, shared) => rest + shared) };
  }
  if (isWhole) return column;

  const part = CODES[code];
  return part
    ? asPart(column, part)
    : { ...column, role: 'other', reason: 'its OBIS code is no metered flow' };
}

function markStated(file: ProfileFile): ProfileFile {
  const texts = [...file.headings, ...file.columns.map(({ name }) => name)];
  const codes = new Set(texts.map(findCode));
  if ([...codes].some((code) => code?.includes('G'))) {
    const columns = file.columns.map((column) => markByCode(file, column, codes));
    return { ...file, columns, isAllocated: codes.has('2 G.03') || columns.some(({ part }) => part) };
  }

  const findPart = (text: string) => WORDS.find(([, pattern]) => pattern.test(wordsOf(text)))?.[0];
  const parts = new Set(texts.map(findPart));
  const isOfOperator = texts.some((text) => OPERATOR_WORD.test(wordsOf(text)));
  if (!isOfOperator || !(parts.has('received') || parts.has('surplus'))) return file;

  const columns = file.columns.map((column) => {
    const part = findPart(column.name);
    return part ? asPart(column, part) : column;
  });
  return { ...file, columns, isAllocated: true };
}

/** Throws TableError. */
export function markAllocation(read: ProfileFile, options: ProfileSource): ProfileFile {
  const file = read.layout.allocation ? read : markStated(read);
  const chosen = CHOSEN_PARTS.flatMap((part) => {
    const name = options[`${part}Column`];
    return name === undefined
      ? []
      : columnsNamed(file, name, `${part}Column`).map((column) => asPart(column, part));
  });
  if (chosen.length === 0) return file;

  const columns = file.columns.map((column) => {
    const isReplaced = chosen.some(({ part }) => part === column.part);
    return (
      chosen.find(({ index }) => index === column.index) ??
      (isReplaced ? { ...column, part: undefined } : column)
    );
  });
  return { ...file, columns, isAllocated: true };
}

/** Throws TableError if a meter's columns have the part twice. */
export function findPart(
  { headerLine }: ProfileFile,
  columns: readonly Column[],
  part: AllocationPart,
): Column | undefined {
  const found = columns.filter((column) => column.part === part);
  const preferred = found.filter(({ name }) => findCode(name) === '2 P.01T');
  if (found.length <= 1 || preferred.length === 1) return preferred[0] ?? found[0];

  throw new TableError(
    headerLine,
    `${listOf(found.map(({ name }) => name))} each state an allocation, and nothing shows for which meter`,
    "download one file per meter, or put each meter's number in its headings",
  );
}
