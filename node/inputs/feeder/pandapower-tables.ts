/** The tables of a file from pandapower's `to_json`: pandas frames, each as JSON text inside the document. */
import { WattmeshError } from '../../platform/util/errors.ts';
import { isObject } from '../config/json-text.ts';

const SAVE_AGAIN = 'open the network in pandapower 2 or later, and save it with to_json';
const USE_ORIGINAL = "use the complete and unedited file that pandapower's to_json wrote";

export function feederFileError(path: string, problem: string, remedy: string): WattmeshError {
  return new WattmeshError({
    code: 'FEEDER_FILE',
    message: `${path}: ${problem}`,
    remedy,
    details: { path },
  });
}

export interface Row {
  readonly index: number;
  /** Such as `line 3 "Main Street"`. */
  readonly label: string;
  readonly cells: Readonly<Record<string, unknown>>;
  /** The fallback stands for an empty cell. These throw FEEDER_FILE. */
  number(column: string, fallback?: number): number;
  positive(column: string, fallback?: number): number;
  /** An empty cell is true. */
  flag(column: string): boolean;
}

export interface Tables {
  readonly names: readonly string[];
  /** Empty for a table that the file lacks. Throws FEEDER_FILE. */
  read(name: string): Row[];
}

/** Python writes NaN and Infinity, which JSON lacks. */
const NOT_FINITE = /([:,[]\s*)(?:NaN|-?Infinity)(?=\s*[,}\]])/g;

function parseJson(text: string, fail: (problem: string) => Error): unknown {
  try {
    return JSON.parse(text.replace(NOT_FINITE, '$1null'));
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
    throw fail(`is not valid JSON (${error.message})`);
  }
}

export function readName({ name }: Row['cells']): string {
  return typeof name === 'string' || typeof name === 'number'
    ? String(name)
        .replace(/\p{Cc}/gu, ' ')
        .trim()
    : '';
}

function createRow(path: string, table: string, index: number, cells: Row['cells']): Row {
  const name = readName(cells);
  const label = `${table} ${index}${name === '' ? '' : ` "${name}"`}`;
  const invalid = (column: string, expected: string) => {
    const value = JSON.stringify(cells[column] ?? null).slice(0, 40);
    const remedy = cells[column] === undefined ? SAVE_AGAIN : `set it to ${expected}`;
    return feederFileError(path, `${label}: ${column} is ${value === 'null' ? 'missing' : value}`, remedy);
  };

  const number: Row['number'] = (column, fallback) => {
    const value = cells[column] ?? fallback;
    if (typeof value !== 'number' || Math.abs(value) > 1e12) throw invalid(column, 'a number');
    return value;
  };

  return {
    index,
    label,
    cells,
    number,
    positive(column, fallback) {
      if (number(column, fallback) < 1e-12) throw invalid(column, 'a number above 0');
      return number(column, fallback);
    },
    flag(column) {
      const value = cells[column] ?? true;
      if (typeof value !== 'boolean' && value !== 0 && value !== 1) throw invalid(column, 'true or false');
      return Boolean(value);
    },
  };
}

/** A frame's rows by index, from pandas' layouts `split` and, in early files, `columns`. Null for anything else. */
function listCells(frame: unknown): [index: unknown, cells: Row['cells']][] | null {
  if (!isObject(frame)) return null;

  const { columns, index, data } = frame;
  if (Array.isArray(columns) && Array.isArray(index) && Array.isArray(data)) {
    const isWhole = data.every((row) => Array.isArray(row) && row.length === columns.length);
    if (!isWhole || index.length !== data.length) return null;

    const names = columns.map((name) => (typeof name === 'string' ? name : ''));
    return data.map((row, i) => [index[i], Object.fromEntries(names.map((name, j) => [name, row[j]]))]);
  }

  const byColumn = Object.entries(frame as Record<string, Record<string, unknown>>);
  if (!byColumn.every(([, values]) => isObject(values))) return null;
  return Object.keys(byColumn[0]?.[1] ?? {}).map((key) => [
    Number(key),
    Object.fromEntries(byColumn.map(([name, values]) => [name, values[key]])),
  ]);
}

/** Throws FEEDER_FILE. */
export function openTables(text: string, path: string): Tables {
  const fail = (problem: string) => feederFileError(path, problem, USE_ORIGINAL);
  const unwrap = (value: unknown, what: string): unknown => {
    const content = isObject(value) && '_object' in value ? value._object : value;
    return typeof content === 'string'
      ? parseJson(content, (problem) => fail(`${what} ${problem}`))
      : content;
  };

  const net = unwrap(parseJson(text, fail), 'the network');
  if (!isObject(net) || net.bus === undefined)
    throw fail('is not a pandapower network: it has no table "bus"');

  return {
    names: Object.keys(net).filter((name) => isObject(net[name]) && net[name]._class === 'DataFrame'),
    read(name) {
      if (net[name] === undefined) return [];

      const rows = listCells(unwrap(net[name], `table "${name}"`));
      if (rows === null) throw fail(`table "${name}" is damaged`);
      return rows.map(([index, cells], i) =>
        createRow(path, name, typeof index === 'number' ? index : i, cells),
      );
    },
  };
}
